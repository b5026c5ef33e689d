import { periodStartMs } from '../../license/period.ts';
import { timeStepsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { addToMeter, deleteMeter, poolReading, readMeters } from '../pools/meter-records.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { PoolPart } from '../state/pool-terms.ts';
import type { Pool } from '../state/records.ts';
import type { Meter } from '../state/standalone-records.ts';

/** Closes the meters whose period is over. They are kept as long as a reset of license time could return to it. */
export function closeMeters(state: LedgerState): void {
  const { meterEnds, pastMeters, timeMs } = state;
  if (state.version < timeStepsVersion) {
    dropMeters(state, meterEnds, ({ endMs }) => endMs <= timeMs);
    return;
  }
  for (let meter = meterEnds.first(); meter !== undefined && meter.endMs <= timeMs; meter = meterEnds.first()) {
    meterEnds.delete(meter);
    pastMeters.add(meter);
    if (meter.moved > 0) carryExcess(state, meter);
  }
  dropMeters(
    state,
    pastMeters,
    ({ endMs }) =>
      endMs <= state.steps.floorMs || (pastMeters.size > ledgerLimits.pastMetersMax && endMs <= state.finalTimeMs),
  );
}

/**
 * Moves the counts of a wrong time to the periods in which they really arose. License time has been set back already.
 *
 * @param realTimeOf The real time of the last count of a meter.
 */
export function moveMeters(state: LedgerState, realTimeOf: (meter: Meter) => number): void {
  const { meterEnds, pastMeters, steps } = state;
  steps.metersFromMs = Math.min(steps.metersFromMs, state.timeMs);
  for (let meter = pastMeters.first(); meter !== undefined; meter = pastMeters.first()) {
    pastMeters.delete(meter);
    meterEnds.add(meter);
  }
  const successors = new Map<number, number>();
  const moves = [...state.meters.walk()].flatMap((meter) => {
    if (meter.per === 'once') return [];
    // A period whose count is no longer known may have no room.
    const startMs = periodStartMs(meter.per, Math.max(realTimeOf(meter), steps.metersFromMs));
    return startMs < meter.startMs ? [{ meter, startMs }] : [];
  });
  // All are deleted first, because the period of one may be the real period of another.
  for (const { meter } of moves) {
    meterEnds.delete(meter);
    deleteMeter(state, meter);
  }
  for (const { meter, startMs } of moves) successors.set(meter.serial, addMoved(state, meter, startMs, meter.used));
  for (const consumption of state.consumptions.walk())
    state.change(consumption, { meter: successors.get(consumption.meter) ?? consumption.meter });
}

/**
 * A wrong clock may have opened a period early. What a reset has moved out of it, beyond the allowance of the real
 * period, counts in the next one. Periods that a step skips take none of it, or the same step could be repeated.
 */
function carryExcess(state: LedgerState, meter: Meter): void {
  const { per, endMs } = meter;
  const [featureName = '', counted] = meter.featureName.split('/');
  const pool = poolReading(state, featureName, meter);
  const excess = pool === undefined ? meter.used : readMeters(state, pool, meter) - allowance(pool, meter, counted);
  const carried = Math.min(excess, meter.moved, meter.used);
  state.touch(meter);
  meter.moved = 0;
  if (carried <= 0 || per === 'once') return;
  meter.used -= carried;
  const step = state.steps.all.find(({ fromMs, toMs }) => fromMs < endMs && endMs <= toMs);
  addMoved(state, meter, periodStartMs(per, step?.toMs ?? endMs), carried);
}

/** What the license allows in the meter's period. */
function allowance(pool: Pool, { startMs, endMs }: Meter, counted: string | undefined): number {
  if (counted === 'returns') return pool.returnLimit?.seatsMax ?? 0;
  const allowedBy = (part: PoolPart) => (counted === 'changes' ? part.changesMax : part.count + part.overdraft);
  const allowedAt = (atMs: number) =>
    pool.parts.reduce(
      (sum, part) => (part.startsAtMs <= atMs && atMs < part.endsAtMs ? sum + allowedBy(part) : sum),
      0,
    );
  const starts = pool.parts.map(({ startsAtMs }) => startsAtMs).filter((atMs) => startMs < atMs && atMs < endMs);
  return Math.max(...[startMs, ...starts].map(allowedAt));
}

/** Adds to the meter like `like` of another period, and returns its serial. */
function addMoved(state: LedgerState, like: Meter, startMs: number, count: number): number {
  const meter = addToMeter(state, { ...like, startMs }, count);
  meter.moved += count;
  return meter.serial;
}

function dropMeters(state: LedgerState, heap: LedgerState['meterEnds'], isDue: (meter: Meter) => boolean): void {
  for (let i = 0; i < ledgerLimits.endsPerCommandMax; i++) {
    const meter = heap.first();
    if (meter === undefined || !isDue(meter)) return;
    heap.delete(meter);
    deleteMeter(state, meter);
    if (heap === state.pastMeters) state.steps.metersFromMs = Math.max(state.steps.metersFromMs, meter.endMs);
  }
}
