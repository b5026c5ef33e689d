import { isActionFields } from '../ledger/commands/field-checks.ts';
import type { ActionFields } from '../ledger/contract/action-fields.ts';

/** Parses the `text` of an `act` record. Undefined if there is none, or if it was damaged. */
export function parseActionFields(text: string | undefined): ActionFields | undefined {
  try {
    const fields: unknown = JSON.parse(text ?? 'null');
    return isActionFields(fields) ? fields : undefined;
  } catch {
    return undefined;
  }
}
