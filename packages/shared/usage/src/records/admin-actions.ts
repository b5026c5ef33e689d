import type { ActionFields, UsageLine } from '@lic/core';
import { parseActionFields } from '@lic/core/internal/ledger';
import type { UnchainedRecord } from './mask.ts';

/** An administrative action. `done` is the time at which it was carried out, if it was recorded later. */
export type AdminAction = Pick<UnchainedRecord, 'n' | 'at'> &
  Pick<Extract<UsageLine, { kind: 'act' }>, 'by' | 'verb' | 'about' | 'done'> & {
    /** The request as data. Absent before ledger version 12, and in masked records. */
    readonly fields?: ActionFields;
  };

/** The administrative action in a record, or undefined if the record is of another kind. */
export function adminActionOf(record: UnchainedRecord): AdminAction | undefined {
  if (record.kind !== 'act') return undefined;
  const { n, at, by, verb, about = '', done } = record;
  const fields = parseActionFields(record.text);
  return { n, at, by, verb, about, ...(fields && { fields }), ...(done === undefined ? {} : { done }) };
}
