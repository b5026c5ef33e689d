import { lostEntriesVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerState } from '../state/ledger-state.ts';

/**
 * A session's latest epoch or sequence number. After a recovery, its client may know a later one than the ledger, from
 * entries that were lost (guarantee M5 Recovery). A client that overstates it harms only its own session.
 */
export function latestNumber(state: LedgerState, known: number, claimed: number): number {
  const mayBeLost = state.recoveredAtMs > 0 && state.version >= lostEntriesVersion;
  return mayBeLost && claimed <= ledgerLimits.lostNumberMax ? Math.max(known, claimed) : known;
}
