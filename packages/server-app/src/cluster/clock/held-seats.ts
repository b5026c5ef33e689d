import type { Ledger } from '@lic/core';

/** Whether any seat counts as used only while a server runs. A borrowed seat counts through an outage. */
export function areSeatsHeld(ledger: Pick<Ledger, 'pools'>): boolean {
  return ledger.pools().some(({ metered, inUse, borrowed = 0 }) => metered === undefined && inUse > borrowed);
}
