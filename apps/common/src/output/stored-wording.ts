// The ledger and Slurm store some facts only as sentences. This is the one file of the package that matches our own
// wording.
import type { WireDenial } from '@lic/protocol';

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
