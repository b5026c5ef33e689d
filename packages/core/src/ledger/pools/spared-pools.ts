import type { LedgerState } from '../state/ledger-state.ts';
import type { Pool } from '../state/records.ts';

/**
 * Whether some of the pool's seats have expired only if a provisional step of license time is right. Nothing new is
 * granted from them, but nothing ends either.
 */
export function isSpared(state: LedgerState, { parts }: Pool): boolean {
  const { timeMs, finalTimeMs } = state;
  return finalTimeMs < timeMs && parts.some(({ endsAtMs }) => finalTimeMs < endsAtMs && endsAtMs <= timeMs);
}
