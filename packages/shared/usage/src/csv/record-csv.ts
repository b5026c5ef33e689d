import { type CsvValue, csvRow } from '@lic/text/internal/csv';
import type { UnchainedRecord } from '../records/mask.ts';

/** The columns of a CSV export, with their meaning. The order is fixed, and new columns are added at the end. */
export const recordCsvColumns = {
  n: 'the number of the record',
  at: 'license time, UTC; the real time if a reset has undone it',
  kind: 'what happened',
  feature: 'the feature',
  version: 'the licensed version of the pool; for `denied` and `queued` the requested one',
  count: 'the number of seats',
  user: 'the user',
  host: "the user's host",
  grant: 'the id of the grant or borrow, which links its records',
  place: 'the id of the queue entry',
  since:
    'when the grant began, or the refunded units were consumed; for `clock` and `timeReset`, the license time before',
  until: 'when the borrow or the wait expires, if known',
  reason: 'why it ended, how a personal key changed, or the kind of a step',
  note: "an administrator's note",
  code: 'the code of a denial or an incident',
  times: 'the number of identical denials',
  inUse: 'seats of the pool in use after this record',
  seats: 'licensed seats of the pool; empty if uncounted',
  share: 'grants with the same share use the same seats',
  overdraft: '`true` if more seats were in use than licensed',
  inGrace: '`true` if the licensed period was over',
  server: 'the server that was drained or undrained',
  takes: 'the suite or the tokens that the seats belong to',
  takesCount: 'the number of suite seats or tokens',
  left: 'units of a metered feature that are left',
  by: 'the administrator who acted',
  verb: 'the action that the administrator requested',
  about: 'a summary of the request',
  done: 'when the action was carried out, if it was recorded later',
  project: 'the project of the request, or else of its client',
  booked: 'for a booking: the seats that were booked',
  fromBooking: '`true` if the seats of a grant were drawn from a booking',
  request: 'the id of the request for units, which links a refund to its consumption',
  via: 'the account of the service that asked for `user`',
  label: "the request's free text",
} as const;

type Column = keyof typeof recordCsvColumns;
const columns = Object.keys(recordCsvColumns) as Column[];

/** The first line of an export (RFC 4180). */
export const recordCsvHeader: string = csvRow(columns);

/** A record as a line of CSV (RFC 4180). Fields without a column are only in JSON Lines. */
export function recordCsvLine(record: UnchainedRecord): string {
  const fields = record as Partial<Record<Column, CsvValue>>;
  const { feature: takes, count: takesCount } = ('takes' in record && record.takes) || {};
  // A queue entry has `why` instead of `reason`.
  const values = { ...fields, ...('why' in record ? { reason: record.why } : {}), takes, takesCount };
  if (record.kind === 'personalKey') values.reason = record.change;
  if (record.kind === 'clock' || record.kind === 'timeReset') values.since = record.from;
  if (record.kind === 'clock') values.reason = record.step;
  return csvRow(columns.map((name) => values[name]));
}
