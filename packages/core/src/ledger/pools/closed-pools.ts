// Which features and pools are still closed after forming or a recovery (guarantee M5 Recovery).
import type { LedgerState } from '../state/ledger-state.ts';
import type { OpeningWait } from '../state/opening-wait.ts';
import type { Source } from '../state/records.ts';

/** The whole wait of a feature name, ms. */
export function waitMsOf({ shorterMs, longestMs }: OpeningWait, name: string): number {
  return shorterMs.get(name) ?? longestMs;
}

/** Whether nothing at all is granted: the servers yield, or wait as they did before `frozenWaitVersion`. */
export function isAllClosed({ isYielding, isOpen, openingWait }: LedgerState): boolean {
  return isYielding || (!isOpen && openingWait === undefined);
}

/** Whether the wait of this feature name is not over. */
export function isWaitingToOpen({ isOpen, openingWait: wait }: LedgerState, name: string): boolean {
  return wait === undefined ? !isOpen : wait.waitedMs < waitMsOf(wait, name);
}

/** Whether nothing is granted under this feature name. */
export function isClosed(state: LedgerState, name: string): boolean {
  return state.isYielding || isWaitingToOpen(state, name);
}

/** Whether a source's own suite or token pool is closed. A reload can add an open feature to such a pool. */
export function isSourceClosed(state: LedgerState, { pool }: Source): boolean {
  return isClosed(state, pool.featureName);
}
