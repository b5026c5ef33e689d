import type { RequesterAttributes } from '../../policy/document.ts';
import type { Verdict } from '../../policy/policy-index.ts';
import type { Claimant } from '../pools/claims.ts';
import { isClosed, isSourceClosed } from '../pools/closed-pools.ts';
import { allOrSome, fittingSources } from '../pools/sources.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { QueuedCheckout, Source } from '../state/records.ts';

/** The attributes of a client that rules match. */
export type Requester = Pick<Claimant, 'session' | 'holder' | 'display' | 'address'>;

export function attributesOf(requester: Requester): RequesterAttributes {
  const { user, host, project, product, via } = identityOf(requester);
  const { display, address } = requester;
  return { user, host, project, product, display, address, via };
}

/** The policy's verdict on a client; undefined without a policy. */
export function evaluatePolicy(state: LedgerState, feature: string, requester: Requester): Verdict | undefined {
  return state.policy?.evaluate(feature, attributesOf(requester));
}

/** Whether the current policy excludes a queued checkout. */
export function isExcluded(state: LedgerState, entry: QueuedCheckout): boolean {
  const verdict = evaluatePolicy(state, entry.feature.name, entry);
  return verdict !== undefined && (verdict.excludedBy ?? verdict.notIncludedBy) !== undefined;
}

/**
 * The sources that the policy allows the claimant. A user who is barred from a suite or from tokens can't use their
 * seats for another feature either.
 */
export function allowedSources(state: LedgerState, sources: readonly Source[], claimant: Claimant): readonly Source[] {
  if (state.policy === undefined) return sources;
  return allOrSome(sources, ({ covered, pool }) => {
    if (covered === undefined) return true;
    const verdict = evaluatePolicy(state, pool.featureName, claimant)!;
    return (verdict.excludedBy ?? verdict.notIncludedBy) === undefined;
  });
}

/** The sources that could serve a queue entry, in the order of use. */
export function sourcesFor(state: LedgerState, entry: QueuedCheckout): readonly Source[] {
  return allowedSources(state, fittingSources(entry.feature, entry), entry);
}

/** Those of {@link sourcesFor} that may serve the entry now. After a recovery, features and pools open one by one. */
export function openSourcesFor(state: LedgerState, entry: QueuedCheckout): readonly Source[] {
  if (isClosed(state, entry.feature.name)) return [];
  return allOrSome(sourcesFor(state, entry), (source) => !isSourceClosed(state, source));
}
