import type { UsageCurve } from '@lic/protocol/api';
import { queryLimits } from '@lic/protocol/internal';
import type { TimeSpan } from '../records/selection.ts';
import { visitBuckets } from '../tracking/series.ts';
import { quarterMs, type Tally } from '../tracking/tracker.ts';
import { highestCount, instant, meanOf } from './calendar.ts';
import { isListed, type Row, rowsOf } from './rows.ts';

const [minuteMs, dayMs] = [60_000, 86_400_000];
const stepMinutes = [1, 2, 5, 15, 30, 60, 120, 180, 360, 720];
/** Steps below a quarter hour are made from single records, so they are limited to a range that is quickly read. */
const fineMsMax = 2 * dayMs;

/** The most steps in all curves of an answer. A feature with very many versions gets longer steps. */
export const curveStepsMax = 40_000;

/** A time range in steps. `bucketMs` is the resolution that they need. */
export interface Steps extends TimeSpan {
  readonly stepMs: number;
  readonly bucketMs: number;
}

/** The shortest round steps that cover a range. */
export function stepsOver({ fromMs, toMs }: TimeSpan, stepsMax: number = queryLimits.stepsDefault): Steps {
  const stepsOf = (stepMs: number): Steps => {
    const bucketMs = Math.min(stepMs, quarterMs);
    const startMs = Math.floor(fromMs / bucketMs) * bucketMs;
    return { fromMs: startMs, toMs: toMs > fromMs ? toMs : startMs, stepMs, bucketMs };
  };
  const fits = (steps: Steps) =>
    steps.toMs - steps.fromMs <= stepsMax * steps.stepMs && (steps.stepMs >= quarterMs || toMs - fromMs <= fineMsMax);
  const days = Math.ceil((toMs - stepsOf(dayMs).fromMs) / dayMs / stepsMax);
  return stepMinutes.map((minutes) => stepsOf(minutes * minuteMs)).find(fits) ?? stepsOf(days * dayMs);
}

/** The curves of a feature's versions and of the pools that serve it, from a tally of the same steps. */
export function curvesOf(tally: Tally, feature: string, asked: Steps): UsageCurve {
  const isIt = ({ id }: Row) => id.feature === feature;
  const rows = rowsOf(tally).filter((row) => (isIt(row) || row.members.some(isIt)) && isListed(row));
  const factor = Math.ceil((rows.length * (asked.toMs - asked.fromMs)) / asked.stepMs / curveStepsMax);
  const steps = { ...asked, stepMs: Math.max(1, factor) * asked.stepMs };
  return {
    from: instant(steps.fromMs),
    to: instant(steps.toMs),
    stepMs: steps.stepMs,
    curves: rows.sort((a, b) => Number(isIt(b)) - Number(isIt(a))).map((row) => curveOf(row, steps)),
  };
}

export function curveOf({ id, kind, totals }: Row, steps: Steps): UsageCurve['curves'][number] {
  const { fromMs, toMs, stepMs, bucketMs } = steps;
  const length = Math.ceil((toMs - fromMs) / stepMs);
  const zeros = () => Array<number>(length).fill(0);
  const [peak, levelMs, queued, denied, units] = [zeros(), zeros(), zeros(), zeros(), zeros()];
  visitBuckets(totals.series, bucketMs, (bucket) => {
    const step = Math.max(0, Math.floor((bucket.startMs - fromMs) / stepMs));
    if (step >= length) return;
    peak[step] = Math.max(peak[step]!, bucket.peak);
    queued[step] = Math.max(queued[step]!, bucket.queued);
    levelMs[step]! += bucket.levelMs;
    denied[step]! += bucket.denied;
    units[step]! += bucket.units;
  });
  const [startOf, endOf] = [
    (step: number) => fromMs + step * stepMs,
    (step: number) => Math.min(fromMs + (step + 1) * stepMs, toMs),
  ];
  return {
    ...{ feature: id.feature, version: id.version, kind, peak },
    ...(id.pool && { pool: id.pool.feature, poolVersion: id.pool.version }),
    mean: levelMs.map((ms, step) => meanOf(ms, endOf(step) - startOf(step), peak[step]!)),
    licensed: peak.map((_, step) => highestCount(totals.counts, startOf(step), endOf(step))),
    ...{ queued, denied, units },
  };
}
