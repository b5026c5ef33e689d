import type { StatusEvent } from '@lic/http-api/internal';
import { compareNames } from '../text/order.ts';

export type Pool = StatusEvent['pools'][number];

export const poolKey = ({ feature, version }: Pick<Pool, 'feature' | 'version'>): string => `${feature} ${version}`;

/** Replaces the pools that have changed. If none has changed it returns the same list, so nothing is sorted again. */
export function withChangedPools(pools: Pool[], changed: readonly Pool[]): Pool[] {
  if (changed.length === 0) return pools;
  const byKey = new Map(changed.map((pool) => [poolKey(pool), pool]));
  // Making a key for each of 10 000 pools would take longer than all the rest.
  const features = new Set(changed.map(({ feature }) => feature));
  return pools.map((pool) => (features.has(pool.feature) && byKey.get(poolKey(pool))) || pool);
}

/** Adds the pools that a report has no room for. Its room varies, so it may have begun to list some of them. */
export function withUnlistedPools(listed: readonly Pool[], unlisted: readonly Pool[]): Pool[] {
  const keys = new Set(listed.map(poolKey));
  return [...listed, ...unlisted.filter((pool) => !keys.has(poolKey(pool)))];
}

/**
 * The pools whose names have all the words, in any case. A suite and a pool of tokens are found by their features too.
 */
export function findPools(pools: readonly Pool[], search: string): readonly Pool[] {
  const words = search.toLowerCase().split(/\s+/);
  return pools.filter((pool) => {
    const text = [poolKey(pool), ...coveredBy(pool)].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

/** The other features that take seats of this pool. */
export function coveredBy({ suite = [], tokens = [] }: Pool): readonly string[] {
  return [...suite, ...tokens].map(({ name }) => name);
}

/** The fraction of the licensed seats that is in use or waited for: above 1 with a queue. */
export function demandOf({ count, inUse, queued }: Pool): number {
  return count === 'uncounted' || count === 0 ? 0 : (inUse + queued) / count;
}

/** The next change of a pool's seats. ISO times sort as strings, and a letter sorts after all of them. */
const endOf = ({ timeline, expiresAt = 'never' }: Pool) => timeline?.[0]?.until ?? expiresAt;

export const poolOrders = {
  name: (a, b) => compareNames(a.feature, b.feature),
  demand: (a, b) => demandOf(b) - demandOf(a),
  end: (a, b) => Number(endOf(a) > endOf(b)) - Number(endOf(a) < endOf(b)),
} satisfies Record<string, (a: Pool, b: Pool) => number>;
