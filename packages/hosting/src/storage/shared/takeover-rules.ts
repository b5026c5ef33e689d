import { sharedLimits } from './shared-limits.ts';
import type { CustomerMark, CustomerRow } from './shared-store.ts';

/** Whether a process may take a customer now. */
export type TakeoverPlan =
  | { readonly kind: 'tooSoon' }
  | { readonly kind: 'take'; readonly expectedTerm: number; readonly contests: number };

/**
 * Limits the rate of takeovers between processes that are alive. Any takeover is safe, whatever the row says, because
 * the token fences the former owner. But each one disconnects the customer's clients, and restarts their holds.
 */
export function planTakeover(row: CustomerRow | undefined, processId: string): TakeoverPlan {
  if (row === undefined) return { kind: 'take', expectedTerm: 0, contests: 0 };
  const isContested = row.owner !== null && row.owner !== processId && row.silentMs < sharedLimits.aliveMs;
  if (!isContested) return { kind: 'take', expectedTerm: row.term, contests: 0 };
  if (row.takenAgoMs < sharedLimits.takeoverGapMs) return { kind: 'tooSoon' };
  const earlierContests = row.takenAgoMs < sharedLimits.spreadWithinMs ? row.contests : 0;
  return { kind: 'take', expectedTerm: row.term, contests: earlierContests + 1 };
}

/** `over`: the customer was released or taken by another process. `lostCommits`: the store lacks what it had confirmed. */
export type TenureVerdict = 'inForce' | 'over' | 'lostCommits';

/** Compares what a process has committed with the row that a later write has found. */
export function judgeTenure(own: CustomerMark, found: CustomerMark | undefined): TenureVerdict {
  if (found === undefined || found.term < own.term) return 'lostCommits';
  if (found.term > own.term || found.token === null) return 'over';
  // Another token in the same term means that the takeover was lost, and that another process has repeated it.
  if (found.token !== own.token) return 'lostCommits';
  return found.lastIndex < own.lastIndex ? 'lostCommits' : 'inForce';
}
