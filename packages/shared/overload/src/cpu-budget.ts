import { limits } from './limits.ts';
import { TokenBucket } from './token-bucket.ts';

/** The common ceiling of several {@link CpuBudget}s. While their shares add up to more, all shrink in proportion. */
export class CpuCeiling {
  static readonly #byClock = new WeakMap<object, CpuCeiling>();
  readonly #totalShare: number;
  /** Budgets that were used, and have not refilled since. */
  readonly #active = new Set<CpuBudget>();

  constructor(totalShare: number) {
    this.#totalShare = totalShare;
  }

  /**
   * The ceiling of an event loop, which is identified by its clock. A server passes one `Runtime` to its transports and
   * plug-ins, so they share the ceiling without knowing of each other.
   */
  static of(clock: object): CpuCeiling {
    const ceiling = CpuCeiling.#byClock.get(clock) ?? new CpuCeiling(limits.lowPriority.totalShare);
    CpuCeiling.#byClock.set(clock, ceiling);
    return ceiling;
  }

  /** The share of the time that a budget gets for work that began at `sinceMs`. */
  shareOf(budget: CpuBudget, sinceMs: number): number {
    for (const other of this.#active) if (other.refilledAtMs <= sinceMs) this.#active.delete(other);
    this.#active.add(budget);
    let wanted = 0;
    for (const { share } of this.#active) wanted += share;
    return budget.share * Math.min(1, this.#totalShare / wanted);
  }
}

/** Limits one kind of work to a share of the time: work that took 1 ms at a share of 0.2 uses up 5 ms. */
export class CpuBudget {
  readonly share: number;
  readonly #ceiling: CpuCeiling;
  /** A token is one millisecond. */
  readonly #bucket = new TokenBucket({ perSecond: 1_000, burst: limits.lowPriority.burstMs });

  constructor(share: number, ceiling: CpuCeiling) {
    this.share = share;
    this.#ceiling = ceiling;
  }

  /** When more work may begin, monotonic ms. */
  get readyAtMs(): number {
    return this.#bucket.repaidAtMs;
  }

  get refilledAtMs(): number {
    return this.#bucket.fullAtMs;
  }

  /** Counts work that has just ended. */
  charge(beganMs: number, endedMs: number): void {
    const usedMs = (endedMs - beganMs) / this.#ceiling.shareOf(this, beganMs);
    this.#bucket.charge(beganMs, usedMs, endedMs + limits.lowPriority.pauseMsMax);
  }
}
