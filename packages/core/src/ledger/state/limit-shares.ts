import type { SortedList } from '../collections/sorted-list.ts';
import { byArrival } from './limit-waiters.ts';
import type { Pool, QueuedCheckout } from './records.ts';

/** The waiters that could share the seats of one holder in one pool. */
export interface Sharer {
  readonly pool: Pool;
  /** The `holderKey`. */
  readonly key: string;
  readonly cohorts: Map<string, Cohort>;
  /** The first waiter of each cohort that is not parked. */
  readonly candidates: SortedList<QueuedCheckout>;
}

/** Waiters of one sharer with equal requests and limits. If the first can't share a seat, none can. */
interface Cohort {
  readonly sharer: Sharer;
  readonly request: string;
  readonly waiters: SortedList<QueuedCheckout>;
  /** The keys of the limits that stopped the first waiter when it was last examined. */
  stoppedBy: Iterable<string>;
}

/**
 * The checkouts that wait for a limit, and could share a seat instead. Derived: it only saves examining those that
 * can't. A cohort is *parked* while a limit stops it that counts none of its sharer's seats.
 */
export class LimitShares {
  readonly #sharers = new Map<string, Sharer>();
  readonly #cohortsOf = new Map<QueuedCheckout, Map<Sharer, Cohort>>();
  /** The cohorts that each limit has stopped. */
  readonly #stopped = new Map<string, Map<Sharer, Set<Cohort>>>();
  /** The sharers whose candidates have to be examined. Examining one needlessly has no effect. */
  readonly due = new Set<Sharer>();

  /** Adds a waiter, which must be the newest. `request` is equal for waiters that can share the same seats. */
  add(waiter: QueuedCheckout, pool: Pool, key: string, request: string): void {
    const sharer: Sharer = this.#sharers.get(idOf(pool, key)) ?? {
      pool,
      key,
      cohorts: new Map(),
      candidates: byArrival(),
    };
    this.#sharers.set(idOf(pool, key), sharer);
    const cohort = sharer.cohorts.get(request) ?? { sharer, request, waiters: byArrival(), stoppedBy: [] };
    sharer.cohorts.set(request, cohort);
    const cohorts = this.#cohortsOf.get(waiter) ?? new Map<Sharer, Cohort>();
    this.#cohortsOf.set(waiter, cohorts.set(sharer, cohort));
    cohort.waiters.add(waiter);
    if (cohort.waiters.length === 1) this.#wake(cohort);
  }

  delete(waiter: QueuedCheckout): void {
    for (const [sharer, cohort] of this.#cohortsOf.get(waiter) ?? []) {
      if (sharer.candidates.has(waiter)) sharer.candidates.delete(waiter);
      cohort.waiters.delete(waiter);
      if (cohort.waiters.length > 0) {
        this.#wake(cohort);
        continue;
      }
      this.#forgetStop(cohort);
      sharer.cohorts.delete(cohort.request);
      if (sharer.cohorts.size === 0) this.#sharers.delete(idOf(sharer.pool, sharer.key));
    }
    this.#cohortsOf.delete(waiter);
  }

  clear(): void {
    for (const index of [this.#sharers, this.#cohortsOf, this.#stopped, this.due]) index.clear();
  }

  /** Records the limits that keep a candidate from the sharer's seats. */
  stop(sharer: Sharer, waiter: QueuedCheckout, limits: ReadonlySet<string>, isParked: boolean): void {
    const cohort = this.#cohortsOf.get(waiter)!.get(sharer)!;
    this.#forgetStop(cohort);
    cohort.stoppedBy = limits;
    for (const limit of limits) {
      const bySharer = this.#stopped.get(limit) ?? new Map<Sharer, Set<Cohort>>();
      this.#stopped.set(limit, bySharer.set(sharer, (bySharer.get(sharer) ?? new Set<Cohort>()).add(cohort)));
    }
    if (isParked) sharer.candidates.delete(waiter);
  }

  /**
   * Must be called when a share gains or loses a member, or its user gets a named seat. `limits`: the keys of the limits
   * that count a new member.
   */
  noteChange(pool: Pool, key: string, limits: readonly string[] = []): void {
    const sharer = this.#sharers.get(idOf(pool, key));
    if (sharer === undefined) return;
    this.due.add(sharer);
    for (const limit of limits) for (const cohort of this.#stopped.get(limit)?.get(sharer) ?? []) this.#wake(cohort);
  }

  /** Must be called when a limit may have room that nobody waits for. */
  noteRoom(limit: string): void {
    for (const cohorts of this.#stopped.get(limit)?.values() ?? []) for (const cohort of cohorts) this.#wake(cohort);
  }

  /** Must be called when checkouts open. */
  noteOpening(): void {
    for (const sharer of this.#sharers.values()) this.due.add(sharer);
  }

  #wake(cohort: Cohort): void {
    const { sharer, waiters } = cohort;
    const first = waiters.first()!;
    this.#forgetStop(cohort);
    if (!sharer.candidates.has(first)) sharer.candidates.add(first);
    this.due.add(sharer);
  }

  #forgetStop(cohort: Cohort): void {
    const { sharer, stoppedBy } = cohort;
    for (const limit of stoppedBy) {
      const bySharer = this.#stopped.get(limit)!;
      const cohorts = bySharer.get(sharer)!;
      cohorts.delete(cohort);
      if (cohorts.size === 0) bySharer.delete(sharer);
      if (bySharer.size === 0) this.#stopped.delete(limit);
    }
    cohort.stoppedBy = [];
  }
}

function idOf(pool: Pool, key: string): string {
  return `${pool.serial} ${key}`;
}
