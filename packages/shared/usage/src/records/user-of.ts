import type { UnchainedRecord } from './mask.ts';

/** Who has used a feature or asked for it, if a record is about that. */
export function userOf(record: UnchainedRecord): string | undefined {
  const isUse = 'inUse' in record || record.kind === 'denied' || record.kind === 'queued' || record.kind === 'consumed';
  return isUse ? record.user : undefined;
}
