import { bookingsVersion, movedSeatsVersion, personalKeysVersion } from '../contract/ledger-versions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { LedgerRecord } from '../state/records.ts';

/**
 * Calls `read` with the state in the form of an earlier ledger version, for the backup of an older `lic`. A booking is
 * then an ordinary grant of its unused seats, and moved seats have the version of their pool. O(records of seats).
 */
export function inEarlierForm<Result>(state: LedgerState, version: number, read: () => Result): Result {
  const { version: inForce, grants, queuedCheckouts, lingers, borrows, namedSeats } = state;
  const undos: (() => void)[] = [];
  const hide = <Hidden extends LedgerRecord>(record: Hidden, field: keyof Hidden): void => {
    const value = record[field];
    if (value === undefined) return;
    state.touch(record);
    Object.assign(record, { [field]: undefined });
    undos.push(() => {
      state.touch(record);
      record[field] = value;
    });
  };
  if (version < bookingsVersion)
    for (const table of [grants, queuedCheckouts, lingers]) for (const record of table.walk()) hide(record, 'booking');
  if (version < movedSeatsVersion)
    for (const table of [grants, borrows, namedSeats]) for (const record of table.walk()) hide(record, 'origin');
  if (version < personalKeysVersion) {
    for (const session of state.sessions.walk()) hide(session, 'hasPersonalKey');
    for (const entry of queuedCheckouts.walk()) hide(entry, 'personalKey');
  }
  state.version = version;
  try {
    return read();
  } finally {
    state.version = inForce;
    for (const undo of undos) undo();
  }
}
