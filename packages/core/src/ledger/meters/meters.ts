import { periodEndMs, periodStartMs } from '../../license/period.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { PoolView } from '../contract/views.ts';
import { addToMeter, type MeterId, readMeters } from '../pools/meter-records.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import type { Pool } from '../state/records.ts';
import type { Consumption, Meter } from '../state/standalone-records.ts';

export function newConsumption(fields: FieldsOf<'consumption'>): Consumption {
  return { kind: kinds.consumption, ...fields, isDirty: true, isLive: true };
}

/** The units of a metered pool that were used in the current period, which follows from license time alone. */
export function unitsUsed(state: LedgerState, pool: Pool): number {
  return readMeters(state, pool, meterIdOf(state, pool));
}

/** Counts units of a metered pool. */
export function useUnits(state: LedgerState, pool: Pool, count: number): Meter {
  return addToMeter(state, meterIdOf(state, pool), count);
}

/** Units that are left within the count; never below zero, also after a license shrank. */
export function unitsLeft(state: LedgerState, pool: Pool): number {
  return Math.max(0, (pool.units?.count ?? 0) - unitsUsed(state, pool));
}

/** License time at which the pool's counter resets, UTC ms; undefined: never. */
export function resetsAtMs({ timeMs }: Pick<LedgerState, 'timeMs'>, { units }: Pool): number | undefined {
  return units === undefined || units.per === 'once' ? undefined : periodEndMs(units.per, timeMs);
}

/** Deletes consumptions that are too old for their request to be repeated. */
export function forgetOldConsumptions(state: LedgerState): void {
  for (let i = 0; i < ledgerLimits.endsPerCommandMax; i++) {
    const oldest = state.consumptions.first();
    if (oldest === undefined || !state.isDue(rememberedUntilMs(oldest), oldest.serial)) return;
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
