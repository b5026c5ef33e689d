import { compareParsed } from '../../license/feature-versions.ts';
import { periodEndMs } from '../../license/period.ts';
import { movedSeatsVersion, timeStepsVersion } from '../contract/ledger-versions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import type { Pool } from '../state/records.ts';
import type { Meter } from '../state/standalone-records.ts';

/**
 * The identity of a meter. Its `featureName` ends with `/returns` if it counts early returns, and with `/changes` if it
 * counts changes of named seats. No feature name has a slash.
 */
export type MeterId = Pick<Meter, 'featureName' | 'version' | 'per' | 'startMs'>;

/** Creates a meter from its stored fields, for a new period or from a snapshot. */
export function newMeter(fields: FieldsOf<'meter'>): Meter {
  const { per, startMs } = fields;
  const endMs = per === 'once' ? Number.POSITIVE_INFINITY : periodEndMs(per, startMs);
  return { kind: kinds.meter, ...fields, isDirty: true, isLive: true, endMs, heapIndex: -1 };
}

/** Adds a meter of a snapshot to the indexes. */
export function linkMeter(state: LedgerState, meter: Meter): void {
  const isPast = state.version >= timeStepsVersion && meter.endMs <= state.timeMs;
  index(state, meter, isPast ? state.pastMeters : state.meterEnds);
}

/** Deletes a meter that is in neither heap. */
export function deleteMeter(state: LedgerState, meter: Meter): void {
  state.delete(meter);
  const others = metersLike(state, meter).filter((other) => other !== meter);
  if (others.length === 0) state.metersByKey.delete(meterKey(meter));
  else state.metersByKey.set(meterKey(meter), others);
}

/** The pool's own meter, and those of the versions that it has replaced, summed. */
export function readMeters(state: LedgerState, pool: Pool, id: MeterId): number {
  const counts = (meter: Meter): boolean =>
    meter.version.key === pool.version.key || poolReading(state, pool.featureName, meter) === pool;
  return metersLike(state, id).reduce((sum, meter) => (counts(meter) ? sum + meter.used : sum), 0);
}

/**
 * The licensed pool against which a meter counts: that of the lowest version that is not lower. Meters never move, so a
 * version that returns to the license finds its count.
 */
export function poolReading(state: LedgerState, featureName: string, { version }: Meter): Pool | undefined {
  if (state.version < movedSeatsVersion) return undefined;
  return state.features.get(featureName)?.pools.find((one) => compareParsed(one.version, version) >= 0);
}

/** Adds to a meter, and creates the meter on its first use. */
export function addToMeter(state: LedgerState, id: MeterId, count: number): Meter {
  const { featureName, version, per, startMs } = id;
  let meter = metersLike(state, id).find((one) => one.version.key === version.key);
  if (meter === undefined) {
    meter = newMeter({ serial: state.nextSerial(), featureName, version, per, startMs, used: 0, moved: 0 });
    state.add(meter);
    index(state, meter, state.meterEnds);
  }
  state.touch(meter);
  meter.used += count;
  return meter;
}

function index(state: LedgerState, meter: Meter, heap: LedgerState['meterEnds']): void {
  state.metersByKey.set(meterKey(meter), [...metersLike(state, meter), meter]);
  if (Number.isFinite(meter.endMs)) heap.add(meter);
}

/** The meters that have the same feature and period as `id`, for all versions. */
function metersLike(state: LedgerState, id: MeterId): readonly Meter[] {
  return state.metersByKey.get(meterKey(id)) ?? [];
}

/** The key of `metersByKey`. A space is a safe separator, because feature names have none. */
function meterKey({ featureName, per, startMs }: MeterId): string {
  return `${featureName} ${per} ${startMs}`;
}
