import type { LicenseFeature } from '../license/license.ts';
import { isBorrowerKind, type PolicyDocument, type PolicyRule, ruleText } from './document.ts';
import { type PolicyIssueCause, policyCauseText } from './issue-causes.ts';
import type { PolicyIssue } from './issues.ts';
import { LicenseBounds } from './license-bounds.ts';
import { presentFeatures } from './present-features.ts';
import { checkPrices } from './prices.ts';
import { RuleConflicts } from './rule-conflicts.ts';
import { isSubjectRule, subjectKey } from './rule-subjects.ts';
import { StaleRules } from './stale-rules.ts';
import { foldDocument } from './user-names.ts';

/** What a server knows besides the license when it checks a policy. */
export interface PolicyCheckOptions {
  /** The active policy. An error that an unchanged rule already has there is only a remark, so it blocks no edit. */
  readonly active?: PolicyDocument | undefined;
  /** License time. Without it, the dates of features are ignored. */
  readonly timeMs?: number | undefined;
  /** The line of each feature's name, where an unknown name is reported. Default: at each of its rules. */
  readonly featureLines?: ReadonlyMap<string, number>;
}

/**
 * Checks a policy against a license.
 *
 * @returns Errors for unknown names, and for rules that contradict each other or can never match. Remarks for rules
 * without effect under this license, since a policy can only restrict it. A policy with nothing but remarks may be put
 * into force.
 */
export function checkPolicy(
  written: PolicyDocument,
  licensed: readonly LicenseFeature[],
  { active, timeMs, featureLines }: PolicyCheckOptions = {},
): readonly PolicyIssue[] {
  const features = timeMs === undefined ? licensed : presentFeatures(licensed, timeMs);
  const stale = new StaleRules(licensed, timeMs ?? Number.NEGATIVE_INFINITY);
  const check = new RuleCheck(written, features);
  const errors = check.errors();
  const activeErrors =
    active === undefined || errors.size === 0 ? [] : new RuleCheck(active, features).errors().values();
  const tolerated = new Set([...activeErrors].map(({ key }) => key));
  const reportedNames = new Set<string>();
  const reportError = (rule: PolicyRule, { problem }: RuleError): readonly PolicyIssue[] => {
    const isAboutName = problem === check.bounds.unknownFeature(rule.feature);
    const line = isAboutName ? featureLines?.get(rule.feature) : undefined;
    if (line === undefined) return [issueOf(rule, problem)];
    if (reportedNames.has(rule.feature)) return [];
    reportedNames.add(rule.feature);
    return [{ ...issueOf(rule, problem), line }];
  };
  const issues = check.rules.flatMap((rule): readonly PolicyIssue[] => {
    const error = errors.get(rule);
    if (error !== undefined && !tolerated.has(error.key)) return reportError(rule, error);
    const reason = error?.problem ?? stale.reasonOf(rule);
    return (reason === undefined ? check.remarksOn(rule) : [reason]).map((problem) => ({
      ...issueOf(rule, problem),
      isRemark: true,
    }));
  });
  const overReserved = check.bounds.overReserved(check.rules.filter((rule) => stale.reasonOf(rule) === undefined));
  return [...issues, ...overReserved, ...checkPrices(written.prices, features)].sort((a, b) => a.line - b.line);
}

/** What is wrong with a rule: a cause, or a sentence that mentions no other line. */
type Problem = PolicyIssueCause | string;

function issueOf(rule: PolicyRule, problem: Problem): PolicyIssue {
  const { line } = rule;
  if (typeof problem === 'string') return { line, message: `${ruleText(rule)}: ${problem}` };
  return { line, message: `${ruleText(rule)}: ${policyCauseText(problem)}`, cause: problem };
}

interface RuleError {
  readonly problem: Problem;
  /** Identifies the rule as it is written and its error, wherever the lines are. */
  readonly key: string;
}

/** Compares the rules of one policy with each other, and with a license. */
class RuleCheck {
  /** With folded names, sorted by line. */
  readonly rules: readonly PolicyRule[];
  readonly bounds: LicenseBounds;
  readonly #document: PolicyDocument;
  readonly #writtenRules: ReadonlyMap<PolicyRule, PolicyRule>;
  readonly #ofCheckouts: RuleConflicts;
  readonly #ofBorrows: RuleConflicts | undefined;

  constructor(written: PolicyDocument, features: readonly LicenseFeature[]) {
    const document = foldDocument(written);
    this.#document = document;
    this.#writtenRules = new Map(document.rules.map((rule, at) => [rule, written.rules[at]!]));
    this.rules = [...document.rules].sort((a, b) => a.line - b.line);
    this.bounds = new LicenseBounds(features, { ...document, rules: this.rules });
    const { names } = this.bounds;
    const subjectRules = this.rules.filter(isSubjectRule);
    const borrowerRules = subjectRules.filter(({ kind }) => isBorrowerKind(kind));
    this.#ofCheckouts = new RuleConflicts(document, subjectRules, names, 'checkout');
    this.#ofBorrows =
      borrowerRules.length === 0 ? undefined : new RuleConflicts(document, borrowerRules, names, 'borrow');
  }

  /** The first error of each rule that has one. */
  errors(): ReadonlyMap<PolicyRule, RuleError> {
    const errors = new Map<PolicyRule, RuleError>();
    const seen = new Map<string, PolicyRule>();
    for (const rule of this.rules) {
      const problem =
        unknownGroup(rule, this.#document) ??
        duplicateRule(rule, seen) ??
        this.bounds.unknownFeature(rule.feature) ??
        this.#conflictOf(rule);
      if (problem === undefined) continue;
      const text = typeof problem === 'string' ? problem : policyCauseText(problem, { lineOf: () => 0 });
      errors.set(rule, { problem, key: `${ruleText(this.#writtenRules.get(rule)!)}: ${text}` });
    }
    return errors;
  }

  /** Why a valid rule has no effect, or only a partial one. */
  remarksOn(rule: PolicyRule): readonly Problem[] {
    const problems = this.bounds.problemsOf(rule);
    if (problems.length > 0 || !isSubjectRule(rule)) return problems;
    const remark = this.#ofCheckouts.remarkOn(rule);
    return remark === undefined ? [] : [remark];
  }

  #conflictOf(rule: PolicyRule): PolicyIssueCause | undefined {
    if (!isSubjectRule(rule)) return undefined;
    return (isBorrowerKind(rule.kind) ? this.#ofBorrows : this.#ofCheckouts)?.problemOf(rule);
  }
}

function unknownGroup({ by, name }: PolicyRule, { groups, hostGroups }: PolicyDocument): string | undefined {
  if (by === 'group' && !Object.hasOwn(groups, name!)) return `there is no group "${name}" under "groups".`;
  if (by === 'hostGroup' && !Object.hasOwn(hostGroups, name!)) return `there is no group "${name}" under "hostGroups".`;
  return undefined;
}

/** Finds an earlier rule of the same kind for the same subject. One of the two would have no effect. */
function duplicateRule(rule: PolicyRule, seen: Map<string, PolicyRule>): PolicyIssueCause | undefined {
  const key = `${rule.kind} ${isSubjectRule(rule) ? subjectKey(rule.feature, rule) : JSON.stringify(rule.feature)}`;
  const first = seen.get(key);
  if (first === undefined) seen.set(key, rule);
  return first && { code: 'DUPLICATE_RULE', values: { otherLine: first.line } };
}
