import type { Ledger, PolicyDocument, PolicyPreview } from '@lic/core';
import { ignoresUserCase, ledgerLimits, ruleText } from '@lic/core/internal';
import {
  fitsOneCommand,
  foldedNamesVersion,
  policyCommands,
  policyPartsVersion,
  policyUnder,
  policyVersionProblem,
  wordedRefusal,
} from '@lic/core/internal/ledger';
import { groupChangesInSteps, hostWarnings, reorderedReservations } from '@lic/core/internal/policy';
import type { PolicyIssue } from '@lic/core/internal/policy-text';
import { plainYaml } from '@lic/core/internal/yaml';
import { commandBytesMax, LicError } from '@lic/interfaces';
import { plural, pluralForm } from '@lic/runtime/internal/text';
import { revisionOf } from '../../observe/status/policy-revision.ts';
import { inQuerySlices } from '../../options/query-slices.ts';
import type { GroupUpdate } from '../directory/group-update.ts';
import { mapInSteps } from '../paging/search.ts';
import { listedLines } from '../policy/listed-lines.ts';
import { type ListedChange, listedMembers } from '../policy/listed-members.ts';
import { cautionsOf } from '../policy/policy-cautions.ts';
import type { ReviewedPolicy, ReviewRequest } from '../policy/review.ts';
import { licenseTimeMs } from './change-licenses.ts';
import { directoryChanges, directoryWarnings } from './policy-groups.ts';
import type { OutcomeOf, Verb, VerbContext } from './verbs.ts';

export const policyCheck: Verb<'policyCheck'> = async (context, request) => {
  const text = plainYaml(request.text);
  const policy = await context.policyReviewer.readForCheck(reviewRequest(context, text));
  assertKnownToLedger(context, text, policy.document);
  const applied = asApplied(context, policy, text);
  const newGroups = await context.directory.newGroups.read(policy, 'check');
  const preview = await inQuerySlices(context, previewOf(context, applied.document, newGroups));
  const issues = await issuesOf(context, applied, newGroups);
  return outcomeOf([...summaryOf(preview, 'would be'), ...linesOf(issues)], { ...preview, ...issues });
};

export const policyApply: Verb<'policyApply'> = (context, request) =>
  context.policyChanges.run(() => replacePolicy(context, { ...request, text: plainYaml(request.text) }));

