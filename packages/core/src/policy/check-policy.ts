import type { LicenseFeature } from '../license/license.ts';
import { isBorrowerKind, type PolicyDocument, type PolicyRule, ruleText } from './document.ts';
import type { PolicyIssue } from './issues.ts';
import { LicenseBounds } from './license-bounds.ts';
import { checkPrices } from './prices.ts';
import { RuleConflicts } from './rule-conflicts.ts';
import { isSubjectRule, subjectKey } from './rule-subjects.ts';
import { foldDocument } from './user-names.ts';

/**
 * Checks a policy against a license.
 *
 * @returns Errors for unknown names, and for rules that contradict each other or can never match. Remarks for rules
 * without effect under this license, since a policy can only restrict it. A policy with nothing but remarks may be put
 * into force.
 */
export function checkPolicy(written: PolicyDocument, features: readonly LicenseFeature[]): readonly PolicyIssue[] {
  const document = foldDocument(written);
  const rules = [...document.rules].sort((a, b) => a.line - b.line);
  const bounds = new LicenseBounds(features, rules);
  const names = new Set(bounds.names);
  const subjectRules = rules.filter(isSubjectRule);
  const borrowerRules = subjectRules.filter(({ kind }) => isBorrowerKind(kind));
  const ofCheckouts = new RuleConflicts(document, subjectRules, bounds.names, 'checkout');
  const ofBorrows =
    borrowerRules.length === 0 ? undefined : new RuleConflicts(document, borrowerRules, bounds.names, 'borrow');
  const seen = new Map<string, PolicyRule>();
  const issues = rules.flatMap((rule) => {
    const problem =
      unknownName(rule, document, { names, bounds }) ??
      duplicateRule(rule, seen) ??
      (isSubjectRule(rule) ? (isBorrowerKind(rule.kind) ? ofBorrows : ofCheckouts)?.problemOf(rule) : undefined);
    const issue = (text: string): PolicyIssue => ({ line: rule.line, message: `${ruleText(rule)}: ${text}` });
    if (problem !== undefined) return [issue(problem)];
    return bounds.problemsOf(rule).map((text): PolicyIssue => ({ ...issue(text), isRemark: true }));
  });
  return [...issues, ...bounds.overReserved(rules), ...checkPrices(written.prices, features)].sort(
    (a, b) => a.line - b.line,
  );
}

function unknownName(
  { feature, by, name }: PolicyRule,
  { groups, hostGroups }: PolicyDocument,
  { names, bounds }: { readonly names: ReadonlySet<string>; readonly bounds: LicenseBounds },
): string | undefined {
  if (bounds.isPackage(feature)) return `"${feature}" is a package: write rules for the features in it.`;
  if (feature !== '*' && !names.has(feature))
    return `the license has no feature "${feature}", so the rule can never match.`;
  if (by === 'group' && !Object.hasOwn(groups, name!)) return `there is no group "${name}" under "groups".`;
  if (by === 'hostGroup' && !Object.hasOwn(hostGroups, name!)) return `there is no group "${name}" under "hostGroups".`;
  return undefined;
}

/** Finds an earlier rule of the same kind for the same subject. One of the two would have no effect. */
function duplicateRule(rule: PolicyRule, seen: Map<string, PolicyRule>): string | undefined {
  const key = `${rule.kind} ${isSubjectRule(rule) ? subjectKey(rule.feature, rule) : JSON.stringify(rule.feature)}`;
  const first = seen.get(key);
  if (first === undefined) seen.set(key, rule);
  return first && `line ${first.line} already has a rule of this kind for the same subject. Keep one of the two.`;
}
