import { viewRule } from '../../policy/document.ts';
import type { Counted, Verdict } from '../../policy/policy-index.ts';
import type { CheckoutCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import { allowedSources, attributesOf, evaluatePolicy, type Requester } from '../policy/access.ts';
import type { Reached } from '../policy/max-rules.ts';
import type { Claimant } from '../pools/claims.ts';
import { activeSources } from '../pools/sources.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Source } from '../state/records.ts';
import { deny, policyRule, type SeatRequest } from './deny.ts';
import { denyCount } from './license-denials.ts';

/**
 * The denial by an `exclude` or `include` rule, if any. `name` is the feature that the rules are for, if that is not
 * the requested feature.
 */
export function denyAccess(
  verdict: Verdict | undefined,
  request: SeatRequest,
  name = request.feature,
): Denial | undefined {
  if (verdict?.excludedBy !== undefined) {
    const rule = viewRule(verdict.excludedBy);
    return deny('EXCLUDED', request, `Line ${rule.line} of the policy (${rule.text}) excludes this checkout.`, {
      rule: policyRule(rule),
    });
  }
  if (verdict?.notIncludedBy === undefined) return undefined;
  const rule = viewRule(verdict.notIncludedBy);
  const what = `"${name}" has a list of who is let in, from line ${rule.line} of the policy on, and this checkout is not on it.`;
  return deny('NOT_INCLUDED', request, what, { rule: policyRule(rule) });
}

/**
 * Denies a request if the policy bars the client from a suite or token pool, and no other source could serve the count.
 * This can happen even if the policy allows the feature itself.
 */
export function denyExcludedSources(
  state: LedgerState,
  request: Pick<CheckoutCommand, 'feature' | 'count' | 'countMin'>,
  sources: readonly Source[],
  claimant: Claimant,
): Denial | undefined {
  const admitted = allowedSources(state, sources, claimant);
  if (admitted.length === sources.length) return undefined;
  for (const { pool } of admitted.some(({ pool }) => pool.isUsable) ? [] : sources) {
    const barred = pool.isUsable
      ? denyAccess(evaluatePolicy(state, pool.featureName, claimant), request, pool.featureName)
      : undefined;
    if (barred !== undefined) return barred;
  }
  return denyCount(request, activeSources(admitted));
}

/** Denies a request that exceeds a `max` rule, or would overtake a checkout that waits for it. */
export function denyMax(limit: Reached, request: SeatRequest, name = request.feature): Denial {
  const awaited = limit.isAwaited === true ? ' An earlier checkout is waiting for the rest.' : '';
  const rule = policyRule(viewRule(limit.counted.rule));
  return deny('MAX_REACHED', request, `${limitText(limit, name)}${awaited}`, { rule });
}

/** The stored sentence that says what a limit on the feature `name` allows and counts. */
export function limitText({ counted: { rule, count, tally }, subject }: Counted, name: string): string {
  const whom = `${rule.by} ${subject === '' ? rule.name : subject}`;
  const has = tally.of(subject);
  return `Line ${rule.line} of the policy lets ${whom} have ${count} seats of "${name}", and ${has} are held or waited for.`;
}

/**
 * The denial by `excludeBorrow` or `includeBorrow` of `feature`, which is the requested feature, or the suite or token
 * pool that would serve it.
 */
export function denyBorrower(
  state: LedgerState,
  request: Parameters<typeof deny>[1],
  feature: string,
  requester: Requester,
): Denial | undefined {
  const barring = state.policy?.borrowBarredBy(feature, attributesOf(requester));
  if (barring === undefined) return undefined;
  const rule = viewRule(barring);
  const why =
    barring.kind === 'excludeBorrow'
      ? `Line ${rule.line} of the policy (${rule.text}) excludes this borrow.`
      : `The "includeBorrow" list of "${feature}", from line ${rule.line} of the policy on, does not name this borrower.`;
  return deny('BORROW_NOT_ALLOWED', request, why, { rule: policyRule(rule) });
}