async function replacePolicy(context: VerbContext, { text, ifRevision }: Parameters<Verb<'policyApply'>>[1]) {
  const { ledger, commit, policyReviewer } = context;
  const policy = await policyReviewer.read(reviewRequest(context, text));
  const { document } = policy;
  assertKnownToLedger(context, text, document);
  const assertUnchanged = () => ifRevision === undefined || assertRevision(ledger.policy()?.text, ifRevision, text);
  assertUnchanged();
  const newGroups = await context.directory.newGroups.read(policy, 'apply');
  const applied = asApplied(context, policy, text);
  const preview = await inQuerySlices(context, previewOf(context, applied.document, newGroups));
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

function assertKnownToLedger({ ledger }: VerbContext, text: string, document: PolicyDocument): void {
  const { ledgerVersion } = ledger.summary();
  const tooNew = policyVersionProblem(document, ledgerVersion);
  if (tooNew !== undefined) throw new LicError('LEDGER_VERSION', `${wordedRefusal(tooNew)} Update all servers first.`);
  if (ledgerVersion >= policyPartsVersion || fitsOneCommand(text, document)) return;
  throw new LicError(
    'LEDGER_VERSION',
    `A policy of more than ${ledgerLimits.smallPolicyCharsMax} characters, or ${commandBytesMax} bytes with its parsed rules, requires ledger version ${policyPartsVersion}, but version ${ledgerVersion} is active. Upgrade all servers first.`,
  );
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

/** A repeated request, whose policy is active already, overwrites nothing. */
function assertRevision(inForce: string | undefined, expected: string, text: string): void {
  const revision = revisionOf(inForce);
  if (revision === expected || inForce === text) return;
  const message = `The policy was changed while you were editing it: the active revision is ${revision}, not ${expected}. Nothing was applied. Merge your changes into the active policy.`;
  throw new LicError('ADMIN_FAILED', message, { details: { reason: 'POLICY_CHANGED', revision } });
}

export const policyShow: Verb<'policyShow'> = async (context) => {
  // `lic policy apply` skips a policy that this answer shows as active, so it must not be stale.
  await context.consensus.readBarrier();
  return inQuerySlices(context, shownPolicy(context.ledger.policy()));
};

function* shownPolicy(policy: ReturnType<Ledger['policy']>): Generator<void, OutcomeOf<'policyShow'>> {
  const revision = revisionOf(policy?.text);
  if (policy === null)
    return outcomeOf(['There is no active policy, so only the license limits apply.'], { text: null, revision });
  const rules = yield* mapInSteps(policy.document.rules, (rule) => ({ line: rule.line, text: ruleText(rule) }));
  const lines = listedLines(policy.text.split('\n'));
  yield;
  const message = `The active policy has ${plural(rules.length, 'rule')} (revision ${revision}):`;
  return outcomeOf([message, ...lines], { text: policy.text, revision, rules });
}

/** Names that a line for people has of those who join or leave a group. */
const namesMax = 20;

type Preview = PolicyPreview & {
  readonly groups: readonly ListedChange[];
  readonly prices: Readonly<Record<'added' | 'removed', readonly string[]>>;
  readonly directoryGroups: Preview['prices'];
  readonly matching: Preview['prices'];
  readonly reordered: readonly string[];
  readonly revision: string;
  readonly cautions: readonly string[];
};

function* previewOf(
  { ledger }: VerbContext,
  document: PolicyDocument,
  newGroups: readonly GroupUpdate[],
): Generator<void, Preview> {
  const inForce = ledger.policy();
  const supposed = new Map(newGroups.map(({ directory, members }) => [directory, members]));
  const preview = yield* ledger.previewPolicy(document, (group) => supposed.get(group));
  yield;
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
  const groups = listedMembers(yield* groupChangesInSteps(inForce?.document, document));
  yield;
  const directoryGroups = yield* directoryChanges(ledger, document, newGroups);
  const reordered = reorderedReservations(inForce?.document, document);
  yield;
  const revision = revisionOf(inForce?.text);
  yield;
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

function groupLine({ kind, name, change, joins, leaves, joinCount, leaveCount }: ListedChange): string {
  const named = (names: readonly string[], verb: string, count = names.length) => {
    const shown = names.slice(0, namesMax);
    const more = count > shown.length ? ` and ${count - shown.length} more` : '';
    return count === 0 ? [] : `${shown.join(', ')}${more} ${pluralForm(count, `${verb}s`, verb)}`;
  };
  const mark = { added: '+', removed: '-', changed: '~' }[change];
  return `  ${mark} ${kind} ${name}: ${[named(joins, 'join', joinCount), named(leaves, 'leave', leaveCount)].flat().join('; ')}`;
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
    ...marked('+', added),
    ...marked('-', removed),
    ...marked('~', reordered),
    ...listedLines(groups.map(groupLine)),
    ...marked('+', [...links.added, ...matching.added, ...prices.added]),
    ...marked('-', [...links.removed, ...matching.removed, ...prices.removed]),
    deniedCount === 0
      ? 'No current checkout or queued request is excluded or above a limit.'
      : `${deniedCount} of the current holders and queued requests would be denied. Holders keep their seats, but can't get more. Requests that could never be granted leave the queue:`,
    ...denied.map(({ user, host, feature, code, rule, has }) => {
      const how = has === undefined ? '' : `, ${has} held or queued`;
      return `  ${user}@${host} ${feature}: ${code}, line ${rule.line} (${rule.text})${how}`;
    }),
    ...(deniedCount > denied.length ? [`  … and ${deniedCount - denied.length} more`] : []),
    ...preview.cautions,
  ];
}

function marked(mark: string, texts: readonly string[]): readonly string[] {
  return listedLines(texts.map((text) => `  ${mark} ${text}`));
}

/** The first line is the message, the others are its details. */
function outcomeOf<Facts extends object>([message = '', ...lines]: readonly string[], facts: Facts) {
  return { message, result: { ...facts, lines } };
}
