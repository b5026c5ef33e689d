import { IndexedHeap } from '@lic/runtime/internal/collections';
import { SortedList } from '../collections/sorted-list.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { byArrival } from '../state/limit-waiters.ts';
import type { CoveredFeature } from '../state/pool-terms.ts';
import { PoolWaiters } from '../state/pool-waiters.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import {
  type Borrow,
  compareQueued,
  type Feature,
  type Grant,
  isAdmitted,
  type KnownEnd,
  type Pool,
  type Queue,
  type QueuedCheckout,
} from '../state/records.ts';
import { exactNames } from '../state/seat-names.ts';
import { newNames } from './named-users.ts';

/** One empty map for all pools that cover nothing, since there may be thousands. */
export const nothingCovered: ReadonlyMap<string, CoveredFeature> = new Map();

/**
 * Only so many of a pool's newest grants are searched for those of a user, so that denials stay cheap in the largest
 * pools. Stored denials depend on it, so a change needs a ledger version.
 */
export const holdersSearchedMax = 2_000;

/** Creates a pool whose derived fields are still empty. */
export function newPool(fields: FieldsOf<'pool'>): Pool {
  return {
    kind: kinds.pool,
    ...fields,
    isDirty: true,
    isLive: true,
    count: 0,
    units: undefined,
    overdraft: 0,
    overdraftMax: Number.POSITIVE_INFINITY,
    parts: [],
    isUsable: false,
    isOver: false,
    expiresAtMs: Number.POSITIVE_INFINITY,
    supportEndMs: Number.POSITIVE_INFINITY,
    sharedBy: [],
    seatNames: exactNames,
    sharersMax: 0,
    lingerMs: 0,
    minimumMs: 0,
    names: newNames(),
    holders: new Map(),
    vendorData: undefined,
    borrow: undefined,
    returnLimit: undefined,
    borrows: 0,
    borrowed: 0,
    booked: 0,
    lingers: 0,
    knownEnds: new IndexedHeap(isEarlier),
    leaseSeconds: undefined,
    leaseMs: 0,
    holdMs: 0,
    endsOnDisconnect: false,
    awaitsLease: false,
    inUse: 0,
    grants: 0,
    coveredGrants: 0,
    firstGrant: undefined,
    lastGrant: undefined,
    firstBorrow: undefined,
    lastBorrow: undefined,
    sweepFrom: undefined,
    covered: nothingCovered,
    isOfTokens: false,
    waiting: 0,
    atLimit: 0,
    awaitedBy: new PoolWaiters(),
    jointWaiting: new Map(),
  };
}

function isEarlier(a: KnownEnd, b: KnownEnd): boolean {
  return a.untilMs < b.untilMs || (a.untilMs === b.untilMs && a.serial < b.serial);
}

/**
 * Deletes a removed pool once its last grant has ended. A pool with named users stays, since a later license may
 * restore it.
 */
export function dropUnusedPool(state: LedgerState, pool: Pool): void {
  if (pool.isRemoved && !isTaken(pool) && pool.names.seats.size === 0) state.delete(pool);
}

/** Whether the pool has grants, lingering seats or borrows. */
export function isTaken({ grants, lingers, borrows }: Pool): boolean {
  return grants > 0 || lingers > 0 || borrows > 0;
}

/** Returns the feature of this name, and creates it if needed. */
export function featureOf(state: LedgerState, name: string): Feature {
  let feature = state.features.get(name);
  if (feature === undefined) {
    feature = { name, pools: [], sources: [], queue: newQueue(name), queued: 0 };
    state.features.set(name, feature);
  }
  return feature;
}

export function newQueue(name: string): Queue {
  const checkouts = new SortedList(compareQueued);
  return { name, checkouts, admitted: 0, outside: byArrival(), pools: [], mayHaveStranded: true };
}

/** The entries of a queue in its order, and then those that wait for a limit. */
export function* entriesOf({ checkouts, outside }: Queue): IterableIterator<QueuedCheckout> {
  yield* checkouts;
  yield* outside;
}

/** Puts an entry into its feature's queue, or outside it if it waits for a limit. */
export function fileEntry(state: LedgerState, entry: QueuedCheckout): void {
  const { queue } = entry.feature;
  (entry.limitAt === undefined ? queue.checkouts : queue.outside).add(entry);
  if (isAdmitted(entry)) queue.admitted++;
  state.queued.add(queue);
}

export function unfileEntry(state: LedgerState, entry: QueuedCheckout): void {
  const { queue } = entry.feature;
  (entry.limitAt === undefined ? queue.checkouts : queue.outside).delete(entry);
  if (isAdmitted(entry)) queue.admitted--;
  if (queue.checkouts.length + queue.outside.length === 0) state.queued.delete(queue);
}

/** Deletes a feature that is not licensed and has no queued checkouts. */
export function dropUnusedFeature(state: LedgerState, feature: Feature): void {
  if (feature.sources.length === 0 && feature.queued === 0) state.features.delete(feature.name);
}

/** The pool's grants, and then its borrows. */
export function heldIn({ firstGrant, firstBorrow }: Pool): readonly (Grant | Borrow)[] {
  const all: (Grant | Borrow)[] = [];
  for (const first of [firstGrant, firstBorrow])
    for (let held = first; held !== undefined; held = held.next) all.push(held);
  return all;
}
