import { describeTimeline, type SeatStep, type SeatTimeline, type TimelineTextOptions } from '@lic/core';
import type { StatusReport } from '../values.ts';

type Pool = StatusReport['pools'][number];

/** A timeline as reports have it: each count with its end. Unlike a start, that does not change as time passes. */
export type ReportedTimeline = NonNullable<Pool['timeline']>;

/** Converts a timeline to the form that reports have. */
export function reportedTimeline({ steps }: Pick<SeatTimeline, 'steps'>): ReportedTimeline {
  return steps.map(({ fromMs: _fromMs, ...counts }, at) => {
    const next = steps[at + 1];
    return next === undefined ? counts : { ...counts, until: new Date(next.fromMs).toISOString() };
  });
}

/**
 * The steps of a pool from `timeMs` (license time) on. Without `timeline`, as for a single period, they follow from the
 * pool's dates.
 */
export function stepsOfPool(pool: Pool, timeMs: number): SeatStep[] {
  const { count, overdraft, startsAt, expiresAt, graceUntil } = pool;
  const periods: ReportedTimeline = pool.timeline ?? [
    ...(startsAt === undefined ? [] : [{ count: 0, until: startsAt }]),
    { count, overdraft, until: expiresAt },
    ...(graceUntil === undefined ? [] : [{ count, overdraft, withoutGrace: 0, until: graceUntil }]),
    ...(expiresAt === undefined ? [] : [{ count: 0 }]),
  ];
  let fromMs = timeMs;
  return periods.flatMap(({ until, ...counts }) => {
    const step = { fromMs, ...counts };
    fromMs = until === undefined ? Infinity : Math.max(timeMs, Date.parse(until));
    return fromMs > step.fromMs ? [step] : [];
  });
}

/** A pool's timeline for people: "30 seats until 2027-01-10, then 20 until 2028-01-10". */
export function describePool(pool: Pool, timeMs: number, options?: TimelineTextOptions): string {
  return describeTimeline({ ...pool, steps: stepsOfPool(pool, timeMs) }, options);
}
