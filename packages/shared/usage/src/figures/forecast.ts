import { addTo, type Histogram } from '../tracking/needs.ts';

/** docs/reference/advice.md explains these, and says on which seeds they were tuned. */
const tuning = {
  /** A shorter record can't tell growth from the rhythm of a month. */
  trendWeeksMin: 12,
  /** A slope counts as growth if it is this many standard errors above 0. */
  clearErrors: 2,
  /** Growth is continued for this share of the record's length, and at most for so many weeks. */
  aheadShare: 0.6,
  aheadWeeksMax: 26,
  /** The margin, in standard errors of the weekly count. */
  marginErrors: 2,
  /** The least margin, in square roots of the count, which is how random arrivals vary. */
  marginRoots: 0.5,
} as const;

/** The seats that will meet a target, not yet rounded. */
export interface Forecast {
  readonly expected: number;
  readonly margin: number;
}

interface Week {
  readonly at: number;
  readonly needs: Histogram;
  readonly requests: number;
}

/**
 * Forecasts the count that serves a share of the requests immediately. Growth is continued, but a decline is not.
 *
 * @param byWeek The requests of each week, by their need.
 */
export function forecast(byWeek: ReadonlyMap<number, Histogram>, share: number): Forecast {
  const weeks = [...byWeek]
    .map(([at, needs]) => ({ at, needs, requests: sum([...needs.values()]) }))
    .sort((a, b) => a.at - b.at);
  if (weeks.length === 0) return { expected: 0, margin: 0 };
  const levels = weeks.map(({ needs }) => quantile(needs, share));
  const trend = trendOf(weeks);
  const grownBy = (slope: number): number => {
    const future: Histogram = new Map();
    for (const { at, needs } of weeks) {
      const factor = factorOf(trend, slope, at);
      for (const [need, times] of needs) addTo(future, Math.round(need * factor), times);
    }
    return quantile(future, share);
  };
  const { slope, error } = trend;
  // Growth that may be chance counts in part, and only for the margin.
  const certainty = slope > 0 ? Math.min(1, slope / (tuning.clearErrors * error)) : 0;
  const possible = grownBy(certainty * slope);
  const expected = certainty > 0 && certainty < 1 ? grownBy(0) : possible;
  const mean = meanOf(weeks, (at) => levels[at]!);
  const variance = meanOf(weeks, (at) => (levels[at]! - mean) ** 2) / Math.max(1, weeks.length - 1);
  const noise = Math.max(tuning.marginErrors * Math.sqrt(variance), tuning.marginRoots * Math.sqrt(mean));
  return { expected, margin: Math.max(0, possible - expected) + noise };
}

/** The seats that suffice for a share of the amounts. The fraction says how much of the last seat's amount is needed. */
export function quantile(histogram: Histogram, share: number): number {
  let left = share * sum([...histogram.values()]);
  for (const seats of Float64Array.from(histogram.keys()).sort()) {
    const amount = histogram.get(seats)!;
    if (left <= amount) return Math.max(0, seats - 1 + left / amount);
    left -= amount;
  }
  return 0;
}

/** A least-squares line. The slope and its standard error are per week, relative to the value in the week `middle`. */
interface Trend {
  readonly slope: number;
  readonly error: number;
  readonly middle: number;
  /** The week up to which it is continued. */
  readonly until: number;
}

function trendOf(all: readonly Week[]): Trend {
  if (all.length < tuning.trendWeeksMin) return { slope: 0, error: 0, middle: 0, until: 0 };
  // The first and the last week are partial.
  const weeks = all.slice(1, -1);
  // A full pool hides growth of the need, and the number of requests misses longer holds, so both count.
  const loads = weeks.map(({ needs, requests }) => Math.sqrt(quantile(needs, 0.5) * requests));
  const [middle, mean] = [meanOf(weeks, (at) => weeks[at]!.at), meanOf(weeks, (at) => loads[at]!)];
  const [offsets, changes] = [weeks.map(({ at }) => at - middle), loads.map((load) => load / mean - 1 || 0)];
  const spread = meanOf(weeks, (at) => offsets[at]! ** 2);
  const slope = meanOf(weeks, (at) => offsets[at]! * changes[at]!) / spread;
  const residual = meanOf(weeks, (at) => (changes[at]! - slope * offsets[at]!) ** 2);
  const until = all.at(-1)!.at + Math.min(tuning.aheadShare * all.length, tuning.aheadWeeksMax);
  return { slope, error: Math.sqrt(residual / spread / (weeks.length - 2)), middle, until };
}

/** How much demand grows after a week. The floor is for the first weeks of a new feature, where the line is near 0. */
const factorOf = ({ middle, until }: Trend, slope: number, week: number): number =>
  (1 + slope * (until - middle)) / Math.max(0.5, 1 + slope * (week - middle));

/** Weeks are weighted by their requests, so that holidays and the partial weeks at both ends count for little. */
const meanOf = (weeks: readonly Week[], valueAt: (at: number) => number): number =>
  sum(weeks.map(({ requests }, at) => requests * valueAt(at))) / sum(weeks.map(({ requests }) => requests));

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
