import { useMemo } from 'preact/hooks';
import { coveredBy } from '../api/pools.ts';
import { compareNames } from '../text/order.ts';
import { allPools } from './all-pools.ts';
import { connection } from './connection.ts';

/** The sorted names of all licensed features, including those that only a suite or tokens serve. */
export function useFeatureNames(): readonly string[] {
  const pools = allPools.value;
  const licenseHash = connection.status.value?.licenseHash;
  // The pools change with every checkout, and their names only with the license.
  return useMemo(
    () => [...new Set(pools.flatMap((pool) => [pool.feature, ...coveredBy(pool)]))].sort(compareNames),
    [licenseHash, pools.length],
  );
}
