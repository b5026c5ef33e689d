import { allSteps } from '../../steps/all-steps.ts';
import { compareParsed } from '../feature-versions.ts';
import { type SeatStep, type SeatTimeline, stepCount } from './seat-timelines.ts';
import { type Supply, suppliesOf } from './supplies.ts';

/** The first moment at which a change of licenses leaves a feature with fewer seats, tokens or units. */
export interface TimelineLoss extends Pick<SeatTimeline, 'feature' | 'metered'> {
  /**
   * The version that loses seats. `before` and `after` count all seats that can serve a checkout of it: those of this
   * version and of newer ones, including suites and tokens.
   */
  readonly version: string;
  /** The time of the loss, in UTC milliseconds. */
  readonly atMs: number;
  /** The count at `atMs` without the change. */
  readonly before: number | 'uncounted';
  /** The count at `atMs` with the change. It is always below `before`. */
  readonly after: number;
  /** The feature is a token pool. */
  readonly isOfTokens?: true;
  /** Only overdraft is lost, and both counts include the overdraft. */
  readonly withOverdraft?: true;
}

/**
 * For each feature, the first moment at which `after` has fewer seats than `before`; the earliest loss comes first.
 * Both must begin at the same moment. It is no loss if a newer version, a suite or tokens serve as many checkouts.
 * Units can be replaced only by units of the same period.
 */
export function timelineLosses(before: readonly SeatTimeline[], after: readonly SeatTimeline[]): TimelineLoss[] {
  return allSteps(timelineLossesInSteps(before, after));
}

/** Like {@link timelineLosses}, for a server, which must not block. */
export function* timelineLossesInSteps(
  before: readonly SeatTimeline[],
  after: readonly SeatTimeline[],
): Generator<void, TimelineLoss[]> {
  const features = new Map<string, Compared[]>();
  for (const side of [comparedOf(before, 'before'), comparedOf(after, 'after')])
    for (const supply of side) {
      const key = `${supply.feature} ${supply.timeline.metered}`;
      const supplies = features.get(key);
      if (supplies === undefined) features.set(key, [supply]);
      else supplies.push(supply);
      yield;
    }
  const losses: TimelineLoss[] = [];
  for (const supplies of features.values()) {
    const loss = lossOf(supplies.sort((a, b) => compareParsed(b, a)));
    if (loss !== undefined) losses.push(loss);
    yield;
  }
  return losses.sort((a, b) => a.atMs - b.atMs);
}

/** The earliest loss of one feature, of seats or of overdraft. */
function lossOf(supplies: readonly Compared[]): TimelineLoss | undefined {
  const loss = firstLoss(supplies, stepCount);
  if (!supplies.some(({ timeline }) => timeline.steps.some(({ overdraft }) => overdraft))) return loss;
  const ofOverdraft = firstLoss(supplies, (step) => stepCount(step) + (step.overdraft ?? 0));
  if (ofOverdraft === undefined || (loss !== undefined && loss.atMs <= ofOverdraft.atMs)) return loss;
  return { ...ofOverdraft, withOverdraft: true };
}

/** A supply of one of the two sets. */
interface Compared extends Supply {
  readonly side: 'before' | 'after';
}

function* comparedOf(timelines: readonly SeatTimeline[], side: Compared['side']): Generator<Compared> {
  for (const timeline of timelines) for (const supply of suppliesOf(timeline)) yield { ...supply, side };
}

/**
 * Finds the earliest loss of one feature. `supplies` must have the newest version first, since each supply also serves
 * all older versions.
 */
function firstLoss(supplies: readonly Compared[], countOf: (step: SeatStep) => number): TimelineLoss | undefined {
  const moments = [...new Set(supplies.flatMap(({ timeline }) => timeline.steps.map(({ fromMs }) => fromMs)))];
  moments.sort((a, b) => a - b);
  const indexOf = new Map(moments.map((atMs, at) => [atMs, at]));
  const seats = { before: moments.map(() => 0), after: moments.map(() => 0) };
  // A pool that lists several versions of the feature counts once, at the price of the oldest that suffices.
  const prices = { before: new Map<SeatTimeline, number>(), after: new Map<SeatTimeline, number>() };
  let loss: TimelineLoss | undefined;
  for (const [at, supply] of supplies.entries()) {
    const { side, feature, version, price, timeline } = supply;
    const priceBefore = prices[side].get(timeline);
    prices[side].set(timeline, price);
    const sums = seats[side];
    for (const [i, step] of price === priceBefore ? [] : timeline.steps.entries()) {
      const count = countOf(step);
      const more = Math.floor(count / price) - (priceBefore === undefined ? 0 : Math.floor(count / priceBefore));
      const end = indexOf.get(timeline.steps[i + 1]?.fromMs ?? Number.NaN) ?? moments.length;
      if (more !== 0) for (let moment = indexOf.get(step.fromMs)!; moment < end; moment++) sums[moment]! += more;
    }
    const next = supplies[at + 1];
    if (next !== undefined && compareParsed(next, supply) === 0) continue;
    const first = seats.before.findIndex((count, moment) => seats.after[moment]! < count);
    if (first === -1 || (loss !== undefined && loss.atMs <= moments[first]!)) continue;
    const before = seats.before[first]!;
    loss = {
      feature,
      version,
      atMs: moments[first]!,
      before: Number.isFinite(before) ? before : 'uncounted',
      after: seats.after[first]!,
      ...(timeline.metered && { metered: timeline.metered }),
      ...(timeline.tokens && timeline.feature === feature && { isOfTokens: true }),
    };
  }
  return loss;
}
