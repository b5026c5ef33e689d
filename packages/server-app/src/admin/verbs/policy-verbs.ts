import {
  featureGraceEndMs,
  featureNames,
  featureStartMs,
  type GroupChange,
  type LicenseFeature,
  type PolicyDocument,
  type PolicyPreview,
  policyVersionProblem,
  ruleText,
} from '@lic/core';
import { groupChangesInSteps } from '@lic/core/internal';
import type { PolicyIssue } from '@lic/core/policy-text';
import { plainYaml } from '@lic/core/yaml';
import { LicError } from '@lic/interfaces';
import { inQuerySlices } from '../../options/query-slices.ts';
import { revisionOf } from '../audit/policy-revision.ts';
import type { GroupUpdate } from '../directory/group-update.ts';
import { directoryChanges, directoryWarnings } from './policy-groups.ts';
import type { Verb, VerbContext } from './verbs.ts';

export const policyCheck: Verb<'policyCheck'> = async (context, request) => {
  const text = plainYaml(request.text);
  const features = presentFeatures(context);
  const policy = await context.policyReviewer.readForCheck({ text, features });
  const { document, remarks, warnings } = policy;
  const newGroups = await context.directory.newGroups.read(policy, 'check');
  const preview = await previewOf(context, document, newGroups);
  const issues = { remarks, warnings: [...warnings, ...directoryWarnings(policy, newGroups)] };
  return outcomeOf([...summaryOf(preview, 'would be'), ...linesOf(issues)], { ...preview, ...issues });
};

export const policyApply: Verb<'policyApply'> = (context, request) =>
  context.policyChanges.run(() => replacePolicy(context, { ...request, text: plainYaml(request.text) }));

async function replacePolicy(context: VerbContext, { text, ifRevision }: Parameters<Verb<'policyApply'>>[1]) {
  const { ledger, commit, policyReviewer } = context;
  const policy = await policyReviewer.read({ text, features: presentFeatures(context) });
  const { document, remarks, warnings } = policy;
  const tooNew = policyVersionProblem(document, ledger.summary().ledgerVersion);
  if (tooNew !== undefined) throw new LicError('LEDGER_VERSION', `${tooNew} Update all servers first.`);
  const assertUnchanged = () => ifRevision === undefined || assertRevision(ledger.policy()?.text, ifRevision, text);
  assertUnchanged();
  const newGroups = await context.directory.newGroups.read(policy, 'apply');
  const preview = await previewOf(context, document, newGroups);
  // Nothing is awaited between the check and the proposal, and no other policy is in flight.
  assertUnchanged();
  await commit({ kind: 'policy', text, document });
  const message = `The policy is in force on all servers, with ${rulesText(document.rules.length)}.`;
  const issues = { remarks, warnings: [...warnings, ...directoryWarnings(policy, newGroups)] };
  const facts = { rules: document.rules.length, ...preview, revision: revisionOf(text), ...issues };
  return outcomeOf([message, ...summaryOf(preview, 'are'), ...linesOf(issues)], facts);
}

/**
 * The licensed features with the seats that they have now, so that an expired add-on does not count. A feature that
 * has no seats at all now is checked with those of its other periods.
 */
function presentFeatures({ ledger, clock }: VerbContext): readonly LicenseFeature[] {
  const features = ledger.license()?.features ?? [];
  const timeMs = Math.max(ledger.summary().licenseTimeMs, clock.stampMs());
  const isInForce = (one: LicenseFeature): boolean => featureStartMs(one) <= timeMs && timeMs < featureGraceEndMs(one);
  const present = featureNames(features.filter(isInForce));
  const isServedByOthers = (one: LicenseFeature): boolean => [...featureNames([one])].some((name) => present.has(name));
  return features.map((one) => (!isInForce(one) && isServedByOthers(one) ? { ...one, count: 0, overdraft: 0 } : one));
}

/** A repeated request, whose policy is in force already, overwrites nothing. */
function assertRevision(inForce: string | undefined, expected: string, text: string): void {
  const revision = revisionOf(inForce);
  if (revision === expected || inForce === text) return;
  const message = `The policy was changed meanwhile: revision ${revision} is in force, not ${expected}. Nothing was applied. Merge your changes into the policy in force.`;
  throw new LicError('ADMIN_FAILED', message, { details: { reason: 'POLICY_CHANGED', revision } });
}

export const policyShow: Verb<'policyShow'> = async ({ ledger }) => {
  const policy = ledger.policy();
  const revision = revisionOf(policy?.text);
  if (policy === null)
    return outcomeOf(['No policy is in force: the license alone decides.'], { text: null, revision });
  const rules = policy.document.rules.map((rule) => ({ line: rule.line, text: ruleText(rule) }));
  const message = `A policy with ${rulesText(rules.length)} is in force (revision ${revision}):`;
  return outcomeOf([message, ...policy.text.split('\n')], { text: policy.text, revision, rules });
};

