import { type HeapItem, IndexedHeap } from '@lic/runtime/internal/collections';
import { partsOf } from '../bookings/joint-bookings.ts';
import { evaluatePolicy, sourcesFor } from '../policy/access.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { compareQueued, type Queue, type QueuedCheckout } from '../state/records.ts';

/**
 * The entries of a queue that need the same seats under the same rules, in queue order. If the first one has to wait,
 * all of them do, so a search looks at one entry of each lane, however long the queue is.
 */
export interface Lane {
  readonly key: string;
  readonly queue: Queue;
  readonly waiters: IndexedHeap<Waiter>;
}

interface Waiter extends HeapItem {
  readonly entry: QueuedCheckout;
  readonly lane: Lane;
}

/** The queue entries that may be served next, in lanes. Valid until the license or the policy changes. */
export class Lanes {
  readonly #state: LedgerState;
  readonly #isAbsent: (session: string) => boolean;
  readonly #byQueue = new Map<Queue, Map<string, Lane>>();
  /** By the serial of the entry. */
  readonly #waiters = new Map<number, Waiter>();
  /** The entries that were taken out of their lanes because their session is absent, by that session. */
  readonly #setAside = new Map<string, Set<Waiter>>();

  constructor(state: LedgerState, isAbsent: (session: string) => boolean) {
    this.#state = state;
    this.#isAbsent = isAbsent;
  }

  add(entry: QueuedCheckout): void {
    const { queue } = entry.feature;
    const key = laneKeyOf(this.#state, entry);
    const lanes = this.#byQueue.get(queue) ?? new Map<string, Lane>();
    const lane = lanes.get(key) ?? { key, queue, waiters: new IndexedHeap<Waiter>(isEarlier) };
    this.#byQueue.set(queue, lanes.set(key, lane));
    const waiter = { entry, lane, heapIndex: -1 };
    lane.waiters.add(waiter);
    this.#waiters.set(entry.serial, waiter);
  }

  /** Removes the entry with this serial, if there is one. */
  delete(serial: number): void {
    const waiter = this.#waiters.get(serial);
    if (waiter === undefined) return;
    this.#waiters.delete(serial);
    const { id } = waiter.entry.session;
    const setAside = this.#setAside.get(id);
    if (setAside?.delete(waiter) !== true) this.#leaveLane(waiter);
    else if (setAside.size === 0) this.#setAside.delete(id);
  }

  /** Puts the entries of a session that was absent back into their lanes. */
  returned(session: string): void {
    for (const { entry } of this.#setAside.get(session) ?? []) this.add(entry);
    this.#setAside.delete(session);
  }

  of(queue: Queue): Iterable<Lane> {
    return this.#byQueue.get(queue)?.values() ?? [];
  }

  /** The lane's first entry whose session is not absent. Earlier ones are set aside, so that each is skipped once. */
  firstOf({ waiters }: Lane): QueuedCheckout | undefined {
    for (let waiter = waiters.first(); waiter !== undefined; waiter = waiters.first()) {
      this.#state.visits++;
      const { id } = waiter.entry.session;
      if (!this.#isAbsent(id)) return waiter.entry;
      this.#leaveLane(waiter);
      this.#setAside.set(id, (this.#setAside.get(id) ?? new Set<Waiter>()).add(waiter));
    }
    return undefined;
  }

  #leaveLane(waiter: Waiter): void {
    const { key, queue, waiters } = waiter.lane;
    waiters.delete(waiter);
    if (waiters.size === 0) this.#byQueue.get(queue)?.delete(key);
  }
}

/** Whether one item's entry comes before another's in the order of queues. */
export function isEarlier(a: { readonly entry: QueuedCheckout }, b: { readonly entry: QueuedCheckout }): boolean {
  return compareQueued(a.entry, b.entry) < 0;
}

function laneKeyOf(state: LedgerState, entry: QueuedCheckout): string {
  return JSON.stringify([entry.feature.name, ...partsOf(entry).map((part) => needsOf(state, part))]);
}

/** Everything about an entry that decides whether free seats can serve it, and whom it blocks. */
function needsOf(state: LedgerState, entry: QueuedCheckout): readonly unknown[] {
  const sources = sourcesFor(state, entry).map(({ pool, covered }) => [
    pool.serial,
    covered?.price,
    pool.awaitedBy.has(entry),
    evaluatePolicy(state, pool.featureName, entry)?.reserve.map(({ counted }) => counted.at),
  ]);
  return [entry.feature.name, entry.count, entry.countMin, sources];
}
