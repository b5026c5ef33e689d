import type { PolicyDocument, PolicyPreview } from '@lic/core';
import {
  foldedNamesVersion,
  type GroupChange,
  groupChangesInSteps,
  hostWarnings,
  ignoresUserCase,
  policyCommands,
  policyUnder,
  policyVersionProblem,
  reorderedReservations,
  ruleText,
  wordedRefusal,
} from '@lic/core/internal';
import type { PolicyIssue } from '@lic/core/internal/policy-text';
import { plainYaml } from '@lic/core/internal/yaml';
import { LicError } from '@lic/interfaces';
import { plural, pluralForm } from '@lic/interfaces/internal';
import { inQuerySlices } from '../../options/query-slices.ts';
import { revisionOf } from '../audit/policy-revision.ts';
import type { GroupUpdate } from '../directory/group-update.ts';
import { cautionsOf } from '../policy/policy-cautions.ts';
import type { ReviewedPolicy, ReviewRequest } from '../policy/review.ts';
import { licenseTimeMs } from './change-licenses.ts';
import { directoryChanges, directoryWarnings } from './policy-groups.ts';
import type { Verb, VerbContext } from './verbs.ts';

export const policyCheck: Verb<'policyCheck'> = async (context, request) => {
  const text = plainYaml(request.text);
  const policy = await context.policyReviewer.readForCheck(reviewRequest(context, text));
  const applied = asApplied(context, policy, text);
  const newGroups = await context.directory.newGroups.read(policy, 'check');
  const preview = await previewOf(context, applied.document, newGroups);
  const issues = await issuesOf(context, applied, newGroups);
  return outcomeOf([...summaryOf(preview, 'would be'), ...linesOf(issues)], { ...preview, ...issues });
};

export const policyApply: Verb<'policyApply'> = (context, request) =>
  context.policyChanges.run(() => replacePolicy(context, { ...request, text: plainYaml(request.text) }));

async function replacePolicy(context: VerbContext, { text, ifRevision }: Parameters<Verb<'policyApply'>>[1]) {
  const { ledger, commit, policyReviewer } = context;
  const policy = await policyReviewer.read(reviewRequest(context, text));
  const { document } = policy;
  const tooNew = policyVersionProblem(document, ledger.summary().ledgerVersion);
  if (tooNew !== undefined) throw new LicError('LEDGER_VERSION', `${wordedRefusal(tooNew)} Update all servers first.`);
  const assertUnchanged = () => ifRevision === undefined || assertRevision(ledger.policy()?.text, ifRevision, text);
  assertUnchanged();
  const newGroups = await context.directory.newGroups.read(policy, 'apply');
  const applied = asApplied(context, policy, text);
  const preview = await previewOf(context, applied.document, newGroups);
  const issues = await issuesOf(context, applied, newGroups);
  const revision = revisionOf(text);
  for (const command of policyCommands(text, document, revision)) {
    // Nothing is awaited between the check and the proposal, and no other policy is in flight.
    assertUnchanged();
    await commit(command);
  }
  const message = `The policy is now active on all servers, with ${plural(document.rules.length, 'rule')}.`;
  const facts = { rules: document.rules.length, ...preview, revision, ...issues };
  return outcomeOf([message, ...summaryOf(preview, 'are'), ...linesOf(issues)], facts);
}

function reviewRequest(context: VerbContext, text: string): ReviewRequest {
  const { ledger } = context;
  const features = ledger.license()?.features ?? [];
  const { ledgerVersion } = ledger.summary();
  return { text, features, ledgerVersion, active: ledger.policy()?.document, timeMs: licenseTimeMs(context) };
}

/** The policy with the defaults of the active ledger version. The log gets it without them. */
function asApplied({ ledger }: VerbContext, policy: ReviewedPolicy, text: string): ReviewedPolicy {
  return { ...policy, document: policyUnder(ledger.summary().ledgerVersion, policy.document, text) };
}

async function issuesOf(context: VerbContext, policy: ReviewedPolicy, newGroups: readonly GroupUpdate[]) {
  const { document, remarks, warnings } = policy;
  const aboutHosts = await inQuerySlices(context, hostWarnings(document, context.ledger.grants()));
  return { remarks, warnings: [...warnings, ...aboutHosts, ...directoryWarnings(policy, newGroups)] };
}

/** A repeated request, whose policy is in force already, overwrites nothing. */
function assertRevision(inForce: string | undefined, expected: string, text: string): void {
  const revision = revisionOf(inForce);
  if (revision === expected || inForce === text) return;
  const message = `The policy was changed while you were editing it: the active revision is ${revision}, not ${expected}. Nothing was applied. Merge your changes into the active policy.`;
  throw new LicError('ADMIN_FAILED', message, { details: { reason: 'POLICY_CHANGED', revision } });
}

export const policyShow: Verb<'policyShow'> = async ({ ledger, consensus }) => {
  // `lic policy apply` skips a policy that this answer shows as active, so it must not be stale.
  await consensus.readBarrier();
  const policy = ledger.policy();
  const revision = revisionOf(policy?.text);
  if (policy === null)
    return outcomeOf(['There is no active policy, so only the license limits apply.'], { text: null, revision });
  const rules = policy.document.rules.map((rule) => ({ line: rule.line, text: ruleText(rule) }));
  const message = `The active policy has ${plural(rules.length, 'rule')} (revision ${revision}):`;
  return outcomeOf([message, ...policy.text.split('\n')], { text: policy.text, revision, rules });
};

