// The ledger stores the sentences of denials, and they are the same in all releases. This is the one file of the package
// that matches our own wording.
import type { Notice } from '@lic/protocol';

/** The ledger's advice in a denial, and its replacement if the holders are masked. */
const advice = {
  shown: 'or ask one of the holders to check in.',
  masked: 'or ask the administrator, who can see the holders.',
} as const;

/**
 * The subject in the text of a rule: `compare: exclude group interns`, or with a count, `compare: max user ann 2`.
 * Settings have no subject.
 */
const subjectOfRule = /(?<=^\S+ (?:max|reserve) (\w+) ).*(?= \d+$)|(?<=^\S+ (?:include|exclude)\w* (\w+) ).*/s;
/** The subject in the message of `MAX_REACHED`. For a rule about `*` it differs from the subject in the rule's text. */
const subjectOfLimit = /(?<=^Line \d+ of the policy lets (\w+) ).*(?= have \d+ seats of ")/s;

/** Returns what is shown for a name. `by` is its kind, such as `user` or `group`. */
type NameMask = (name: string, by: string | undefined) => string;

/** The stored text of a policy's rule, with its subject masked. */
export function withMaskedRuleSubject(text: string, mask: NameMask): string {
  return text.replace(subjectOfRule, (name, counted?: string, listed?: string) => mask(name, counted ?? listed));
}

/** The stored message of a denial, with the subject of its limit masked. */
export function withMaskedLimitSubject(message: string, mask: NameMask): string {
  return message.replace(subjectOfLimit, mask);
}

/** The stored message of a denial, for a client that does not see the holders. */
export function withMaskedHoldersAdvice(message: string): string {
  return message.replace(advice.shown, advice.masked);
}

/** The stored message of `NOT_OPEN_YET`, with another length of the wait. */
export function withWait(message: string, wait: string): string {
  return message.replace(/about \d+ s/, `about ${wait}`);
}

/**
 * A notice with its original wording. The ledger stores a hash of that text with an acknowledgement,
 * and the usage record quotes it.
 */
export function withStoredText(notice: Notice): Notice {
  if (notice.code !== 'LICENSE_SUPERSEDED') return notice;
  return { ...notice, text: notice.text.replace(' is active, although ', ' is in force, although ') };
}

/**
 * The number of digits of the first number in a notice's text. The ledger stores a hash of it with an acknowledgement,
 * so all releases must compute it in the same way.
 */
export function measuredDigits(text: string): number | undefined {
  return /\d+/.exec(text)?.[0].length;
}
