import { foldedNamesVersion } from '../contract/ledger-versions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Grant, Holder, Pool, Share } from '../state/records.ts';
import type { Claimant } from './claims.ts';
import { dropUnusedHolder, holderKey, holderOf, isSharedKey, noteOffer } from './holders.ts';
import { isNamed } from './named-users.ts';

/**
 * The share that a claim joins, or a new share with this `serial` if none has room. Undefined if the claim's seats are
 * not shared.
 */
export function shareFor(state: LedgerState, pool: Pool, claim: Claimant, serial: number): Share | undefined {
  const key = holderKey(pool, claim);
  if (key === undefined || !isSharedKey(key)) return undefined;
  return pool.holders.get(key)?.open.first() ?? newShare(state, pool, key, serial);
}

/** Returns the share with this `serial`. Creates it for its first grant or borrow. */
export function shareOf(state: LedgerState, pool: Pool, key: string, serial: number): Share {
  return state.shares.get(serial) ?? newShare(state, pool, key, serial);
}

/** Counts the seats of a new grant or borrow. Returns how many more seats are in use. */
export function occupy(state: LedgerState, { pool, share, count }: Pick<Grant, 'pool' | 'share' | 'count'>): number {
  if (share === undefined) {
    pool.inUse += count;
    return count;
  }
  const more = joinShare(share, count);
  pool.inUse += more;
  const holder = pool.holders.get(share.key)!;
  if (!hasRoom(share)) {
    if (share.heapIndex >= 0) close(state, holder, share);
  } else {
    if (share.heapIndex < 0) holder.open.add(share);
    if (more > 0) noteOffer(state, holder);
  }
  return more;
}

/** Releases the seats of an ended grant or borrow. Returns how many become free. */
export function vacate(state: LedgerState, seats: Pick<Grant, 'pool' | 'share' | 'count'>): number {
  if (isNamed(seats.pool)) noteNamedOffers(state, seats.pool, seats.share);
  return subtract(state, seats);
}

/**
 * Offers a named seat again after one of its uses has ended, first to the same user. Other users can benefit only if
 * the seat is being reassigned, or if more seats are in use than a smaller license has. In those cases all queued
 * checkouts of the feature are examined.
 */
function noteNamedOffers(state: LedgerState, pool: Pool, share: Share | undefined): void {
  const own = share && pool.holders.get(share.key)!;
  const hasTwoSeats = state.version >= foldedNamesVersion && own !== undefined && own.shares > 1;
  const isAwaited =
    pool.inUse >= pool.count || hasTwoSeats || (share !== undefined && pool.names.leaving.has(share.serial));
  if (own !== undefined) noteOffer(state, own);
  if (!isAwaited) return;
  for (const entry of state.features.get(pool.featureName)?.queue.checkouts ?? []) {
    const key = holderKey(pool, entry);
    const holder = key === undefined ? undefined : pool.holders.get(key);
    if (holder !== undefined) noteOffer(state, holder);
  }
}

function subtract(state: LedgerState, { pool, share, count }: Pick<Grant, 'pool' | 'share' | 'count'>): number {
  if (share === undefined) {
    pool.inUse -= count;
    return count;
  }
  const holder = pool.holders.get(share.key)!;
  const fewer = leaveShare(share, count);
  pool.inUse -= fewer;
  if (share.sharers === 0) {
    if (share.heapIndex >= 0) close(state, holder, share);
    state.shares.delete(share.serial);
    holder.shares--;
    dropUnusedHolder(pool, share.key);
  } else if (share.heapIndex < 0) {
    holder.open.add(share);
    noteOffer(state, holder);
  }
  return fewer;
}

function newShare(state: LedgerState, pool: Pool, key: string, serial: number): Share {
  const share: Share = {
    serial,
    key,
    sharersMax: sharersMaxOf(key),
    sharers: 0,
    counts: [],
    seats: 0,
    endingGrants: 0,
    borrow: undefined,
    heapIndex: -1,
  };
  state.shares.add(share);
  holderOf(pool, key).shares++;
  return share;
}

function hasRoom({ sharers, sharersMax }: Share): boolean {
  return sharersMax === 0 || sharers < sharersMax;
}

/** Closes the share for further sharers. */
function close(state: LedgerState, holder: Holder, share: Share): void {
  holder.open.delete(share);
  if (holder.open.first() !== undefined) noteOffer(state, holder);
}

function sharersMaxOf(key: string): number {
  return (JSON.parse(key) as readonly unknown[])[1] as number;
}

/** Counts one more sharer. Returns how many seats the share gains. */
function joinShare(share: Share, count: number): number {
  share.sharers++;
  const use = share.counts.find((one) => one.count === count);
  if (use === undefined) share.counts.push({ count, users: 1 });
  else use.users++;
  return resize(share);
}

/** Removes one sharer. Returns how many seats the share frees. */
function leaveShare(share: Share, count: number): number {
  share.sharers--;
  const at = share.counts.findIndex((one) => one.count === count);
  const use = share.counts[at]!;
  use.users--;
  if (use.users === 0) share.counts.splice(at, 1);
  return -resize(share);
}

/** Sets a share's seats to the count of its largest checkout, and returns the difference. */
function resize(share: Share): number {
  const before = share.seats;
  share.seats = share.counts.reduce((most, { count }) => Math.max(most, count), 0);
  return share.seats - before;
}
