import type { LicenseFeature, PolicyDocument } from '@lic/core';
import { ruleText } from '@lic/core/internal';
import { checkPolicy, type PolicyIssue, parsePolicy, policyCauseText } from '@lic/core/internal/policy-text';
import { isLicError, LicError } from '@lic/interfaces';
import type { Groups } from './groups.ts';
import type { DraftRule, PolicyDraft } from './policy-draft.ts';
import { type WrittenPolicy, writePolicy } from './write-policy.ts';

/** The inputs of {@link settlePolicy} besides the policy. */
interface SettleOptions {
  /** The licensed features, if known. */
  readonly features: readonly LicenseFeature[] | undefined;
  /** Called for lines whose rules are omitted or have no effect. */
  readonly addNote: (line: number, why: string) => void;
}

/** The seats that a reservation had in the options file, and why it has fewer. */
interface Lowering {
  readonly from: number;
  readonly why: string;
}

/**
 * Writes the policy without contradictory rules, which FlexNet ignores and `lic policy check` refuses. Rules that have
 * no effect only under this license stay, as the check accepts them. A reservation is lowered to what the limits of its
 * subject allow.
 *
 * @throws `POLICY_INVALID` if the policy would exceed a limit.
 */
export function settlePolicy(groups: Groups, draft: PolicyDraft, { features, addNote }: SettleOptions): string {
  const lowered = new Map<DraftRule, Lowering>();
  for (;;) {
    draft.closeLists();
    const written = writePolicy(groups, draft.rules);
    const issues = check(written, features ?? permissiveLicense(draft));
    // A group's limit that its members can't reach takes effect once the group grows.
    const isLeftOut = ({ isRemark, cause }: PolicyIssue): boolean =>
      isRemark !== true ||
      (cause?.code !== 'LIMIT_OUT_OF_REACH' && (features === undefined || isOnlyForServices(cause)));
    const removed = new Set<number>();
    for (const issue of issues.filter((one) => isLeftOut(one) && usableSeats(one) === 0)) {
      const { line } = issue;
      const otherLine = otherLineOf(issue);
      // The contradicting rule was removed in the meantime.
      if (otherLine !== undefined && removed.has(otherLine)) continue;
      removed.add(line);
      for (const rule of written.rulesAt.get(line)!) {
        draft.remove(rule);
        const why = `omitted from "${rule.feature}": ${inOptions(issue, written)}${consequenceOf(rule, draft)}`;
        for (const from of rule.lines) addNote(from, why);
      }
    }
    if (removed.size > 0) continue;
    const tooLarge = issues.filter((issue) => usableSeats(issue) > 0);
    for (const issue of tooLarge)
      for (const rule of written.rulesAt.get(issue.line)!) {
        const smaller = { ...rule, amount: usableSeats(issue) };
        draft.put(smaller);
        lowered.set(smaller, { from: lowered.get(rule)?.from ?? rule.amount!, why: inOptions(issue, written) });
      }
    if (tooLarge.length > 0) continue;
    for (const rule of draft.rules) {
      const lowering = lowered.get(rule);
      if (lowering !== undefined) for (const from of rule.lines) addNote(from, loweringText(rule, lowering));
    }
    for (const issue of issues)
      for (const rule of written.rulesAt.get(issue.line)!)
        for (const from of rule.lines) addNote(from, remarkText(rule, issue, written));
    return written.text;
  }
}

/** In FlexNet, no limit applies to the checkouts that an account makes for other users. */
function isOnlyForServices(cause: PolicyIssue['cause']): boolean {
  return cause !== undefined && 'except' in cause.values;
}

/** The seats of a reservation that its subject's limits allow, if the issue is that it has more. Otherwise 0. */
function usableSeats({ cause }: PolicyIssue): number {
  return cause?.code === 'RESERVATION_OVER_LIMIT' ? cause.values.usable : 0;
}

/** The line of the rule that the issue's rule conflicts with. */
function otherLineOf({ cause }: PolicyIssue): number | undefined {
  return cause !== undefined && 'otherLine' in cause.values ? cause.values.otherLine : undefined;
}

function loweringText({ feature, amount }: DraftRule, { from, why }: Lowering): string {
  return `reserves ${amount} of the ${from} seats of "${feature}": ${why} Other users can now check out the remaining seats.`;
}

/** What changes without a rule that the check refuses, as a further sentence. */
function consequenceOf({ feature, kind, selector }: DraftRule, draft: PolicyDraft): string {
  if (kind === 'reserve') return ' Others can now get the seats that FlexNet reserves for this line.';
  const forAll = kind === 'max' && selector && draft.find({ feature, kind, selector: { ...selector, name: '*' } });
  return forAll ? ` The limit of line ${forAll.lines[0]} now applies instead.` : '';
}

/** A reservation that exceeds the seats is not without effect: it gets those that the earlier ones leave. */
function remarkText({ feature }: DraftRule, issue: PolicyIssue, written: WrittenPolicy): string {
  const message = inOptions(issue, written);
  return issue.cause?.code === 'RESERVATION_NOT_MET'
    ? `${message} Earlier reservations are served first.`
    : `no effect in "${feature}": ${message}`;
}

function check({ text }: WrittenPolicy, features: readonly LicenseFeature[]): readonly PolicyIssue[] {
  const document = parseConverted(text);
  const texts = new Map(document.rules.map((rule) => [rule.line, `${ruleText(rule)}: `]));
  return checkPolicy(document, features).map((issue) => {
    const text = texts.get(issue.line) ?? '';
    return { ...issue, message: issue.message.startsWith(text) ? issue.message.slice(text.length) : issue.message };
  });
}

/** The parser's error speaks of a file and its lines, which a reader would take for the options file. */
function parseConverted(text: string): PolicyDocument {
  try {
    return parsePolicy(text);
  } catch (error) {
    if (!isLicError(error, 'POLICY_INVALID')) throw error;
    const [first] = error.details['issues'] as readonly [PolicyIssue];
    const why = first.cause === undefined ? first.message : policyCauseText(first.cause, { fileName: 'the policy' });
    throw new LicError('POLICY_INVALID', `The policy converted from this options file is invalid: ${why}`, {
      cause: error,
      details: error.details,
    });
  }
}

/** A stand-in for an unknown license: it has every feature and allows everything. */
function permissiveLicense(draft: PolicyDraft): readonly LicenseFeature[] {
  const names = new Set(['another feature', ...draft.rules.map(({ feature }) => feature)]);
  names.delete('*');
  const count = 1_000_000;
  const borrow = { longestSeconds: 31_622_400, countMax: count };
  return [...names].map((name) => ({ name, version: '1', count, overdraft: count, borrow }));
}

/** The issue in words, with the line numbers of the options file. */
function inOptions({ message, cause }: PolicyIssue, { rulesAt }: WrittenPolicy): string {
  if (cause === undefined) return message;
  return policyCauseText(cause, { lineOf: (line) => rulesAt.get(line)?.[0]?.lines[0] ?? line });
}
