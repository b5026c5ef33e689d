import type { Counted } from '../../policy/policy-index.ts';
import type { CountedRule } from '../../policy/reservations.ts';
import { SortedList } from '../collections/sorted-list.ts';
import type { QueuedCheckout } from './records.ts';

/** The waiters that the same limits apply to, in order of arrival. Only the first one is ever examined. */
interface Lane {
  readonly key: string;
  /** The keys of each waiter's limits, in the order that its `limitAt` refers to. */
  readonly limits: Map<QueuedCheckout, readonly string[]>;
  readonly waiters: SortedList<QueuedCheckout>;
}

/**
 * The checkouts that wait for a `max` rule. A *limit* is such a rule for one subject. The first waiter of each lane
 * stands at one of its limits, which its `limitAt` names. So when a limit has room again, only the first waiter that
 * stands at it is examined, however many wait. Derived. A booking of several features is represented by its first part.
 */
export class LimitWaiters {
  readonly #ruleIds = new Map<CountedRule, number>();
  readonly #lanes = new Map<string, Lane>();
  readonly #laneOf = new Map<QueuedCheckout, Lane>();
  /** The waiters that stand at each limit. */
  readonly #standing = new Map<string, SortedList<QueuedCheckout>>();
  /** The waiters that may be able to move on. Examining one needlessly has no effect. */
  readonly #due = new Set<QueuedCheckout>();
  #dueInOrder = byArrival();
  /** The keys of the limits that count fewer seats than before, or that a waiter has left. */
  readonly #eased = new Set<string>();

  get size(): number {
    return this.#laneOf.size;
  }

  /** Adds a waiter, which must be the newest. */
  add(waiter: QueuedCheckout, limits: readonly Counted[]): void {
    for (const { counted } of limits) if (!this.#ruleIds.has(counted)) this.#ruleIds.set(counted, this.#ruleIds.size);
    const keys = limits.map((limit) => this.keyOf(limit)!);
    const key = JSON.stringify(keys.toSorted());
    const lane = this.#lanes.get(key) ?? { key, limits: new Map(), waiters: byArrival() };
    this.#lanes.set(key, lane);
    this.#laneOf.set(waiter, lane);
    lane.limits.set(waiter, keys);
    lane.waiters.add(waiter);
    if (lane.waiters.length === 1) this.#stand(waiter);
  }

  /** Removes the waiter, if it is one. */
  delete(waiter: QueuedCheckout): void {
    const lane = this.#laneOf.get(waiter);
    if (lane === undefined) return;
    const wasFirst = lane.waiters.first() === waiter;
    if (wasFirst) this.#stepAside(waiter);
    this.#laneOf.delete(waiter);
    lane.limits.delete(waiter);
    lane.waiters.delete(waiter);
    const next = lane.waiters.first();
    if (next === undefined) this.#lanes.delete(lane.key);
    else if (wasFirst) this.#stand(next);
  }

  clear(): void {
    for (const index of [this.#ruleIds, this.#lanes, this.#laneOf, this.#standing, this.#due, this.#eased])
      index.clear();
    this.#dueInOrder = byArrival();
  }

  /** Lets the first waiter of a lane stand at another limit. `change` sets its `limitAt`. */
  move(waiter: QueuedCheckout, change: () => void): void {
    this.#stepAside(waiter);
    change();
    this.#stand(waiter);
  }

  /** The earliest waiter that stands at the limit. */
  firstAt(limit: Counted): QueuedCheckout | undefined {
    const key = this.keyOf(limit);
    return key === undefined ? undefined : this.#standing.get(key)?.first();
  }

  /** Must be called when a limit counts fewer seats. */
  noteRoom(limit: Counted): void {
    const key = this.keyOf(limit);
    if (key === undefined) return;
    this.#eased.add(key);
    this.#noteDue(this.#standing.get(key)?.first());
  }

  /** The keys of the limits that may have gained room since the last call, and at which no waiter stands. */
  takeEased(): readonly string[] {
    if (this.#eased.size === 0) return [];
    const keys = [...this.#eased].filter((key) => !this.#standing.has(key));
    this.#eased.clear();
    return keys;
  }

  /** Removes and returns the earliest waiter that has to be examined. */
  takeDue(): QueuedCheckout | undefined {
    const waiter = this.#dueInOrder.first();
    if (waiter !== undefined) this.#forgetDue(waiter);
    return waiter;
  }

  /** Undefined if the limit's rule has never applied to a waiter. */
  keyOf({ counted, subject }: Counted): string | undefined {
    const id = this.#ruleIds.get(counted);
    return id === undefined ? undefined : `${id} ${subject}`;
  }

  /** The key of the limit at which the waiter stands; '' if a new policy has left it none. */
  #placeOf(waiter: QueuedCheckout): string {
    return standingAt(waiter, this.#laneOf.get(waiter)!.limits.get(waiter)!) ?? '';
  }

  #stand(waiter: QueuedCheckout): void {
    const key = this.#placeOf(waiter);
    const standing = this.#standing.get(key) ?? byArrival();
    this.#standing.set(key, standing);
    standing.add(waiter);
    this.#noteDue(standing.first());
  }

  #stepAside(waiter: QueuedCheckout): void {
    const key = this.#placeOf(waiter);
    const standing = this.#standing.get(key)!;
    standing.delete(waiter);
    this.#eased.add(key);
    this.#forgetDue(waiter);
    if (standing.length === 0) this.#standing.delete(key);
    this.#noteDue(standing.first());
  }

  #noteDue(waiter: QueuedCheckout | undefined): void {
    if (waiter === undefined || this.#due.has(waiter)) return;
    this.#due.add(waiter);
    this.#dueInOrder.add(waiter);
  }

  #forgetDue(waiter: QueuedCheckout): void {
    if (this.#due.delete(waiter)) this.#dueInOrder.delete(waiter);
  }
}

/** The one of a waiter's limits at which it stands. A new policy may have left it fewer than `limitAt` assumes. */
export function standingAt<Limit>({ limitAt = 0 }: QueuedCheckout, limits: readonly Limit[]): Limit | undefined {
  return limits[limitAt] ?? limits[0];
}

export function byArrival(): SortedList<QueuedCheckout> {
  return new SortedList((a, b) => a.serial - b.serial);
}
