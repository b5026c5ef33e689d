import type { License } from '../../license/license.ts';
import { featureNames } from '../../license/packages.ts';
import { viewReturns } from '../borrows/early-returns.ts';
import type { PoolView } from '../contract/views.ts';
import { viewUnits } from '../meters/meters.ts';
import { viewPool } from '../pools/pool-view.ts';
import { isTaken } from '../pools/pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool } from '../state/records.ts';
import { viewReserved } from './reserved-seats.ts';

/** Views for callers that don't need the whole view of every pool, which takes long for a large license. */
export interface PoolViews {
  /** The feature's own pools among `pools`. */
  poolsOf(feature: string): readonly PoolView[];
  /** Whether any seat counts as used only while a server runs. A borrowed seat counts through an outage. */
  areSeatsHeld(): boolean;
  /** Whether products can ask for this feature under the active license. */
  isLicensed(feature: string): boolean;
}

/** @param state Returns the present state, which a restored snapshot replaces. */
export function poolViews(state: () => LedgerState): PoolViews {
  const namesByLicense = new WeakMap<License, ReadonlySet<string>>();
  return {
    poolsOf: (feature) =>
      shownPools(state())
        .filter(({ featureName }) => featureName === feature)
        .map((pool) => viewWholePool(state(), pool)),
    areSeatsHeld: () =>
      shownPools(state()).some(({ units, inUse, borrowed }) => units === undefined && inUse > borrowed),
    isLicensed(feature) {
      const { license } = state();
      if (license === null) return false;
      const names = namesByLicense.get(license) ?? featureNames(license.features);
      namesByLicense.set(license, names);
      return names.has(feature);
    },
  };
}

/** The pools in the license's order, then the removed pools that still have grants. */
export function shownPools(state: LedgerState): readonly Pool[] {
  const removed: Pool[] = [];
  for (const pool of state.pools.walk()) if (pool.isRemoved && isTaken(pool)) removed.push(pool);
  return [...state.licensed, ...removed];
}

export function viewWholePool(state: LedgerState, pool: Pool, nowMs = 0): PoolView {
  const timeMs = Math.max(state.timeMs, nowMs);
  return Object.assign(
    viewPool(state, pool, timeMs),
    viewUnits(state, pool, timeMs),
    viewReturns(state, pool, timeMs),
    viewReserved(state, pool),
  );
}