const rulesText = (count: number): string => (count === 1 ? '1 rule' : `${count} rules`);

/** Names that a line for people has of those who join or leave a group. The result has all. */
const namesMax = 20;

type Preview = PolicyPreview & {
  readonly groups: readonly GroupChange[];
  readonly prices: Readonly<Record<'added' | 'removed', readonly string[]>>;
  readonly directoryGroups: Preview['prices'];
  readonly matching: Preview['prices'];
  readonly revision: string;
};

async function previewOf(
  { runtime, adminHooks, ledger }: VerbContext,
  document: PolicyDocument,
  newGroups: readonly GroupUpdate[],
): Promise<Preview> {
  const inForce = ledger.policy();
  const supposed = new Map(newGroups.map(({ directory, members }) => [directory, members]));
  const preview = await inQuerySlices(
    { runtime, adminHooks },
    ledger.previewPolicy(document, (group) => supposed.get(group)),
  );
  const changesOf = (textsOf: typeof priceTexts) => {
    const [before, after] = [textsOf(inForce?.document), textsOf(document)];
    return {
      added: [...after].filter((one) => !before.has(one)),
      removed: [...before].filter((one) => !after.has(one)),
    };
  };
  const [prices, matching] = [changesOf(priceTexts), changesOf(matchingTexts)];
  const groups = await inQuerySlices({ runtime, adminHooks }, groupChangesInSteps(inForce?.document, document));
  const directoryGroups = directoryChanges(ledger, document, newGroups);
  return { ...preview, prices, matching, groups, directoryGroups, revision: revisionOf(inForce?.text) };
}

/** The keys that change whom the same rules match. */
function matchingTexts(document: PolicyDocument | undefined): ReadonlySet<string> {
  const { patterns, domains = [] } = document ?? {};
  return new Set([...(patterns ? ['patterns: true'] : []), ...domains.map((name) => `domain ${name}`)]);
}

function priceTexts(document: PolicyDocument | undefined): ReadonlySet<string> {
  const { currency = '', features = [] } = document?.prices ?? {};
  return new Set(
    features.map(
      ({ feature, version, amount, per }) =>
        `${feature}${version ? ` ${version}` : ''}: price ${amount} ${currency} per ${per}`,
    ),
  );
}

function groupLine({ kind, name, change, joins, leaves }: GroupChange): string {
  const named = (names: readonly string[], verb: string) => {
    const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
    return names.length === 0
      ? []
      : `${names.slice(0, namesMax).join(', ')}${more} ${verb}${names.length === 1 ? 's' : ''}`;
  };
  const mark = { added: '+', removed: '-', changed: '~' }[change];
  return `  ${mark} ${kind} ${name}: ${[named(joins, 'join'), named(leaves, 'leave')].flat().join('; ')}`;
}

function linesOf({ remarks, warnings }: Record<'remarks' | 'warnings', readonly PolicyIssue[]>): readonly string[] {
  const section = (title: string, issues: readonly PolicyIssue[]) =>
    issues.length === 0 ? [] : [title, ...issues.map(({ line, message }) => `  line ${line}: ${message}`)];
  return [
    ...section('These rules have no effect, or only a partial one, under this license:', remarks),
    ...section('Warning: these lines may not do what you mean:', warnings),
  ];
}

function summaryOf(preview: Preview, tense: string): readonly string[] {
  const { added, removed, groups, directoryGroups: links, prices, matching, denied, deniedCount } = preview;
  const ofGroups = groups.length + links.added.length + links.removed.length > 0 ? ' Groups change.' : '';
  return [
    `${rulesText(added.length)} ${added.length === 1 && tense === 'are' ? 'is' : tense} added, ${removed.length} removed.${ofGroups}`,
    ...added.map((text) => `  + ${text}`),
    ...removed.map((text) => `  - ${text}`),
    ...groups.map(groupLine),
    ...[...links.added, ...matching.added, ...prices.added].map((text) => `  + ${text}`),
    ...[...links.removed, ...matching.removed, ...prices.removed].map((text) => `  - ${text}`),
    deniedCount === 0
      ? 'No current holder or queued request would be denied.'
      : `${deniedCount} of the current holders and queued requests would be denied. They keep their seats, but get no more:`,
    ...denied.map(({ user, host, feature, code, rule, has }) => {
      const how = has === undefined ? '' : `, ${has} held or waited for`;
      return `  ${user}@${host} ${feature}: ${code}, line ${rule.line} (${rule.text})${how}`;
    }),
  ];
}

/** The first line is the message, the others are its details. */
function outcomeOf<Facts extends object>([message = '', ...lines]: readonly string[], facts: Facts) {
  return { message, result: { ...facts, lines } };
}
