import { computed, signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { allRows } from '../api/all-pages.ts';
import { type Pool, withUnlistedPools } from '../api/pools.ts';
import { connection } from './connection.ts';
import { type Answer, useAnswer } from './use-answer.ts';

/** The event stream reports no changes of the pools that it does not list. */
const refreshMs = 5_000;

const unlisted = signal<readonly Pool[]>([]);

/** The pools of the latest report, and those that it had no room for. */
export const allPools = computed((): Pool[] => {
  const { pools = [], poolsCut = false } = connection.status.value ?? {};
  return poolsCut ? withUnlistedPools(pools, unlisted.value) : pools;
});

/** Keeps {@link allPools} complete. One component uses it, while the report has `poolsCut`. */
export function useUnlistedPools(): Answer<readonly Pool[]> {
  const { licenseHash, pools = [] } = connection.status.value ?? {};
  const query = { offset: pools.length, reservations: 0 };
  const answer = useAnswer(
    `${licenseHash} ${query.offset}`,
    (endpoint, signal) => allRows(endpoint, { path: 'pools', query }, signal),
    { isLive: false, refreshMs },
  );
  useEffect(() => {
    unlisted.value = answer.value ?? [];
  }, [answer.value]);
  return answer;
}
