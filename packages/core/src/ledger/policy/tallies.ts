import type { Counted, PolicyIndex } from '../../policy/policy-index.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { type Grant, type QueuedCheckout, seatsAsked } from '../state/records.ts';
import { attributesOf, evaluatePolicy, type Requester, sourcesFor } from './access.ts';

/** The seats of a grant or a borrow, as rules count them. */
type Taken = Requester & Pick<Grant, 'pool' | 'count' | 'covered' | 'share'>;

/** The grants that a rule of the policy may count. */
export function* countedGrants({ policy, pools }: Pick<LedgerState, 'policy' | 'pools'>): Generator<Grant> {
  if (policy === undefined) return;
  for (const pool of pools.walk())
    if (policy.counts(pool.featureName) || pool.coveredGrants > 0)
      for (let grant = pool.firstGrant; grant !== undefined; grant = grant.next) yield grant;
}

/** Counts a grant in all rules that match its holder. `uncountGrant` reverses this. */
export function countGrant(state: LedgerState, grant: Taken): void {
  changeTallies(state.policy, grant, 'add');
  changeTallies(state.nextPolicy?.index, grant, 'add');
  if (grant.share === undefined || state.limitWaiters.size === 0) return;
  const limits = limitsOf(state, grant).flatMap((limit) => state.limitWaiters.keyOf(limit) ?? []);
  state.limitShares.noteChange(grant.pool, grant.share.key, limits);
}

export function uncountGrant(state: LedgerState, grant: Taken): void {
  changeTallies(state.policy, grant, 'remove');
  changeTallies(state.nextPolicy?.index, grant, 'remove');
  if (state.limitWaiters.size === 0) return;
  for (const limit of limitsOf(state, grant)) state.limitWaiters.noteRoom(limit);
  if (grant.share !== undefined) state.limitShares.noteChange(grant.pool, grant.share.key);
}

function limitsOf(state: LedgerState, grant: Taken): readonly Counted[] {
  const names = [grant.pool.featureName, grant.covered?.feature].filter((name) => name !== undefined);
  return names.flatMap((name) => evaluatePolicy(state, name, grant)?.max ?? []);
}

/**
 * Adds a grant to the tallies of the rules, or removes it. Rules on the pool's feature count its seats. If a suite or
 * tokens serve the request, rules on the requested feature count the requested seats.
 */
export function changeTallies(policy: PolicyIndex | undefined, grant: Taken, change: 'add' | 'remove'): void {
  if (policy === undefined) return;
  const { count, covered, share, pool } = grant;
  const verdict = policy.evaluate(pool.featureName, attributesOf(grant));
  for (const { counted, subject } of verdict.max) counted.tally[change](subject, count, share?.serial);
  const { reservations } = policy.of(pool.featureName);
  for (const { counted, subject } of verdict.reserve)
    reservations.change(counted, (tally) => tally[change](subject, count, share?.serial));
  if (covered === undefined) return;
  for (const { counted, subject } of policy.evaluate(covered.feature, attributesOf(grant)).max)
    counted.tally[change](subject, seatsAsked(grant), share?.serial);
}

/** Counts a queued checkout for the policy's rules. `uncountQueued` reverts it under the same license. */
export function countQueued(state: LedgerState, entry: QueuedCheckout): void {
  prioritize(state, entry);
  changeQueuedTallies(state, entry, 'add');
}

/** Gives a queued checkout its priority under the active policy. */
export function prioritize(state: LedgerState, entry: QueuedCheckout): void {
  const priorityOf = (feature: string) => evaluatePolicy(state, feature, entry)?.priority ?? 0;
  // The parts of a booking have one priority, so that any two bookings have the same order in all queues.
  entry.priority = entry.isBooking ? Math.min(...entry.featuresToBook.map(priorityOf)) : priorityOf(entry.feature.name);
}

export function uncountQueued(state: LedgerState, entry: QueuedCheckout): void {
  changeQueuedTallies(state, entry, 'remove');
}

function changeQueuedTallies(state: LedgerState, entry: QueuedCheckout, change: 'add' | 'remove'): void {
  if (state.policy === undefined) return;
  for (const [name, price] of queuedPrices(state, entry))
    for (const limit of evaluatePolicy(state, name, entry)!.max) {
      limit.counted.tally[change](limit.subject, entry.count * price, undefined);
      if (change === 'remove') state.limitWaiters.noteRoom(limit);
    }
}

/** The features whose `max` rules count a queued checkout, each with its seats for one requested seat. */
export function queuedPrices(state: LedgerState, entry: QueuedCheckout): ReadonlyMap<string, number> {
  const prices = new Map([[entry.feature.name, 1]]);
  // The checkout will use one version of a suite, so it counts once, at the highest price.
  for (const { pool, covered } of sourcesFor(state, entry))
    if (covered !== undefined) prices.set(pool.featureName, Math.max(prices.get(pool.featureName) ?? 0, covered.price));
  return prices;
}
