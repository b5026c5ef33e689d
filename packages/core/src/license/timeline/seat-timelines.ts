import { allSteps } from '../../steps/all-steps.ts';
import { isCancellationMark } from '../cancellation-mark.ts';
import { parseVersion } from '../feature-versions.ts';
import type { License, LicenseFeature } from '../license.ts';
import { licensesInForce } from '../license-set.ts';
import { type SuppliedFeature, unpackFeatures } from '../packages.ts';
import { featureEndMs, featureGraceEndMs, featureStartMs } from '../validity.ts';

/** What is licensed from one moment until the next step. The last step of a timeline lasts forever. */
export interface SeatStep {
  /** The start of the step, in UTC milliseconds. */
  readonly fromMs: number;
  /** The seats, tokens or units that servers grant, including those in their grace period. */
  readonly count: number | 'uncounted';
  /** The count without the seats that are in their grace period. Absent if it equals `count`. */
  readonly withoutGrace?: number | undefined;
  /** The number of seats, tokens or units that may be taken above the count. Absent if 0. */
  readonly overdraft?: number | undefined;
}

/** The licensed count of one feature and version over time. It is plain JSON. */
export interface SeatTimeline extends Pick<LicenseFeature, 'metered' | 'suite' | 'tokens'> {
  /** The name of the feature, suite or token pool. */
  readonly feature: string;
  /** The licensed version. */
  readonly version: string;
  /**
   * The steps in chronological order. There is at least one, the first begins where the timeline does, and adjacent
   * steps differ.
   */
  readonly steps: readonly SeatStep[];
}

/**
 * The timeline of each feature and version of a license set, from `fromMs` on, in the order of the licenses. Superseded
 * licenses don't count, and packages are replaced by their features. A suite or token pool has one timeline, which
 * lists the features that it serves. `days` is ignored, so apply `withFirstUse` to a license without servers first.
 * O(n log n) in the number of entries.
 */
export function seatTimelines(
  licenses: readonly Pick<License, 'id' | 'supersedes' | 'features'>[],
  fromMs: number,
): SeatTimeline[] {
  return allSteps(readSeatTimelines(licenses, fromMs));
}

const entriesPerStep = 256;

/** The same as {@link seatTimelines}, in steps between which other work can run. */
export function* readSeatTimelines(
  licenses: readonly Pick<License, 'id' | 'supersedes' | 'features'>[],
  fromMs: number,
): Generator<void, SeatTimeline[]> {
  const pools = new Map<string, [SuppliedFeature, ...SuppliedFeature[]]>();
  let seen = 0;
  for (const entry of licensesInForce(licenses).flatMap(({ features }) => unpackFeatures(features))) {
    if (++seen % entriesPerStep === 0) yield;
    if (isCancellationMark(entry.name, entry.version)) continue;
    const key = poolKey(entry.name, entry.version);
    const entries = pools.get(key);
    if (entries === undefined) pools.set(key, [entry]);
    else entries.push(entry);
  }
  const timelines: SeatTimeline[] = [];
  for (const entries of pools.values()) {
    if (++seen % entriesPerStep === 0) yield;
    // Entries that add up differ only in counts and dates.
    const [{ name, version, metered, suite, tokens }] = entries;
    timelines.push({
      feature: name,
      version,
      ...(metered && { metered }),
      ...(suite && { suite }),
      ...(tokens && { tokens }),
      steps: stepsOf(entries, fromMs),
    });
  }
  return timelines;
}

/** One key for all spellings of a feature's version, such as `12` and `12.0`. */
export function poolKey(feature: string, version: string): string {
  return `${feature} ${parseVersion(version).join('.')}`;
}

/** The step that is active at a time. Before the timeline begins, this is its first step. */
export function stepAt({ steps }: Pick<SeatTimeline, 'steps'>, atMs: number): SeatStep {
  return steps.findLast(({ fromMs }) => fromMs <= atMs) ?? steps[0]!;
}

/** The rest of a timeline from a later moment on. */
export function timelineFrom(timeline: SeatTimeline, fromMs: number): SeatTimeline {
  const later = timeline.steps.filter((step) => step.fromMs > fromMs);
  return { ...timeline, steps: [{ ...stepAt(timeline, fromMs), fromMs }, ...later] };
}

/** A step's count as a number: `Infinity` if uncounted. */
export function stepCount({ count }: Pick<SeatStep, 'count'>): number {
  return count === 'uncounted' ? Number.POSITIVE_INFINITY : count;
}

/** A step's count without the seats that are in their grace period. */
export function paidCount(step: SeatStep): number {
  return step.withoutGrace ?? stepCount(step);
}

/**
 * Stands for "uncounted" in running sums, from which Infinity could not be subtracted again. It is above the sum of all
 * counts that a license set has room for, and small enough for such sums to stay exact.
 */
const uncounted = 2 ** 37;

/** What an entry adds to the sums at a moment; negative if it takes away. */
interface Change {
  readonly atMs: number;
  readonly count: number;
  readonly paid: number;
  readonly overdraft: number;
}

function changesOf(entry: SuppliedFeature): readonly Change[] {
  const count = entry.count === 'uncounted' ? uncounted : entry.count;
  const { overdraft = 0 } = entry;
  const start = { atMs: featureStartMs(entry), count, paid: count, overdraft };
  if (entry.expiresAt === undefined) return [start];
  // A trial may expire before it begins.
  const expiry = { atMs: Math.max(start.atMs, featureEndMs(entry)), count: 0, paid: -count, overdraft: 0 };
  const end = { atMs: Math.max(start.atMs, featureGraceEndMs(entry)), count: -count, paid: 0, overdraft: -overdraft };
  return [start, expiry, end];
}

function stepsOf(entries: readonly SuppliedFeature[], fromMs: number): SeatStep[] {
  const changes: Change[] = [{ atMs: fromMs, count: 0, paid: 0, overdraft: 0 }];
  for (const entry of entries) changes.push(...changesOf(entry));
  changes.sort((a, b) => a.atMs - b.atMs);
  const steps: SeatStep[] = [];
  let [count, paid, overdraft] = [0, 0, 0];
  for (const [at, change] of changes.entries()) {
    count += change.count;
    paid += change.paid;
    overdraft += change.overdraft;
    if (change.atMs < fromMs || changes[at + 1]?.atMs === change.atMs) continue;
    const step: { -readonly [Field in keyof SeatStep]: SeatStep[Field] } = {
      fromMs: change.atMs,
      count: count >= uncounted ? 'uncounted' : count,
    };
    if (paid < count && paid < uncounted) step.withoutGrace = paid;
    if (overdraft > 0 && count < uncounted) step.overdraft = overdraft;
    const last = steps.at(-1);
    if (last?.count !== step.count || last.withoutGrace !== step.withoutGrace || last.overdraft !== step.overdraft)
      steps.push(step);
  }
  return steps;
}
