import type { Counted, Verdict } from '../../policy/policy-index.ts';
import { type Claim, type Claimant, claimOn } from '../pools/claims.ts';
import { holderKey } from '../pools/holders.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { LimitWaiters } from '../state/limit-waiters.ts';
import type { Pool, Source } from '../state/records.ts';
import { evaluatePolicy } from './access.ts';

// `max` rules on a suite or on tokens apply to all features that take their seats. A queued checkout counts in each
// pool that could serve it, so that serving it never violates a rule.

/** The checkouts that wait for limits, which a claim must not overtake. Undefined if it may. */
type Waiters = LimitWaiters | undefined;

/** A limit that stops a claim. */
export interface Reached extends Counted {
  /** Set if it has room for the claim, but an earlier checkout waits for that room. */
  readonly isAwaited?: true;
}

/** A `max` rule that a claim would exceed, with the feature that the rule is for. */
export interface Exceeded {
  readonly counted: Reached;
  readonly name: string;
}

/**
 * The first `max` rule that the claim would exceed with seats from this source. `verdict` is the policy's verdict for
 * the requested feature. A draw from a booking may pass the checkouts that wait for a rule.
 */
export function exceededAt(
  state: LedgerState,
  verdict: Verdict | undefined,
  source: Source,
  claim: Claim & { readonly feature: string },
  isDraw = false,
): Exceeded | undefined {
  const waiters = isDraw ? undefined : state.limitWaiters;
  const own = firstExceeded(waiters, verdict, source.pool, claim);
  return own === undefined ? exceededInPool(state, waiters, source, claim) : { counted: own, name: claim.feature };
}

/** The first `max` rule on the pool's own feature that the claim would exceed, if another feature was requested. */
function exceededInPool(state: LedgerState, waiters: Waiters, source: Source, claim: Claim): Exceeded | undefined {
  if (source.covered === undefined) return undefined;
  const { pool } = source;
  const counted = firstExceeded(waiters, evaluatePolicy(state, pool.featureName, claim), pool, claimOn(source, claim));
  return counted === undefined ? undefined : { counted, name: pool.featureName };
}

/**
 * The first `max` rule that the claim would exceed in the queue, where it shares no seats and counts for each source.
 */
export function exceededWaiting(
  state: LedgerState,
  verdict: Verdict | undefined,
  sources: readonly Source[],
  claim: Claim & { readonly feature: string },
): Exceeded | undefined {
  const own = firstBeyond(state.limitWaiters, verdict, claim.count);
  if (own !== undefined) return { counted: own, name: claim.feature };
  for (const source of sources) {
    if (source.covered === undefined) continue;
    const name = source.pool.featureName;
    const counted = firstBeyond(state.limitWaiters, evaluatePolicy(state, name, claim), claimOn(source, claim).count);
    if (counted !== undefined) return { counted, name };
  }
  return undefined;
}

/** The most seats of the feature that the `max` rules allow from any of the pools. */
export function seatsAllowedInPools(state: LedgerState, sources: readonly Source[], claimant: Claimant): number {
  if (state.policy === undefined) return Number.POSITIVE_INFINITY;
  return sources.reduce((most, { covered, pool }) => {
    const seats =
      covered === undefined
        ? Number.POSITIVE_INFINITY
        : Math.floor(seatsAllowed(evaluatePolicy(state, pool.featureName, claimant)) / covered.price);
    return Math.max(most, seats);
  }, 0);
}

/** How many more seats the `max` rules allow a client, besides its held and queued seats. */
export function seatsAllowed(verdict: Verdict | undefined): number {
  if (verdict === undefined) return Number.POSITIVE_INFINITY;
  return verdict.max.reduce(
    (least, { counted: { tally, count }, subject }) => Math.min(least, count - tally.of(subject)),
    Number.POSITIVE_INFINITY,
  );
}

/** The first `max` rule that the claim would exceed in this pool. Seats that it already shares count once. */
function firstExceeded(waiters: Waiters, verdict: Verdict | undefined, pool: Pool, claim: Claim): Reached | undefined {
  if (verdict === undefined || verdict.max.length === 0) return undefined;
  const key = holderKey(pool, claim);
  const share = key === undefined ? undefined : pool.holders.get(key)?.open.first()?.serial;
  return firstBeyond(waiters, verdict, claim.count, share);
}

/**
 * The first `max` rule that `seats` more would exceed, or whose remaining seats an earlier checkout waits for. `share`:
 * the serial of a share whose seats may be counted already.
 */
export function firstBeyond(
  waiters: Waiters,
  verdict: Verdict | undefined,
  seats: number,
  share?: number,
): Reached | undefined {
  for (const limit of verdict?.max ?? []) {
    const { tally, count } = limit.counted;
    const more = tally.more(limit.subject, seats, share);
    if (more === 0) continue;
    if (tally.of(limit.subject) + more > count) return limit;
    if (waiters?.firstAt(limit) !== undefined) return { ...limit, isAwaited: true };
  }
  return undefined;
}
