import { drawsFor } from '../bookings/draws.ts';
import { isJoint, partsOf } from '../bookings/joint-bookings.ts';
import type { AssignCommand } from '../commands/commands.ts';
import { entryId, serialOf } from '../contract/public-ids.ts';
import { type LedgerReply, rejected } from '../contract/replies.ts';
import { openSourcesFor } from '../policy/access.ts';
import { countGrant, uncountGrant } from '../policy/tallies.ts';
import { type Claim, claimOn, type Part } from '../pools/claims.ts';
import { isAllClosed, isClosed } from '../pools/closed-pools.ts';
import { hasRoom } from '../pools/free-seats.ts';
import { assignSeatOnFirstUse, ownSeat } from '../pools/named-seat-assignment.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { positionOf, viewGrant } from '../state/record-views.ts';
import {
  compareQueued,
  type Grant,
  type Pool,
  type Queue,
  type QueuedCheckout,
  type Source,
} from '../state/records.ts';
import { takeGrant } from './grants.ts';
import { dropQueuedCheckout } from './queue.ts';
import { firstOffered, firstWithOffer, firstWithPart, firstWithSeats, isOwnReserved } from './seat-search.ts';

/** A queue entry that can be served, and the pool that can serve it without skipping an earlier entry. */
export interface Assignable {
  readonly entry: QueuedCheckout;
  readonly pool: Pool;
}

/**
 * The first entry of a queue whose session is bound and for which seats are free. An entry that needs more seats blocks
 * all later entries that could take them, so that a large request does not starve. Entries that need other pools pass
 * it. O(pools) if no seat is free, else O(entries skipped).
 */
export function assignableIn(
  state: LedgerState,
  queue: Queue,
  isBound: (session: string) => boolean,
): Assignable | undefined {
  if (!hasRoom(queue.pools)) return undefined;
  // Pools that an earlier entry waits for. Later entries may take only their own reserved seats from them.
  const kept = new Set<Pool>();
  for (const entry of queue.checkouts) {
    state.visits++;
    if (state.isDue(entry.untilMs, entry.serial) || !isBound(entry.session.id)) continue;
    if (isJoint(entry)) {
      const pool = jointlyAssignable(state, entry, isBound);
      if (pool !== undefined) return { entry, pool };
      continue;
    }
    const sources = openSourcesFor(state, entry);
    const unkept = sources.filter(({ pool }) => !kept.has(pool));
    const part = unofferedSeats(state, unkept, entry) ?? reservedSeats(state, sources, entry);
    if (part !== undefined) return { entry, pool: part.source.pool };
    for (const { pool } of unkept) if (pool.awaitedBy.has(entry)) kept.add(pool);
    if (!hasRoom(queue.pools.filter((pool) => !kept.has(pool) || hasUnusedReservation(state, pool)))) return undefined;
  }
  return undefined;
}

/** Seats that are reserved for the entry, so that no earlier entry waits for them. */
function reservedSeats(state: LedgerState, sources: readonly Source[], entry: QueuedCheckout): Part | undefined {
  for (const source of sources) {
    const part = hasUnusedReservation(state, source.pool) ? unofferedSeats(state, [source], entry) : undefined;
    if (part !== undefined && isOwnReserved(state, part, entry)) return part;
  }
  return undefined;
}

function hasUnusedReservation({ policy }: LedgerState, { featureName }: Pool): boolean {
  return policy !== undefined && policy.of(featureName).reservations.kept > 0;
}

/**
 * The pool of a booking's first part, if all parts have seats and none would pass a checkout that waits for its pools.
 * Earlier bookings of several features are protected by the seats that they keep.
 */
function jointlyAssignable(
  state: LedgerState,
  entry: QueuedCheckout,
  isBound: (session: string) => boolean,
): Pool | undefined {
  if (entry.featuresToBook[0] !== entry.feature.name) return undefined;
  const parts = partsOf(entry);
  const pool = seatsForAll(state, parts)?.[0]?.source.pool;
  const passes = (part: QueuedCheckout): boolean => {
    const pools = openSourcesFor(state, part).map((source) => source.pool);
    const isRival = (other: QueuedCheckout) =>
      isBound(other.session.id) &&
      openSourcesFor(state, other).some((one) => pools.includes(one.pool) && one.pool.awaitedBy.has(other));
    return part.feature.queue.checkouts.slice(0, positionOf(part) - 1).some(isRival);
  };
  return pool === undefined || parts.some(passes) ? undefined : pool;
}

