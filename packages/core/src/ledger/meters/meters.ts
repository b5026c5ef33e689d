import { compareParsed } from '../../license/feature-versions.ts';
import { periodEndMs, periodStartMs } from '../../license/period.ts';
import { movedSeatsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { PoolView } from '../contract/views.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import type { Pool } from '../state/records.ts';
import type { Consumption, Meter } from '../state/standalone-records.ts';

/** Creates a meter from its stored fields, for a new period or from a snapshot. */
export function newMeter(fields: FieldsOf<'meter'>): Meter {
  const { per, startMs } = fields;
  const endMs = per === 'once' ? Number.POSITIVE_INFINITY : periodEndMs(per, startMs);
  return { kind: kinds.meter, ...fields, isDirty: true, isLive: true, endMs, heapIndex: -1 };
}

/** Adds a meter to the indexes. */
export function linkMeter(state: LedgerState, meter: Meter): void {
  state.metersByKey.set(meterKey(meter), [...metersLike(state, meter), meter]);
  if (Number.isFinite(meter.endMs)) state.meterEnds.add(meter);
}

export function newConsumption(fields: FieldsOf<'consumption'>): Consumption {
  return { kind: kinds.consumption, ...fields, isDirty: true, isLive: true };
}

/** The identity of a meter. */
export type MeterId = Omit<FieldsOf<'meter'>, 'serial' | 'used'>;

/** The units of a metered pool that were used in the current period, which follows from license time alone. */
export function unitsUsed(state: LedgerState, pool: Pool): number {
  return readMeters(state, pool, meterIdOf(state, pool));
}

/**
 * The sum of the pool's own meter and the meters of the versions that the pool has replaced, which are those above the
 * next lower licensed version. Meters never move, so a version that returns to the license finds its count.
 */
export function readMeters(state: LedgerState, pool: Pool, id: MeterId): number {
  const pools = state.version < movedSeatsVersion ? [] : (state.features.get(pool.featureName)?.pools ?? []);
  const counts = ({ version }: Meter): boolean =>
    version.key === pool.version.key || pools.find((one) => compareParsed(one.version, version) >= 0) === pool;
  return metersLike(state, id).reduce((sum, meter) => (counts(meter) ? sum + meter.used : sum), 0);
}

/** Counts units of a metered pool. */
export function useUnits(state: LedgerState, pool: Pool, count: number): Meter {
  return addToMeter(state, meterIdOf(state, pool), count);
}

/** Adds to a meter, and creates the meter on its first use. */
export function addToMeter(state: LedgerState, id: MeterId, count: number): Meter {
  let meter = metersLike(state, id).find(({ version }) => version.key === id.version.key);
  if (meter === undefined) {
    meter = newMeter({ ...id, serial: state.nextSerial(), used: 0 });
    state.add(meter);
    linkMeter(state, meter);
  }
  state.touch(meter);
  meter.used += count;
  return meter;
}

/** Units that are left within the count; never below zero, also after a license shrank. */
export function unitsLeft(state: LedgerState, pool: Pool): number {
  return Math.max(0, (pool.units?.count ?? 0) - unitsUsed(state, pool));
}

/** License time at which the pool's counter resets, UTC ms; undefined: never. */
export function resetsAtMs({ timeMs }: Pick<LedgerState, 'timeMs'>, { units }: Pool): number | undefined {
  return units === undefined || units.per === 'once' ? undefined : periodEndMs(units.per, timeMs);
}

/** Deletes meters whose period is over, and consumptions that are too old for their request to be repeated. */
export function dropExpiredMeters(state: LedgerState): void {
  for (let i = 0; i < ledgerLimits.endsPerCommandMax; i++) {
    const meter = state.meterEnds.first();
    if (meter === undefined || meter.endMs > state.timeMs) break;
    state.delete(meter);
    state.meterEnds.delete(meter);
    // The meters of other versions have the same period, so they are not read any more.
    state.metersByKey.delete(meterKey(meter));
  }
  for (let i = 0; i < ledgerLimits.endsPerCommandMax; i++) {
    const oldest = state.consumptions.first();
    if (oldest === undefined || rememberedUntilMs(oldest) > state.timeMs) return;
    forgetConsumption(state, oldest);
  }
}

export function rememberedUntilMs({ sinceMs }: Consumption): number {
  return sinceMs + ledgerLimits.consumptionRememberedMs;
}

export function forgetConsumption(state: LedgerState, consumption: Consumption): void {
  state.delete(consumption);
  state.consumptionsById.delete(consumption.id);
}

/** The unit counts that a metered pool shows instead of seats. */
export function viewUnits(state: LedgerState, pool: Pool, timeMs: number): Partial<PoolView> {
  const { units } = pool;
  if (units === undefined) return {};
  const used = unitsUsed(state, pool);
  const resets = resetsAtMs({ timeMs }, pool);
  return {
    count: units.count,
    inUse: used,
    free: unitsLeft(state, pool),
    metered: units.per,
    ...(resets === undefined ? {} : { resetsAtMs: resets }),
    ...(units.overdraft > 0 ? { overdraft: units.overdraft } : {}),
    ...(units.overdraft > 0 && used > units.count ? { overdrawn: used - units.count } : {}),
  };
}

/**
 * The identity of a meter. Units that never reset count from the start of their license, so a later license gets a new
 * meter.
 */
function meterIdOf(state: LedgerState, pool: Pool): MeterId {
  const { featureName, version, units, parts } = pool;
  const per = units!.per;
  const startMs = per === 'once' ? Math.max(0, parts[0]!.startsAtMs) : periodStartMs(per, state.timeMs);
  return { featureName, version, per, startMs };
}

/** The meters that have the same feature and period as `id`, for all versions. */
function metersLike(state: LedgerState, id: MeterId): readonly Meter[] {
  return state.metersByKey.get(meterKey(id)) ?? [];
}

/** The key of `metersByKey`. A space is a safe separator, because feature names have none. */
function meterKey({ featureName, per, startMs }: MeterId): string {
  return `${featureName} ${per} ${startMs}`;
}
