import { sharedLimits } from './shared-limits.ts';
import type { CustomerMark, CustomerRow } from './shared-store.ts';

/** Whether a process may take a customer now. `depose`: it takes the customer from a process that is alive. */
export type TakeoverPlan =
  | { readonly kind: 'tooSoon' }
  | { readonly kind: 'take' | 'depose'; readonly expectedTerm: number; readonly contests: number };

/** The process that wants a customer. */
interface Taker {
  readonly processId: string;
  /** For how long it has been ready without a break. */
  readonly readyMs: number;
}

/**
 * Limits the rate of takeovers between processes that are alive. Any takeover is safe, whatever the row says, because
 * the token fences the former owner. But each one disconnects the customer's clients, and restarts their holds.
 */
export function planTakeover(row: CustomerRow | undefined, taker: Taker): TakeoverPlan {
  if (row === undefined) return { kind: 'take', expectedTerm: 0, contests: 0 };
  const hasLiveOwner = row.owner !== null && row.owner !== taker.processId && row.silentMs < sharedLimits.aliveMs;
  if (!hasLiveOwner) return { kind: 'take', expectedTerm: row.term, contests: 0 };
  if (row.takenAgoMs < sharedLimits.takeoverGapMs) return { kind: 'tooSoon' };
  // The balancers could not choose this process when the owner got the customer, so they have not contradicted themselves.
  const isFailback = taker.readyMs < row.takenAgoMs + sharedLimits.balancersNoticeMs;
  if (isFailback) return { kind: 'depose', expectedTerm: row.term, contests: 0 };
  const earlierContests = row.takenAgoMs < sharedLimits.spreadWithinMs ? row.contests : 0;
  return { kind: 'depose', expectedTerm: row.term, contests: earlierContests + 1 };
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
