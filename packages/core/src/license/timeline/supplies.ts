import { compareParsed, parseVersion } from '../feature-versions.ts';
import type { SeatTimeline } from './seat-timelines.ts';

/** A pool that serves checkouts of a feature up to a version. */
export interface Supply {
  readonly feature: string;
  readonly version: string;
  /** The parsed version. */
  readonly parts: readonly number[];
  /** The pool's seats or tokens that one seat of the feature takes. */
  readonly price: number;
  readonly timeline: SeatTimeline;
}

/** What a pool serves: its own feature, and the features of a suite or token pool. */
export function suppliesOf(timeline: SeatTimeline): Supply[] {
  const { feature, version, suite = [], tokens = [] } = timeline;
  const served = [...[{ name: feature, version }, ...suite].map((one) => ({ ...one, tokens: 1 })), ...tokens];
  return served.map((one) => ({
    feature: one.name,
    version: one.version,
    parts: parseVersion(one.version),
    price: one.tokens,
    timeline,
  }));
}

/**
 * Indexes timelines by the features that they serve. The result counts the seats for checkouts of a feature and
 * version: those of this and newer versions, of suites, and of tokens. `countOf` gives the count of one timeline, for
 * example on a certain day. Calls with the same function share their sums, so it must be pure.
 */
export function seatsServing(
  timelines: readonly SeatTimeline[],
): (feature: string, version: string, countOf: TimelineCount) => number {
  const byFeature = new Map<string, Supply[]>();
  for (const supply of timelines.flatMap(suppliesOf)) {
    const supplies = byFeature.get(supply.feature);
    if (supplies === undefined) byFeature.set(supply.feature, [supply]);
    else supplies.push(supply);
  }
  for (const supplies of byFeature.values()) supplies.sort((a, b) => compareParsed(b, a));
  const known = new WeakMap<TimelineCount, Map<string, readonly number[]>>();
  return (feature, version, countOf) => {
    const supplies = byFeature.get(feature) ?? [];
    const sumsByFeature = known.get(countOf) ?? new Map<string, readonly number[]>();
    const sums = sumsByFeature.get(feature) ?? runningSums(supplies, countOf);
    known.set(countOf, sumsByFeature.set(feature, sums));
    return sums[sufficientCount(supplies, { parts: parseVersion(version) }) - 1] ?? 0;
  };
}

/** The number of supplies that have at least the wanted version. The list must be sorted newest first. */
function sufficientCount(supplies: readonly Supply[], wanted: Pick<Supply, 'parts'>): number {
  let [low, high] = [0, supplies.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareParsed(supplies[middle]!, wanted) >= 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

type TimelineCount = (timeline: SeatTimeline) => number;

/** For each supply, the seats of it and all before it. */
function runningSums(supplies: readonly Supply[], countOf: TimelineCount): number[] {
  // A pool that lists several versions of the feature counts once, at the price of the oldest that suffices.
  const counted = new Map<SeatTimeline, number>();
  let sum = 0;
  return supplies.map(({ timeline, price }) => {
    const seats = Math.floor(countOf(timeline) / price);
    if (sum !== Infinity) sum += seats - (counted.get(timeline) ?? 0);
    if (timeline.suite !== undefined || timeline.tokens !== undefined) counted.set(timeline, seats);
    return sum;
  });
}
