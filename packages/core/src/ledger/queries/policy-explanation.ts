import { type BorrowRule, type RequesterAttributes, type RuleView, viewRule } from '../../policy/document.ts';
import type { PolicyIndex } from '../../policy/policy-index.ts';
import { narrowByPolicy } from '../checkout/decide-checkout.ts';
import type { CheckoutCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import { policyRule } from '../denials/deny.ts';
import { denyUnlicensedSeats } from '../denials/license-denials.ts';
import { denyAccess } from '../denials/policy-denials.ts';
import { reservableSeats } from '../policy/reserve-rules.ts';
import type { Need } from '../pools/claims.ts';
import { activeSources, fittingSources } from '../pools/sources.ts';
import { openedSession } from '../sessions/sessions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Source } from '../state/records.ts';
import type { PolicyDenial } from './policy-report.ts';

/** The rules of one feature that match a client. Counts are in seats of that feature, or in tokens. */
export interface MatchingRules {
  /** The `exclude` rule that matches, or else the first rule of an `include` list that does not name the client. */
  readonly barredBy?: RuleView;
  readonly limits: readonly (RuleView & { readonly has: number; readonly max: number })[];
  /** The client's reservations, each with its share of the free seats. */
  readonly reserved: readonly (RuleView & { readonly unused: number })[];
  /** Free seats that are reserved for others. */
  readonly keptForOthers: number;
  readonly idleMs?: number;
  readonly lingerMs?: number;
  readonly overdraft?: number;
  readonly borrow?: BorrowRule;
  /** The rule that forbids the client to borrow. */
  readonly borrowBarredBy?: RuleView;
}

/** A suite or token pool that could serve a feature, and its rules that match a client. */
export interface ServingPool extends MatchingRules {
  readonly feature: string;
  readonly kind: 'suite' | 'tokens';
  /** The suite seats or tokens that one seat takes, in the version that is tried first. */
  readonly price: number;
}

/** The effect of the active policy on a client's checkout of one seat, with the rules of the feature itself. */
export interface PolicyExplanation extends MatchingRules {
  /** False if an `include`, `exclude` or `max` rule denies the checkout. True does not promise a free seat. */
  readonly allowed: boolean;
  readonly code?: PolicyDenial['code'];
  /** The rule that decides, which may be that of a suite or token pool. Absent if none does. */
  readonly rule?: RuleView;
  readonly priority: number;
  readonly priorityRule?: RuleView;
  /** Absent if no suite or token pool serves the feature now, or if there is no policy. */
  readonly pools?: readonly ServingPool[];
}

/** Any version, and a release that every maintenance period covers. */
const anyNeed: Need = { version: undefined, releasedAtMs: Number.NEGATIVE_INFINITY };

/** Lists the rules that match a client. The verdict is that of the checkout's own policy stage. Changes nothing. */
export function explainPolicy(state: LedgerState, feature: string, requester: RequesterAttributes): PolicyExplanation {
  const { policy } = state;
  if (policy === undefined) return { allowed: true, limits: [], reserved: [], keptForOthers: 0, priority: 0 };
  const own = matchingRules(state, policy, feature, requester);
  const pools = servingPools(state, policy, feature, requester);
  const { priority, priorityBy } = policy.evaluate(feature, requester);
  return {
    ...verdictOf(policyDenial(state, policy, feature, requester), [own, ...pools]),
    ...own,
    priority,
    ...optional('priorityRule', priorityBy && viewRule(priorityBy)),
    ...(pools.length > 0 && { pools }),
  };
}

/** The sources that could serve some version of the feature now, in the order of use. */
export function presentSources(state: LedgerState, name: string): readonly Source[] {
  const feature = state.features.get(name);
  return feature === undefined ? [] : activeSources(fittingSources(feature, anyNeed));
}

function policyDenial(
  state: LedgerState,
  policy: PolicyIndex,
  name: string,
  requester: RequesterAttributes,
): Denial | undefined {
  const { display, address, user, via, ...who } = requester;
  const envelope = { at: state.timeMs, session: '', seq: 1, awaited: 1, attempt: 1, epoch: 0 };
  const command: CheckoutCommand = { kind: 'checkout', ...envelope, feature: name, count: 1, display, address, user };
  const feature = state.features.get(name);
  // A feature that is metered, or has no seats now, never reaches the policy stage. Only its access rules can be judged.
  if (feature === undefined || denyUnlicensedSeats(state, command, feature, anyNeed) !== undefined)
    return denyAccess(policy.evaluate(name, requester), command);
  const session = openedSession(
    state,
    { secretHash: '', user: via ?? user, ...who },
    { serial: 0, id: '', attempt: 1 },
  );
  const candidates = narrowByPolicy(state, session, command, feature, anyNeed);
  return 'code' in candidates ? candidates : undefined;
}

function verdictOf(
  denial: Denial | undefined,
  matching: readonly MatchingRules[],
): Pick<PolicyExplanation, 'allowed' | 'code' | 'rule'> {
  const code = denial?.code;
  if (code !== 'EXCLUDED' && code !== 'NOT_INCLUDED' && code !== 'MAX_REACHED') return { allowed: true };
  const rules = matching.flatMap(({ barredBy, limits }) => [...(barredBy ? [barredBy] : []), ...limits]);
  const { line, text } = rules.find((rule) => {
    const { where, text } = policyRule(rule);
    return where === denial?.rule?.where && text === denial.rule.text;
  })!;
  return { allowed: false, code, rule: { line, text } };
}

function servingPools(
  state: LedgerState,
  policy: PolicyIndex,
  name: string,
  requester: RequesterAttributes,
): readonly ServingPool[] {
  const pools = new Map<string, ServingPool>();
  for (const { pool, covered } of presentSources(state, name)) {
    const { featureName: feature, isOfTokens } = pool;
    if (covered === undefined || pools.has(feature)) continue;
    const kind = isOfTokens ? 'tokens' : 'suite';
    pools.set(feature, { feature, kind, price: covered.price, ...matchingRules(state, policy, feature, requester) });
  }
  return [...pools.values()];
}

function matchingRules(
  state: LedgerState,
  policy: PolicyIndex,
  feature: string,
  requester: RequesterAttributes,
): MatchingRules {
  const verdict = policy.evaluate(feature, requester);
  const { reservations } = policy.of(feature);
  const free = reservableSeats(state, feature);
  const barredBy = verdict.excludedBy ?? verdict.notIncludedBy;
  const borrowBarredBy = policy.borrowBarredBy(feature, requester);
  return {
    ...optional('barredBy', barredBy && viewRule(barredBy)),
    limits: verdict.max.map(({ counted: { rule, count, tally }, subject }) => ({
      ...viewRule(rule),
      has: tally.of(subject),
      max: count,
    })),
    reserved: verdict.reserve.map(({ counted }) => ({
      ...viewRule(counted.rule),
      unused: reservations.shareOf(counted, free),
    })),
    keptForOthers: reservations.keptFrom(verdict.reserve, free),
    ...optional('idleMs', policy.setting(feature, 'idle')?.ms),
    ...optional('lingerMs', policy.setting(feature, 'linger')?.ms),
    ...optional('overdraft', policy.setting(feature, 'overdraft')?.count),
    ...optional('borrow', policy.setting(feature, 'borrow')?.borrow),
    ...optional('borrowBarredBy', borrowBarredBy && viewRule(borrowBarredBy)),
  };
}

function optional<K extends string, V>(key: K, value: V | undefined): Partial<Record<K, V>> {
  return value === undefined ? {} : ({ [key]: value } as Record<K, V>);
}
