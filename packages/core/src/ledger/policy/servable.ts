import { claimOn } from '../pools/claims.ts';
import { isNamed, seatOf } from '../pools/named-users.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool, QueuedCheckout } from '../state/records.ts';
import { isExcluded, sourcesFor } from './access.ts';

/** Whether a queued checkout could ever be served under the current license and license time. */
export function isServable(state: LedgerState, entry: QueuedCheckout): boolean {
  return (
    sourcesFor(state, entry).some(
      (source) => claimOn(source, entry).countMin <= futureSeats(source.pool, entry, state.timeMs),
    ) && !isExcluded(state, entry)
  );
}

/** The seats that the pool could give the queued checkout, now or in a future period. */
function futureSeats(pool: Pool, entry: QueuedCheckout, timeMs: number): number {
  if (pool.units !== undefined) return 0;
  const ahead = pool.parts.filter((part) => timeMs < part.endsAtMs);
  if (isNamed(pool)) return ahead.length > 0 && seatOf(pool, identityOf(entry).user) !== undefined ? 1 : 0;
  const overdraft = ahead.reduce((sum, part) => sum + part.overdraft, 0);
  return ahead.reduce((sum, part) => sum + part.count, 0) + Math.min(overdraft, pool.overdraftMax);
}
