import type { UnchainedRecord } from './mask.ts';

const isText = (value: unknown): boolean => typeof value === 'string';

/** Whether a record has the fields that figures are made from. `parseUsageLine` accepts changed lines that lack some. */
export function isComplete(record: UnchainedRecord): boolean {
  if ('inUse' in record) {
    const { feature, version, count } = record.takes ?? record;
    const project = 'project' in record ? record.project : '';
    const areNumbers = [count, record.count, record.seats ?? 0].every(Number.isSafeInteger);
    return areNumbers && [feature, version, record.feature, record.user, record.host, project].every(isText);
  }
  switch (record.kind) {
    case 'denied':
      return [record.feature, record.user, record.code, record.project ?? ''].every(isText);
    case 'queued':
      return [record.feature, record.user, record.project ?? ''].every(isText);
    case 'seatNamed':
    case 'seatFreed':
      return isText(record.feature) && isText(record.user);
    case 'unqueued':
      return isText(record.feature);
    case 'consumed':
    case 'unconsumed':
      return (
        [
          record.feature,
          record.version,
          record.user ?? (record.kind === 'unconsumed' && ''),
          record.project ?? '',
        ].every(isText) && Number.isSafeInteger(record.count)
      );
    default:
      return true;
  }
}
