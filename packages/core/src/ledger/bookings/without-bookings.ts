import type { LedgerState } from '../state/ledger-state.ts';
import type { Grant, Linger, QueuedCheckout } from '../state/records.ts';

/**
 * Calls `read` with records in the form that ledger versions before bookings have, for the backup of an older `lic`.
 * A booking is then an ordinary grant of its unused seats. O(grants + queue entries + lingering records).
 */
export function withoutBookings<Result>(state: LedgerState, read: () => Result): Result {
  const marked: (readonly [Grant | QueuedCheckout | Linger, string])[] = [];
  for (const table of [state.grants, state.queuedCheckouts, state.lingers])
    for (const record of table.walk()) if (record.booking !== undefined) marked.push([record, record.booking]);
  const mark = (isMarked: boolean): void => {
    for (const [record, key] of marked) {
      state.touch(record);
      record.booking = isMarked ? key : undefined;
    }
  };
  mark(false);
  try {
    return read();
  } finally {
    mark(true);
  }
}
