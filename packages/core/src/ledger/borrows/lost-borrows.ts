import { compareParsed, readVersion, type Version } from '../../license/feature-versions.ts';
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
  takeByToken(state, decision, readVersion(command.version)!, {
    id,
    user,
    host,
    ...nothingElse,
    count,
    sinceMs,
    untilMs,
  });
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
  if (untilMs + marginMs(state) <= state.finalTimeMs) return ok;
  if (state.recoveredAtMs === 0)
    return rejected(
      'BORROW_NOT_LOST',
      'The borrow is unknown, and the servers have lost no data, so it was returned. Borrow again.',
    );
  const version = readVersion(command.version);
  const source = version && sourceOfToken(state, command.feature, version);
  return source ?? rejected('UNKNOWN_FEATURE', `"${command.feature}" ${command.version} is not licensed any more.`);
}

/** The source for the feature and version that the token of a borrow names, preferably a pool with `poolName`. */
export function sourceOfToken(
  state: LedgerState,
  feature: string,
  version: Version,
  poolName?: string,
): Source | undefined {
  const sources = (state.features.get(feature)?.sources ?? []).filter(
    (one) => compareParsed(versionOf(one), version) >= 0,
  );
  const preferred = sources.filter(({ pool }) => pool.featureName === poolName);
  const serving = preferred.length > 0 ? preferred : sources;
  const higher = state.version < movedSeatsVersion ? undefined : serving.find(({ pool }) => pool.isUsable);
  return serving.find((one) => versionOf(one).key === version.key) ?? higher;
}

/** Adds a borrow whose token names the version `granted`, whether seats are free or not. */
export function takeByToken(
  state: LedgerState,
  source: Source,
  granted: Version,
  borrow: Omit<Parameters<typeof takeBorrow>[2], 'origin'>,
): void {
  // The token does not name the version of a suite or token pool.
  const pool = source.covered === undefined ? granted : source.pool.version;
  const origin = granted.key === versionOf(source).key ? undefined : { pool, granted };
  takeBorrow(state, source, { ...borrow, origin });
}
