import { IndexedHeap } from '@lic/runtime/internal/collections';
import type { SharingField } from '../../license/sharing.ts';
import { SortedList } from '../collections/sorted-list.ts';
import { type HolderIdentity, identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { compareQueued, type Holder, type Pool, type QueuedCheckout, type Share } from '../state/records.ts';
import { seatName } from '../state/seat-names.ts';
import type { Claim, Claimant } from './claims.ts';

/**
 * The key under which a claim shares seats of a pool. It consists of the fields that the license shares by, or of user
 * and host if seats only linger. Undefined if neither applies. The terms are part of the key, so that nobody joins a
 * share that began under other terms.
 */
export function holderKey(pool: Pool, claim: Claimant): string | undefined {
  if (claim.isBooking === true) return undefined;
  const { sharedBy } = pool;
  if (sharedBy.length > 0) {
    const values = sharedBy.map((field) => namedIn(pool, field, claim));
    // A client that leaves out one of the fields shares with nobody.
    if (!values.includes('')) return JSON.stringify([sharedBy, pool.sharersMax, ...values]);
  }
  return pool.lingerMs > 0 || pool.minimumMs > 0 ? ownKey(pool, identityOf(claim)) : undefined;
}

/** The form of a name that is the same for all spellings of one user. `scope` is a pool, or the ledger. */
export function userKey(scope: Pick<Pool, 'seatNames'>, user: string): string {
  return seatName(scope.seatNames, user);
}

export function isSameUser(scope: Pick<Pool, 'seatNames'>, one: string, other: string): boolean {
  return one === other || userKey(scope, one) === userKey(scope, other);
}

/** The user in a holder's key. Undefined if its seats are not shared by user. */
export function userInKey(key: string): string | undefined {
  const parts = JSON.parse(key) as readonly string[];
  if (!isSharedKey(key)) return parts[0];
  return key.startsWith('[["user"') ? parts[2] : undefined;
}

/** The key with another user in it, if it has one. */
export function keyWithUser(key: string, user: string): string {
  if (userInKey(key) === undefined) return key;
  return JSON.stringify((JSON.parse(key) as readonly unknown[]).with(isSharedKey(key) ? 2 : 0, user));
}

/** Whether seats under this key are shared. */
export function isSharedKey(key: string): boolean {
  return key.startsWith('[[');
}

/** Whether seats under this key are shared by both user and host, and possibly by further fields. */
export function isUserAndHostKey(key: string): boolean {
  return key.startsWith('[["user","host"');
}

/** Seats of the pool that the claim would take in addition to the seats that its holder already has. */
export function seatsNeeded(pool: Pool, claim: Claim): number {
  return Math.max(0, claim.count - seatsHad(pool, claim));
}

/** Seats of the pool that the claim's holder already has, and that the claim may use. */
export function seatsHad(pool: Pool, claim: Claimant): number {
  if (pool.holders.size === 0) return 0;
  const key = holderKey(pool, claim);
  const holder = key === undefined ? undefined : pool.holders.get(key);
  return holder === undefined ? 0 : (holder.open.first()?.seats ?? 0) + holder.lingering;
}

/** Returns the holder under this key, and creates it if needed. */
export function holderOf(pool: Pool, key: string): Holder {
  let holder = pool.holders.get(key);
  if (holder === undefined) {
    holder = newHolder();
    pool.holders.set(key, holder);
  }
  return holder;
}

/** Deletes a holder that has no seats and no queued checkouts. */
export function dropUnusedHolder(pool: Pool, key: string): void {
  const holder = pool.holders.get(key);
  if (holder === undefined || holder.shares > 0 || holder.lingers.length > 0 || holder.waiting.length > 0) return;
  pool.holders.delete(key);
}

/**
 * Notes an *offer*: the holder has shared or lingering seats that its queued checkouts may be able to use, without
 * taking a free seat. `serveOffers` examines them at the end of the command.
 */
export function noteOffer(state: LedgerState, holder: Holder): void {
  if (holder.waiting.length > 0) state.offers.add(holder);
}

/** Registers a queued checkout with the holders whose seats it could use. */
export function awaitOffers(entry: QueuedCheckout, pools: readonly Pool[]): void {
  for (const pool of pools) {
    const key = holderKey(pool, entry);
    const waiting = key === undefined ? undefined : holderOf(pool, key).waiting;
    // A pool may cover several versions of a feature.
    if (waiting?.has(entry) === false) waiting.add(entry);
  }
}

/** Removes a queued checkout from its holders. */
export function forgetOffers(entry: QueuedCheckout, pools: readonly Pool[]): void {
  for (const pool of pools) {
    const key = holderKey(pool, entry);
    const holder = key === undefined ? undefined : pool.holders.get(key);
    if (key === undefined || holder === undefined) continue;
    if (holder.waiting.has(entry)) holder.waiting.delete(entry);
    dropUnusedHolder(pool, key);
  }
}

function newHolder(): Holder {
  return {
    open: new IndexedHeap<Share>((a, b) => a.serial < b.serial),
    shares: 0,
    lingers: [],
    lingering: 0,
    waiting: new SortedList(compareQueued),
  };
}

/** The key of lingering seats that are not shared. */
export function ownKey(pool: Pool, { user, host }: Pick<HolderIdentity, 'user' | 'host'>): string {
  return JSON.stringify([userKey(pool, user), host]);
}

function namedIn(pool: Pool, field: SharingField, claim: Claimant): string {
  switch (field) {
    case 'user':
      return userKey(pool, identityOf(claim).user);
    case 'host':
      return claim.session.host;
    case 'display':
      return claim.display;
    case 'key':
      return claim.shareKey;
  }
}
