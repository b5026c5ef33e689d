import { compareParsed } from '../../license/feature-versions.ts';
import { periodStartMs } from '../../license/period.ts';
import { userKey } from '../pools/holders.ts';
import { linkNamedSeat, reindexNamedSeats } from '../pools/named-users.ts';
import { dropUnusedPool } from '../pools/pools.ts';
import { servingPool } from '../pools/serving-pool.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { viewNamedSeat } from '../state/record-views.ts';
import type { NamedSeat, Pool } from '../state/records.ts';

/**
 * Moves named seats as `moveSeats` moves grants, with the changes that they have used. The owners of a pool that an
 * earlier reload removed may have been replaced long ago, so they move only to a pool that has none. O(named seats).
 *
 * @param before The licensed pools before this reload.
 */
export function moveOwners(state: LedgerState, before: ReadonlySet<Pool>): void {
  const pools = [...state.pools.walk()]
    .filter(({ names }) => names.seats.size > 0)
    .sort((a, b) => Number(before.has(b)) - Number(before.has(a)) || compareParsed(b.version, a.version));
  const changed = new Set<Pool>();
  for (const from of pools) {
    const moves = [...from.names.seats.walk()]
      .map((seat) => ({ seat, to: servingPool(state, from, seat.origin) ?? from }))
      .filter(({ to }) => to !== from && (before.has(from) || to.names.seats.size === 0));
    for (const { seat, to } of moves) {
      moveSeat(state, seat, to);
      changed.add(from).add(to);
    }
  }
  for (const pool of changed) {
    reindex(state, pool);
    dropUnusedPool(state, pool);
  }
}

/** Moves a named seat to another pool. If its user already has a seat there, the two are merged. */
function moveSeat(state: LedgerState, seat: NamedSeat, to: Pool): void {
  const { pool: from, origin = from.version, user, isFree } = seat;
  if (!isFree) state.events.push({ kind: 'seatFreed', seat: viewNamedSeat(seat) });
  from.names.seats.delete(seat.serial);
  from.names.byUser.delete(userKey(from, user));
  const kept = to.names.byUser.get(userKey(to, user)) ?? seat;
  state.touch(kept);
  if (kept === seat) {
    seat.pool = to;
    seat.origin = origin.key === to.version.key ? undefined : origin;
    linkNamedSeat(seat);
  } else {
    kept.isFree &&= isFree;
    state.delete(seat);
  }
  if (!isFree) state.events.push({ kind: 'seatNamed', seat: viewNamedSeat(kept) });
}

/**
 * Rebuilds the indexes of a pool's named seats. The latest reassignment stores the count for its period, so it gets the
 * highest count among the merged pools.
 */
function reindex(state: LedgerState, pool: Pool): void {
  const { terms } = pool.names;
  const seats = [...pool.names.seats.walk()];
  const fromMs = periodStartMs(terms?.per ?? 'day', state.timeMs);
  const recent = seats.filter(({ change, sinceMs }) => change > 0 && sinceMs >= fromMs);
  const latest = recent.sort((a, b) => a.sinceMs - b.sinceMs || a.change - b.change).at(-1);
  if (latest !== undefined) {
    state.touch(latest);
    latest.change = recent.reduce((most, { change }) => Math.max(most, change), 0);
  }
  reindexNamedSeats(pool);
}
