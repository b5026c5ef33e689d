import { compareParsed, type Version } from '../../license/feature-versions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool } from '../state/records.ts';

/**
 * The pool against which seats of `pool` count, given the version `taken` that they were taken from. It is the pool of
 * that version while it is licensed, and otherwise the lowest higher version, preferably one in effect. Undefined if no
 * licensed version serves the seats.
 */
export function servingPool(state: LedgerState, pool: Pool, taken: Version = pool.version): Pool | undefined {
  if (!pool.isRemoved && taken.key === pool.version.key) return pool;
  const serving = (state.features.get(pool.featureName)?.pools ?? []).filter(
    ({ version, units }) => units === undefined && compareParsed(version, taken) >= 0,
  );
  return serving.find(({ isUsable }) => isUsable) ?? serving[0];
}
