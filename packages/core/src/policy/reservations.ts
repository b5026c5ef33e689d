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

/** The `reserve` rules of a feature, or those for every feature, in the order of their lines. */
export class ReserveList {
  readonly rules: readonly SubjectRule[];
  readonly positions: ReadonlyMap<SubjectRule, number>;
  /** The seats of the rules before each position, and then the seats of all. */
  readonly #seatsBefore: number[] = [0];

  constructor(rules: readonly SubjectRule[]) {
    this.rules = rules;
    this.positions = new Map(rules.map((rule, at) => [rule, at]));
    for (const [at, { count }] of rules.entries()) this.#seatsBefore.push(this.#seatsBefore[at]! + count!);
  }

  /** The seats of the rules before a position, which may be outside of the list. */
  seatsBefore(at: number): number {
    return this.#seatsBefore[Math.max(0, Math.min(at, this.rules.length))]!;
  }
}

/** The seats that one reservation keeps. */
export interface KeptSeats {
  readonly rule: SubjectRule;
  readonly count: number;
}

/**
 * The reservations of one feature, and the seats that they keep free. All features share the list of the rules for
 * every feature, and each stores only the rules that have applied to somebody. So memory does not grow with features
 * times rules.
 */
export class Reservations {
  readonly #own: ReserveList;
  readonly #star: ReserveList;
  readonly #length: number;
  /** By position. */
  readonly #counted = new Map<number, CountedRule>();
  /** The used seats of each reservation, by its position. */
  readonly #usedSeats: PrefixSums;
  /** All reserved seats, used or not. */
  readonly total: number;
  /** Reserved seats that the subjects of the rules have not taken. Fewer seats may be free. */
  kept: number;

  constructor(own: ReserveList, star: ReserveList) {
    this.#own = own;
    this.#star = star;
    this.#length = own.rules.length + star.rules.length;
    this.#usedSeats = new PrefixSums(this.#length);
    this.total = this.#unusedBefore(this.#length);
    this.kept = this.total;
  }

  /** The same reservations if nobody held a seat. */
  whenUnused(): Reservations {
    return new Reservations(this.#own, this.#star);
  }

  /** One of the feature's `reserve` rules, with its tally. */
  countedOf(rule: SubjectRule): CountedRule {
    const at = this.#own.positions.get(rule) ?? this.#own.rules.length + this.#star.positions.get(rule)!;
    const counted = this.#counted.get(at) ?? newCounted(rule, at);
    this.#counted.set(at, counted);
    return counted;
  }

  /** Changes the tally of a reservation, and updates `kept`. */
  change(counted: CountedRule, change: (tally: Tally) => void): void {
    const unusedBefore = unusedOf(counted);
    change(counted.tally);
    const used = unusedBefore - unusedOf(counted);
    this.kept -= used;
    this.#usedSeats.add(counted.at, used);
  }

  /** How many of `free` seats go to a reservation. O(log rules). */
  shareOf({ at }: CountedRule, free: number): number {
    return reservedShare({ free, ahead: this.#unusedBefore(at), unused: this.#unusedAt(at) });
  }

  /** How many of `free` seats go to other reservations than `own`. */
  keptFrom(own: readonly { readonly counted: CountedRule }[], free: number): number {
    return own.reduce((left, { counted }) => left - this.shareOf(counted, free), Math.min(this.kept, free));
  }

  /** The first reservation that keeps seats free, other than the first `skipped` seats, and is not one of `own`. */
  firstExcept(own: readonly { readonly counted: CountedRule }[], skipped = 0): KeptSeats | undefined {
    for (const kept of this.between(skipped, this.kept))
      if (!own.some(({ counted }) => counted.rule === kept.rule)) return kept;
    return undefined;
  }

  /** Who gets the kept seats from `from` up to `to`, if these are numbered from 0 in the order of the rules. */
  *between(from: number, to: number): Generator<KeptSeats> {
    const end = Math.min(to, this.kept);
    if (from >= end) return;
    let at = this.#positionOf(from);
    let ahead = this.#unusedBefore(at);
    while (ahead < end) {
      if (this.#unusedAt(at) === 0) at = this.#positionOf(ahead);
      const unused = this.#unusedAt(at);
      yield { rule: this.#ruleAt(at), count: Math.min(end, ahead + unused) - Math.max(from, ahead) };
      ahead += unused;
      at++;
    }
  }

  #ruleAt(at: number): SubjectRule {
    const { rules } = this.#own;
    return at < rules.length ? rules[at]! : this.#star.rules[at - rules.length]!;
  }

  #unusedAt(at: number): number {
    const counted = this.#counted.get(at);
    return counted === undefined ? this.#ruleAt(at).count! : unusedOf(counted);
  }

  #unusedBefore(at: number): number {
    const seats = this.#own.seatsBefore(at) + this.#star.seatsBefore(at - this.#own.rules.length);
    return seats - this.#usedSeats.before(at);
  }

  /** The position of the reservation that keeps a seat, if the kept seats are numbered from 0. */
  #positionOf(seat: number): number {
    let low = 0;
    let high = this.#length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.#unusedBefore(middle) <= seat) low = middle;
      else high = middle - 1;
    }
    return low;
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
