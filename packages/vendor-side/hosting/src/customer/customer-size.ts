import type { PoolView } from '@lic/core';
import { hostedClientsMax } from '@lic/vendor/internal/hosting';

/**
 * The size by which a customer's limits grow: the seats of all its pools, with their overdraft. An uncounted feature
 * counts as the most that hosting serves, and metered units don't count.
 */
export function seatsSold(pools: readonly Pick<PoolView, 'count' | 'overdraft' | 'metered'>[]): number {
  let seats = 0;
  for (const { count, overdraft = 0, metered } of pools)
    if (metered === undefined) seats += count === 'uncounted' ? hostedClientsMax : count + overdraft;
  return Math.min(seats, hostedClientsMax);
}
