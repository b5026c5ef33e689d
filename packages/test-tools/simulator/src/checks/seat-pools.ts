import type { Ledger, PoolView } from '@lic/core';

/** The pools that have seats. Metered pools are left out: their `inUse` counts units that were used up. */
export function seatPools(ledger: Pick<Ledger, 'pools'>): readonly PoolView[] {
  return ledger.pools().filter(({ metered }) => metered === undefined);
}