/** Seats for all entries together; undefined if one has none. Changes nothing. */
function seatsForAll(state: LedgerState, entries: readonly QueuedCheckout[], pool?: number): Part[] | undefined {
  const [entry, ...others] = entries;
  if (entry === undefined) return [];
  const part = seatsFor(state, entry, pool);
  if (part === undefined) return undefined;
  if (others.length === 0) return [part];
  // Another part may need the same pool, or the same reserved seats.
  const taken = { ...claimOn(part.source, { ...entry, count: part.count }), ...part.source };
  taken.pool.inUse += taken.count;
  countGrant(state, taken);
  const rest = seatsForAll(state, others);
  uncountGrant(state, taken);
  taken.pool.inUse -= taken.count;
  return rest && [part, ...rest];
}

/** Gives a freed seat to the queue entry that the leader chose, if it still fits. */
export function applyAssign(state: LedgerState, command: AssignCommand): LedgerReply {
  const entry = state.queuedCheckouts.get(serialOf('q', command.entry));
  if (entry === undefined || state.isDue(entry.untilMs, entry.serial))
    return rejected('UNKNOWN_ENTRY', `The queue place ${command.entry} has ended meanwhile.`);
  if (isClosed(state, entry.feature.name))
    return rejected('NOT_OPEN_YET', 'Checkouts are not open: the place is kept.');
  const { session } = entry;
  if (session.epoch !== command.epoch)
    return rejected('SUPERSEDED', 'The session is bound to another connection meanwhile: choose again.');
  const entries = partsOf(entry);
  const parts = seatsForAll(state, entries, command.pool);
  if (parts === undefined) return rejected('NO_SEATS', 'The seats are taken meanwhile: the place is kept.');
  const grants = entries.map((one, at) => serve(state, one, parts[at]!));
  return { kind: 'granted', epoch: session.epoch, grant: viewGrant(grants[0]!) };
}

/**
 * Serves queue entries that no longer need a seat, because they can share one, reuse their holder's lingering seats,
 * or draw from a booking.
 * Entries that accept fewer seats may get a part of their count. This takes nothing from others, so it ignores the
 * queue order and whether the session is bound. It waits only while checkouts are closed, because lost servers may have
 * known other users of the seats (guarantee M5 Recovery).
 */
export function serveOffers(state: LedgerState): void {
  if (!state.isRescanDue && state.offers.size === 0) return;
  if (isAllClosed(state)) {
    // `opened` examines all queue entries again.
    state.isRescanDue = false;
    state.offers.clear();
    return;
  }
  const entries = new Set<QueuedCheckout>();
  for (const queue of state.isRescanDue ? state.queued : []) for (const entry of queue.checkouts) entries.add(entry);
  state.isRescanDue = false;
  while (entries.size > 0 || state.offers.size > 0) {
    for (const { waiting } of state.offers) for (const entry of waiting) entries.add(entry);
    state.offers.clear();
    serveInOrder(state, entries);
  }
}

/**
 * Serves the entries that need no free seat, in queue order, and removes each examined entry from the set. Returns
 * early if a draw from a booking creates new offers, so that the caller can add their entries.
 */
function serveInOrder(state: LedgerState, entries: Set<QueuedCheckout>): void {
  for (const entry of [...entries].sort(compareQueued)) {
    state.visits++;
    entries.delete(entry);
    if (entry.isBooking) continue;
    const sources = openSourcesFor(state, entry);
    const [drawn] = entry.booking === undefined ? [] : drawsFor(state, entry.booking, sources, entry);
    const part = drawn ?? ownSeat(state, sources, entry) ?? firstOffered(sources, entry);
    if (part !== undefined) serve(state, entry, part);
    if (drawn !== undefined && state.offers.size > 0) return;
  }
  state.offers.clear();
}

function serve(state: LedgerState, entry: QueuedCheckout, part: Part): Grant {
  const { session, holder, display, shareKey, address, checkoutSeq, booking, isBooking } = entry;
  dropQueuedCheckout(state, entry);
  assignSeatOnFirstUse(state, part.source.pool, identityOf(entry).user);
  const who = { session, holder, display, shareKey, address, booking, isBooking };
  return takeGrant(state, { ...part, ...who, checkoutSeq, fromQueue: true, place: entryId(entry.serial) });
}

/**
 * Finds seats for the entry: its full count or, if it accepts fewer, the seats that are free.
 *
 * @param pool The serial of the only pool to consider; absent: any.
 */
export function seatsFor(state: LedgerState, entry: QueuedCheckout, pool?: number): Part | undefined {
  const sources = openSourcesFor(state, entry);
  const source = firstWithOffer(sources, entry);
  if (source !== undefined) return { source, count: entry.count };
  const open = pool === undefined ? sources : sources.filter((one) => one.pool.serial === pool);
  return unofferedSeats(state, open, entry);
}

function unofferedSeats(state: LedgerState, sources: readonly Source[], claim: Claim): Part | undefined {
  const source = firstWithSeats(state, sources, claim);
  return source === undefined ? firstWithPart(state, sources, claim) : { source, count: claim.count };
}
