// Older servers and agents report some facts only as sentences, and the ledger and Slurm store others. This is the one
// file of the package that matches our own wording.
import type { WireDenial } from '@lic/protocol';

/** Whether a refusal without the reason `UNKNOWN_COMMAND` says that a peer of the asked server lacks the command. */
export function saysUnknownCommand(message: string): boolean {
  return /does not (know|support) (this command|this verb|the verb)/.test(message);
}

/** The field that a `BAD_MESSAGE` without `details.path` names. */
export function refusedFieldIn(message: string): string | undefined {
  return /Field "([^"]+)"/.exec(message)?.[1];
}

/** Rewords the refusal of an unknown command. Servers keep their wording, because released commands match it. */
export function rewordedRefusal(message: string): string {
  return message.replace('does not know this command', 'does not support this command');
}

/** Whether the refusal of a policy is that of a server up to 0.2.0 for an empty group, or one from the directory. */
export function saysGroupNeedsMembers(message: string): boolean {
  return message.includes('has no members: write a list of them.');
}

/** Whether a refusal is that of a server from before bookings. */
export function saysBookIsUnknown(message: string): boolean {
  return /Unrecognized key.*"book"/.test(message);
}

/** Whether an `INVALID_REQUEST` is that of an agent from before `counts`. */
export function saysCountsIsUnknown(message: string): boolean {
  return message.includes('"counts"');
}

/** The message of a `NOT_CONFIRMED` without `details.consequence`, less the parts that are meant for the sender. */
export function withoutConfirmationAdvice(message: string): string {
  return message.replace('Nothing has changed. ', '').replace(/ To confirm the change.*/, '');
}

/** Whether the text of a timeline without `hasDates` has a date. */
export function mentionsDate(timeline: string): boolean {
  return timeline.includes(' until ');
}

/** Reads the comment of a Slurm job that was held for a refusal, or released again. */
export function readHoldComment(comment: string): { readonly mark: string; readonly host: string } | undefined {
  const [, mark, host = ''] = /^(Held|Released) after a refusal on (\S+?)(?::|$)/.exec(comment) ?? [];
  return mark === undefined ? undefined : { mark, host };
}

/** Whether the message of a denial counts units instead of seats. */
export function countsUnits(message: string): boolean {
  return / units? of "/.test(message);
}

/** The end of a `NO_SEATS` message that recommends the queue, whether or not its holders are masked. */
const queueAdvice =
  / (?:Not enough seats are available|Too few seats are free for this checkout)\. Wait in the queue, (or ask .*)$/;

/** Splits a denial's message that ends with the advice to wait into its facts and the alternative to waiting. */
export function splitQueueAdvice(
  message: string,
): { readonly facts: string; readonly alternative: string } | undefined {
  const alternative = queueAdvice.exec(message)?.[1];
  // A further sentence says when a seat is released, and must not be lost.
  if (alternative === undefined || alternative.includes('. ')) return undefined;
  return { facts: message.replace(queueAdvice, ''), alternative };
}

/** One pool's value of the license term that has decided a denial. */
export interface StoredTerm {
  readonly feature: string;
  readonly version: string;
  readonly value: string;
  /** Whether the pool has no such term, such as no expiry. */
  readonly isAbsent: boolean;
  readonly numbers: readonly number[];
  /** The date or period that the value ends with. */
  readonly lastWord: string;
}

/** The rule of a denial by the license. */
export interface StoredLicenseRule {
  /** The term's field in a license file. */
  readonly field: string;
  readonly terms: readonly StoredTerm[];
  /** Whether further pools are left out. */
  readonly isCut: boolean;
}

/** Reads the rule that the ledger stores with a denial by the license. */
export function readLicenseRule({ where, text }: NonNullable<WireDenial['rule']>): StoredLicenseRule {
  const [, name = '', field = ''] = /^features\[(.*)\]\.(\w+)/.exec(where) ?? [];
  // The text has one entry for each pool: `12.0: 5`, or `credits 1.0: 300` for a suite or tokens.
  const entries = [...text.matchAll(/(?:^|, )(?:(\S+) )?([\d.]+): (.*?)(?=, (?:\S+ )?[\d.]+: | \.\.\.$|$)/g)];
  const terms = entries.map(([, feature = name, version = '', value = '']): StoredTerm => {
    const lastWord = value.slice(value.lastIndexOf(' ') + 1);
    const isAbsent = lastWord === 'ever' || value === 'for all' || value === 'none';
    return { feature, version, value, isAbsent, numbers: (value.match(/\d+/g) ?? []).map(Number), lastWord };
  });
  return { field, terms, isCut: text.endsWith(' ...') };
}
