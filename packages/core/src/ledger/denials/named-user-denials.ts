import type { Denial } from '../contract/denial.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { chooseSeat, type NoSeat } from '../pools/named-seat-assignment.ts';
import { isNamed, type NamedPool, nextChangesMs, seatOf, useOf } from '../pools/named-users.ts';
import { changesIn } from '../pools/seat-changes.ts';
import { type Identified, identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, Source } from '../state/records.ts';
import { deny, type SeatRequest, seatFacts } from './deny.ts';

/**
 * Denies a claim whose sources have only named seats. Undefined if there are other sources or the user has a seat,
 * since waiting helps then. If there are several versions, the denial prefers one in which not all seats are assigned.
 */
export function denyUnnamed(
  state: LedgerState,
  request: SeatRequest,
  sources: readonly Source[],
  claim: Identified,
): Denial | undefined {
  const { user } = identityOf(claim);
  const named = sources.map(({ pool }) => pool).filter(isNamed);
  if (named.length < sources.length || named.some((pool) => seatOf(pool, user) !== undefined)) return undefined;
  const found = named.map((pool) => {
    const choice = chooseSeat(state, pool, user);
    return { pool, why: typeof choice === 'string' ? choice : 'leaving' };
  });
  const { pool, why } = found.find((one) => one.why !== 'taken') ?? found[0]!;
  const what = noSeatText(state, pool, user, why);
  switch (why) {
    case 'taken':
      return deny('NOT_NAMED', request, what, { count: pool.count, holders: usersOf(pool) });
    case 'changesUsed':
      return deny('CHANGES_USED', request, what, { count: pool.count, earliestMs: nextChangesMs(pool, state.timeMs) });
    case 'leaving':
      return deny(
        'NO_SEATS',
        request,
        what,
        seatFacts(sources, state.features.get(request.feature)!.queue.checkouts.length),
      );
  }
}

/** Why a named user's seat can't be used now. Undefined if the reason is a lack of seats. */
export function busySeatText(sources: readonly Source[], claim: Identified): string | undefined {
  const { user } = identityOf(claim);
  const pool = sources.map((source) => source.pool).find((one) => isNamed(one) && seatOf(one, user) !== undefined);
  if (pool === undefined || pool.inUse >= pool.count) return undefined;
  const use = useOf(pool, user);
  if (use === undefined) return `The seat of ${nameOf(pool)} is ${user}'s once the user before has stopped.`;
  return `${user} has the seat of ${nameOf(pool)} in use ${use.sharers} times, as often as one user may.`;
}

/** Why a user without a seat can't have one. */
export function noSeatText(state: LedgerState, pool: NamedPool, user: string, why: NoSeat): string {
  const { count, names } = pool;
  switch (why) {
    case 'taken':
      return `Each of the ${count} seats of ${nameOf(pool)} has a user.`;
    case 'leaving':
      return `A seat of ${nameOf(pool)} is ${user}'s once who had it before has stopped.`;
    case 'changesUsed': {
      const used = changesIn(state, pool);
      const from = new Date(nextChangesMs(pool, state.timeMs)).toISOString();
      return `A seat of ${nameOf(pool)} is free, but ${used} of ${names.terms.changesMax} changes of this ${names.terms.per} are used: it can go to another user from ${from} on.`;
    }
  }
}

/** Formats a version of a feature for messages. */
export function nameOf({ featureName, version }: Pool): string {
  return `"${featureName}" ${version.text}`;
}

/** The first named users. Their seats are valid on any host. */
function usersOf({ names }: Pool): NonNullable<Denial['holders']> {
  const holders = [];
  for (const { user, isFree, sinceMs } of names.seats.walk()) {
    if (holders.length === ledgerLimits.denialHoldersMax) break;
    if (!isFree) holders.push({ user, host: '', count: 1, sinceMs });
  }
  return holders;
}