/** Names that a line for people has of those who join or leave a group. The result has all. */
const namesMax = 20;

type Preview = PolicyPreview & {
  readonly groups: readonly GroupChange[];
  readonly prices: Readonly<Record<'added' | 'removed', readonly string[]>>;
  readonly directoryGroups: Preview['prices'];
  readonly matching: Preview['prices'];
  readonly reordered: readonly string[];
  readonly revision: string;
  readonly cautions: readonly string[];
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
  const prices = changesOf(priceTexts);
  const ignoresCaseByDefault = ledger.summary().ledgerVersion >= foldedNamesVersion;
  const matching = changesOf((one) => matchingTexts(one, ignoresCaseByDefault));
  const groups = await inQuerySlices({ runtime, adminHooks }, groupChangesInSteps(inForce?.document, document));
  const directoryGroups = directoryChanges(ledger, document, newGroups);
  const reordered = reorderedReservations(inForce?.document, document);
  const revision = revisionOf(inForce?.text);
  const cautions = cautionsOf(ledger, document);
  return { ...preview, prices, matching, reordered, groups, directoryGroups, revision, cautions };
}

/** The keys that change whom the same rules match. */
function matchingTexts(document: PolicyDocument | undefined, ignoresCaseByDefault: boolean): ReadonlySet<string> {
  const { ignoreCase, patterns, domains = [] } = document ?? {};
  const keepsCase = ignoresCaseByDefault && document !== undefined && !ignoresUserCase(document);
  return new Set([
    ...(ignoreCase ? ['ignoreCase: true'] : []),
    ...(keepsCase ? ['ignoreCase: false'] : []),
    ...(patterns ? ['patterns: true'] : []),
    ...domains.map((name) => `domain ${name}`),
  ]);
}

function priceTexts(document: PolicyDocument | undefined): ReadonlySet<string> {
  const { currency = '', features = [] } = document?.prices ?? {};
  return new Set(
    features.map(
      ({ feature, version, amount, per, from }) =>
        `${feature}${version ? ` ${version}` : ''}: price ${amount} ${currency} per ${per}${from ? ` from ${from}` : ''}`,
    ),
  );
}

function groupLine({ kind, name, change, joins, leaves }: GroupChange): string {
  const named = (names: readonly string[], verb: string) => {
    const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
    return names.length === 0
      ? []
      : `${names.slice(0, namesMax).join(', ')}${more} ${pluralForm(names.length, `${verb}s`, verb)}`;
  };
  const mark = { added: '+', removed: '-', changed: '~' }[change];
  return `  ${mark} ${kind} ${name}: ${[named(joins, 'join'), named(leaves, 'leave')].flat().join('; ')}`;
}

function linesOf({ remarks, warnings }: Record<'remarks' | 'warnings', readonly PolicyIssue[]>): readonly string[] {
  const section = (title: string, issues: readonly PolicyIssue[]) =>
    issues.length === 0 ? [] : [title, ...issues.map(({ line, message }) => `  line ${line}: ${message}`)];
  return [
    ...section('These rules have no effect, or only a partial one, under this license:', remarks),
    ...section('Warning: these lines may not do what you intend:', warnings),
  ];
}

function summaryOf(preview: Preview, tense: string): readonly string[] {
  const { added, removed, groups, directoryGroups: links, prices, matching, reordered, denied, deniedCount } = preview;
  const ofGroups = groups.length + links.added.length + links.removed.length > 0 ? ' Groups change.' : '';
  const ofOrder = reordered.length > 0 ? ' The order of reservations changes.' : '';
  const ofMatching = matching.added.length + matching.removed.length > 0 ? ' The matching of names changes.' : '';
  const ofPrices = prices.added.length + prices.removed.length > 0 ? ' Prices change.' : '';
  return [
    `${plural(added.length, 'rule')} ${added.length === 1 && tense === 'are' ? 'is' : tense} added, ${removed.length} removed.${ofGroups}${ofOrder}${ofMatching}${ofPrices}`,
    ...added.map((text) => `  + ${text}`),
    ...removed.map((text) => `  - ${text}`),
    ...reordered.map((text) => `  ~ ${text}`),
    ...groups.map(groupLine),
    ...[...links.added, ...matching.added, ...prices.added].map((text) => `  + ${text}`),
    ...[...links.removed, ...matching.removed, ...prices.removed].map((text) => `  - ${text}`),
    deniedCount === 0
      ? 'No current checkout or queued request is excluded or above a limit.'
      : `${deniedCount} of the current holders and queued requests would be denied. Holders keep their seats, but can't get more. Requests that could never be granted leave the queue:`,
    ...denied.map(({ user, host, feature, code, rule, has }) => {
      const how = has === undefined ? '' : `, ${has} held or queued`;
      return `  ${user}@${host} ${feature}: ${code}, line ${rule.line} (${rule.text})${how}`;
    }),
    ...preview.cautions,
  ];
}

/** The first line is the message, the others are its details. */
function outcomeOf<Facts extends object>([message = '', ...lines]: readonly string[], facts: Facts) {
  return { message, result: { ...facts, lines } };
}
