import { NumberSet } from './number-set.ts';
import { PrefixSums } from './prefix-sums.ts';
import type { SubjectRule } from './rule-subjects.ts';
import { Tally } from './tally.ts';

/** A `max` or `reserve` rule, and the seats that its subjects have. */
export interface CountedRule {
  readonly rule: SubjectRule;
  readonly count: number;
  readonly tally: Tally;
  /**
   * Position of a `reserve` rule among those that apply to the feature: its own first, then those for every feature. -1
   * for a `max` rule.
   */
  readonly at: number;
}

export function newCounted(rule: SubjectRule, at: number): CountedRule {
  return { rule, count: rule.count!, tally: new Tally(), at };
}

/** The reservations of one feature, and the seats that they keep free. */
export class Reservations {
  readonly #all: readonly CountedRule[];
  /** Positions of the reservations that are not used up. */
  readonly #unused: NumberSet;
  /** The unused seats of each reservation, by its position. */
  readonly #unusedSeats: PrefixSums;
  /** All reserved seats, used or not. */
  readonly total: number;
  /** Reserved seats that the subjects of the rules have not taken. Fewer seats may be free. */
  kept = 0;
  #whenUnused: Reservations | undefined;

  /** @param all Each rule at its position `at`. */
  constructor(all: readonly CountedRule[]) {
    this.#all = all;
    this.#unused = new NumberSet(all.length);
    this.#unusedSeats = new PrefixSums(all.length);
    this.total = all.reduce((sum, { count }) => sum + count, 0);
    for (const one of all) this.#note(one, 0);
  }

  /** The same reservations if nobody held a seat. */
  whenUnused(): Reservations {
    this.#whenUnused ??= new Reservations(this.#all.map(({ rule, at }) => newCounted(rule, at)));
    return this.#whenUnused;
  }

  /** Changes the tally of a reservation, and updates `kept`. */
  change(counted: CountedRule, change: (tally: Tally) => void): void {
    const unusedBefore = unusedOf(counted);
    change(counted.tally);
    this.#note(counted, unusedBefore);
  }

  /** How many of `free` seats go to a reservation. O(log rules). */
  shareOf({ at }: CountedRule, free: number): number {
    return reservedShare({ free, ahead: this.#unusedSeats.before(at), unused: unusedOf(this.#all[at]!) });
  }

  /** How many of `free` seats go to other reservations than `own`. */
  keptFrom(own: readonly { readonly counted: CountedRule }[], free: number): number {
    return own.reduce((left, { counted }) => left - this.shareOf(counted, free), Math.min(this.kept, free));
  }

  /** The first reservation that keeps seats free, other than the first `skipped` seats, and is not one of `own`. */
  firstExcept(own: readonly { readonly counted: CountedRule }[], skipped = 0): CountedRule | undefined {
    if (skipped >= this.kept) return undefined;
    let at = this.#unused.next(this.#positionOf(skipped));
    while (at !== undefined && own.some(({ counted }) => counted.at === at)) at = this.#unused.next(at + 1);
    return at === undefined ? undefined : this.#all[at];
  }

  /** The reservations that keep seats free, in the order of the rules. */
  *unused(): Generator<CountedRule> {
    for (let at = this.#unused.next(0); at !== undefined; at = this.#unused.next(at + 1)) yield this.#all[at]!;
  }

  /** The position of the reservation that keeps a seat, if the kept seats are numbered from 0. */
  #positionOf(seat: number): number {
    let low = 0;
    let high = this.#all.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#unusedSeats.before(middle) <= seat) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  #note(counted: CountedRule, unusedBefore: number): void {
    const unused = unusedOf(counted);
    this.kept += unused - unusedBefore;
    this.#unusedSeats.add(counted.at, unused - unusedBefore);
    if (unused > 0) this.#unused.add(counted.at);
    else this.#unused.delete(counted.at);
  }
}

/** Seats of a reservation that its subjects have not taken. */
export function unusedOf({ count, tally }: CountedRule): number {
  return Math.max(0, count - tally.of(''));
}

/**
 * The free seats go to the unused reservations in the order of their rules, to the last one partly. Returns the share
 * of a reservation with `unused` seats, if the earlier ones have `ahead` unused seats together.
 */
export function reservedShare({ free, ahead, unused }: Readonly<Record<'free' | 'ahead' | 'unused', number>>): number {
  return Math.max(0, Math.min(unused, free - ahead));
}
