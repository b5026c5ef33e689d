import { quantile } from '@lic/support/quantiles';
import { type Subject, subject } from '../report/report.ts';

/** One measured value of one build. */
export interface Figure extends Subject {
  readonly unit: string;
  readonly value: number;
  /** Default: less is better. */
  readonly isMoreBetter?: boolean;
}

/** Measures one build. Each `yield` ends a round and returns its figures, or none for a warm-up round. */
export type Measurement = AsyncGenerator<readonly Figure[], void>;

/** A figure of this build beside that of another. */
export interface Pair extends Omit<Figure, 'value'> {
  /** The medians of both builds. */
  readonly own: number;
  readonly other: number;
  /** The median of the ratios of adjacent rounds, and its 95 % confidence interval. */
  readonly ratio: number;
  readonly low: number;
  readonly high: number;
  readonly turns: number;
  /** `open`: the figures differ, but there were too few rounds to be sure. */
  readonly verdict: 'better' | 'same' | 'worse' | 'open';
}

/** Smaller differences count as none. */
const tolerance = 0.02;
/** By chance, five rounds all favour one build in one of sixteen runs. */
const roundsMin = 5;

/** Alternates between the measurements of two builds, so that other load on this machine affects both alike. */
export async function alternate(own: Measurement, other: Measurement): Promise<readonly Pair[]> {
  const series = new Map<string, { readonly figure: Figure; readonly own: number[]; readonly other: number[] }>();
  try {
    for (let round = 0; ; round++) {
      const isOwnFirst = hasEvenBitCount(round);
      const first = await (isOwnFirst ? own : other).next();
      const second = await (isOwnFirst ? other : own).next();
      if (first.done || second.done) break;
      const [mine, theirs] = isOwnFirst ? [first.value, second.value] : [second.value, first.value];
      for (const [at, figure] of mine.entries()) {
        const values = series.get(subject(figure)) ?? { figure, own: [], other: [] };
        series.set(subject(figure), values);
        values.own.push(figure.value);
        values.other.push(theirs[at]?.value ?? Number.NaN);
      }
    }
  } finally {
    await Promise.all([own.return(), other.return()]);
  }
  return [...series.values()].map((values) => pairOf(values.figure, values.own, values.other));
}

/**
 * The Thue-Morse sequence. Unlike plain alternation, it also changes the order of a figure that comes every second or
 * fourth round.
 */
function hasEvenBitCount(round: number): boolean {
  return round.toString(2).replaceAll('0', '').length % 2 === 0;
}

function pairOf({ value: _, ...figure }: Figure, own: readonly number[], other: readonly number[]): Pair {
  const ratios = own.map((value, at) => (value === other[at] ? 1 : value / (other[at] ?? Number.NaN)));
  const { low, high } = medianInterval(ratios);
  const [isMore, isLess] = [low > 1 + tolerance, high < 1 - tolerance];
  const direction = isMore === (figure.isMoreBetter ?? false) ? 'better' : 'worse';
  const verdict = isMore === isLess ? 'same' : ratios.length < roundsMin ? 'open' : direction;
  const medians = { own: quantile(own, 0.5), other: quantile(other, 0.5), ratio: quantile(ratios, 0.5) };
  return { ...figure, ...medians, low, high, turns: ratios.length, verdict };
}

/** The interval of the sign test, by the normal approximation. With fewer than eight values it is their range. */
export function medianInterval(values: readonly number[]): { readonly low: number; readonly high: number } {
  const sorted = values.toSorted((a, b) => a - b);
  const outside = Math.max(0, Math.floor((sorted.length - 1.96 * Math.sqrt(sorted.length) - 1) / 2));
  return { low: sorted[outside] ?? Number.NaN, high: sorted.at(-1 - outside) ?? Number.NaN };
}
