import type { UnchainedRecord } from './mask.ts';

/** A time range in UTC milliseconds. It includes `fromMs` and excludes `toMs`; either may be infinite. */
export interface TimeSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The records that a report covers. */
export interface RecordSelection {
  readonly span: TimeSpan;
  /** Undefined selects all features. */
  readonly features: ReadonlySet<string> | undefined;
}

/** Whether a record is in the selected time range and about a selected feature. */
export function isSelected(record: UnchainedRecord, { span, features }: RecordSelection): boolean {
  const atMs = Date.parse(record.at);
  if (!(atMs >= span.fromMs && atMs < span.toMs)) return false;
  return features === undefined || ('feature' in record && isAbout(record, features));
}

/** Whether the record's feature, or the suite or token pool that it takes seats from, is one of `features`. */
export function isAbout(
  record: { readonly feature: string; readonly takes?: { readonly feature: string } },
  features: RecordSelection['features'],
): boolean {
  if (features === undefined) return true;
  return features.has(record.feature) || (record.takes !== undefined && features.has(record.takes.feature));
}
