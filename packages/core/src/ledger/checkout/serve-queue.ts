import { drawsFor } from '../bookings/draws.ts';
import { partsOf } from '../bookings/joint-bookings.ts';
import type { AssignCommand } from '../commands/commands.ts';
import { entryId, serialOf } from '../contract/public-ids.ts';
import { type LedgerReply, rejected } from '../contract/replies.ts';
import { openSourcesFor } from '../policy/access.ts';
import { countGrant, uncountGrant } from '../policy/tallies.ts';
import { type Claim, claimOn, type Part } from '../pools/claims.ts';
import { isAllClosed, isClosed } from '../pools/closed-pools.ts';
import { assignSeatOnFirstUse, ownSeat } from '../pools/named-seat-assignment.ts';
import { isNamed } from '../pools/named-users.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { viewGrant } from '../state/record-views.ts';
import { compareQueued, type Grant, type Holder, type QueuedCheckout, type Source } from '../state/records.ts';
import { takeGrant } from './grants.ts';
import { dropQueuedCheckout } from './queue.ts';
import { firstOffered, firstWithOffer, firstWithPart, firstWithSeats } from './seat-search.ts';

/** Seats for all entries together; undefined if one has none. Changes nothing. */
export function seatsForAll(state: LedgerState, entries: readonly QueuedCheckout[], pool?: number): Part[] | undefined {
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
  if (entry.limitAt !== undefined) return rejected('NO_SEATS', 'The checkout is waiting for a policy limit.');
  if (isClosed(state, entry.feature.name))
    return rejected('NOT_OPEN_YET', 'Checkouts are not open: the place is kept.');
  const { session } = entry;
  if (session.epoch !== command.epoch)
    return rejected('SUPERSEDED', 'The session is bound to another connection meanwhile: choose again.');
  const entries = partsOf(entry);
  const parts = seatsForAll(state, entries, command.pool);
  if (parts === undefined) return rejected('NO_SEATS', 'The seats are taken meanwhile: the place is kept.');
  const grants = entries.map((one, at) => serveEntry(state, one, parts[at]!));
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
  const holder = soleOffer(state);
  if (holder !== undefined) {
    serveWhileOffered(state, holder);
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

/** The only holder with an offer, if nothing but its seats could serve its entries without a free seat. */
function soleOffer(state: LedgerState): Holder | undefined {
  if (state.isRescanDue || state.offers.size !== 1 || state.bookings.size > 0) return undefined;
  const [offer] = state.offers;
  if (offer === undefined || !('lingering' in offer)) return undefined;
  const pools = offer.waiting.first()?.feature.queue.pools ?? [];
  return pools.length === 1 && !pools.some(isNamed) ? offer : undefined;
}

/**
 * Has the result of {@link serveInOrder} for a {@link soleOffer}, but stops once the holder's seats are taken. A
 * service may have thousands of entries behind one lingering seat.
 */
function serveWhileOffered(state: LedgerState, holder: Holder): void {
  const { waiting, open } = holder;
  for (let entry = waiting.first(); entry !== undefined; entry = waiting.after(entry)) {
    if (holder.lingering === 0 && open.size === 0) break;
    state.visits++;
    const part = firstOffered(openSourcesFor(state, entry), entry);
    if (part !== undefined) serveEntry(state, entry, part);
  }
  state.offers.clear();
}

/**
 * Serves the entries that need no free seat, in queue order, and removes each examined entry from the set. Returns
 * early if a draw from a booking creates new offers, so that the caller can add their entries.
 */
function serveInOrder(state: LedgerState, entries: Set<QueuedCheckout>): void {
  for (const entry of [...entries].sort(compareQueued)) {
    state.visits++;
    entries.delete(entry);
    // An entry that was admitted in this command may have ended since.
    if (entry.isBooking || !entry.isLive) continue;
    const sources = openSourcesFor(state, entry);
    const [drawn] = entry.booking === undefined ? [] : drawsFor(state, entry.booking, sources, entry);
    const part = drawn ?? ownSeat(state, sources, entry) ?? firstOffered(sources, entry);
    if (part !== undefined) serveEntry(state, entry, part);
    if (drawn !== undefined && state.offers.size > 0) return;
  }
  state.offers.clear();
}

/** Turns a queue entry into a grant. */
export function serveEntry(state: LedgerState, entry: QueuedCheckout, part: Part): Grant {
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

/** Free seats for the claim: its full count or, if it accepts fewer, as many as there are. */
export function unofferedSeats(state: LedgerState, sources: readonly Source[], claim: Claim): Part | undefined {
  const source = firstWithSeats(state, sources, claim);
  return source === undefined ? firstWithPart(state, sources, claim) : { source, count: claim.count };
}
