import { compareParsed, readVersion } from '../../license/feature-versions.ts';
import { trimBookings } from '../bookings/booked-seats.ts';
import type { AcceptBorrowCommand } from '../commands/commands.ts';
import { movedSeatsVersion } from '../contract/ledger-versions.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import { versionOf } from '../pools/sources.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Source } from '../state/records.ts';
import { givenBack, idInUse, marginMs, takeBorrow } from './borrow-request.ts';

/**
 * Accepts a borrow that was granted by servers that were lost. If that takes the pool above its count, nothing else is
 * granted until enough seats are free (guarantee I2 Never oversold).
 */
export function applyAcceptBorrow(state: LedgerState, command: AcceptBorrowCommand): LedgerReply {
  const decision = decideLostBorrow(state, command);
  if ('kind' in decision) return decision;
  const { borrow: id, user, host, count, sinceMs, untilMs } = command;
  const nothingElse = { project: '', product: '', display: '', address: '' };
  const granted = readVersion(command.version)!;
  // The token does not name the version of a suite or token pool.
  const pool = decision.covered === undefined ? granted : decision.pool.version;
  const origin = granted.key === versionOf(decision).key ? undefined : { pool, granted };
  takeBorrow(state, decision, { id, user, host, ...nothingElse, count, sinceMs, untilMs, origin });
  trimBookings(state);
  return ok;
}

/** The pool from which a lost borrow takes its seats, or the reply if it takes none. */
export function decideLostBorrow(state: LedgerState, command: AcceptBorrowCommand): Source | LedgerReply {
  const { borrow: id, user, host, untilMs } = command;
  const known = state.borrowsById.get(id);
  if (known !== undefined)
    return known.user === user && known.host === host ? ok : rejected('BORROW_ID_IN_USE', idInUse);
  if (state.endedById.get(id) !== undefined) return rejected('BORROW_RETURNED', givenBack);
  if (untilMs + marginMs(state) <= state.timeMs) return ok;
  if (state.recoveredAtMs === 0)
    return rejected(
      'BORROW_NOT_LOST',
      'The borrow is unknown, and the servers have lost no data, so it was returned. Borrow again.',
    );
  const version = readVersion(command.version);
  const sources = state.features.get(command.feature)?.sources ?? [];
  const serving = sources.filter((one) => version !== undefined && compareParsed(versionOf(one), version) >= 0);
  const higher = state.version < movedSeatsVersion ? undefined : serving.find(({ pool }) => pool.isUsable);
  const source = serving.find((one) => versionOf(one).key === version?.key) ?? higher;
  return source ?? rejected('UNKNOWN_FEATURE', `"${command.feature}" ${command.version} is not licensed any more.`);
}
