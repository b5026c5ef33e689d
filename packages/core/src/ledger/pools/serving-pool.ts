import { compareParsed, type Version } from '../../license/feature-versions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool } from '../state/records.ts';

/**
 * The pool that seats count against, if they are in `pool` and were taken from its version `taken`: that version while
 * it is licensed, and otherwise the lowest that serves it, if possible one in force. Undefined if none serves it.
 */
export function servingPool(state: LedgerState, pool: Pool, taken: Version = pool.version): Pool | undefined {
  if (!pool.isRemoved && taken.key === pool.version.key) return pool;
  const serving = (state.features.get(pool.featureName)?.pools ?? []).filter(
    ({ version, units }) => units === undefined && compareParsed(version, taken) >= 0,
  );
  return serving.find(({ isUsable }) => isUsable) ?? serving[0];
}
