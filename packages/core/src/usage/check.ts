import type { VendorKeys } from '../crypto/vendor-keys.ts';
import { recordsText, type UnsignedReason, type UsageBreak, type UsagePosition } from './breaks.ts';
import { ChainCheck } from './chain-check.ts';
import { parseUsageLine } from './line.ts';
import type { UsageLine } from './records.ts';
import { SignatureCheck, type UsageMoment, type UsageSignature } from './signature-check.ts';

/** Consecutive lines of one file. */
export interface UsageLines {
  /** A file's path or a server's address. */
  readonly source: string;
  /** The number of the first line in the file, from 1. */
  readonly line: number;
  /** The lines, each without its line feed. */
  readonly texts: readonly string[];
  /** The last line has no line feed, so it may be incomplete. */
  readonly isOpen?: boolean;
}

/** Options of the check of a usage record. */
export interface UsageCheckOptions {
  /**
   * The vendor's public key as text, or all keys that have signed licenses in the record. Without it the licenses can't
   * be verified, and neither can the servers' keys.
   */
  readonly vendorKey?: VendorKeys;
  /** License files that were active before the first record, for the case that the record with them was deleted. */
  readonly licenses?: readonly string[];
  /**
   * License files that are active after the last record. They name the newest signer if no earlier license is known.
   */
  readonly licensesAtEnd?: readonly string[];
  /** Whether any number of records at the end may be unsigned. By default, more than servers leave is an error. */
  readonly allowUnsigned?: boolean;
  /** Record number → hash, as an earlier check printed it. */
  readonly known?: ReadonlyMap<number, string>;
  /**
   * Called with every line in order, also after an error. Without it the check ends at the first error. `record` is
   * undefined if the line is not a record.
   */
  readonly visit?: (record: UsageLine | undefined, text: string) => void;
}

/** The result of a check. */
export interface UsageVerdict {
  /** The chain is unbroken, and a server of a vendor-signed license has signed all of it. */
  readonly valid: boolean;
  /** The number of records before the first error. */
  readonly records: number;
  /** The first valid record. Its number is above 1 if older files were deleted. */
  readonly first: UsageMoment | null;
  readonly last: (UsageMoment & { readonly hash: string }) | null;
  /** The number of license changes among the valid records. */
  readonly licenses: number;
  /** The newest signature, and how far it covers the record. */
  readonly signed: UsageSignature | null;
  /** The first record that the newest signature does not cover. */
  readonly unsigned: UsageMoment | null;
  /** The number of records, without signatures, that no server of a vendor-signed license has signed. */
  readonly unsignedRecords: number;
  /** Why records count as unsigned; null if all are signed. */
  readonly unsignedReason: UnsignedReason | null;
  readonly broken: UsageBreak | null;
}

/**
 * Checks a usage record: that no number is missing, the chain of hashes, the licenses, and each server's signature by
 * the active license at that record. It reads the record once, in constant memory.
 *
 * @throws The errors of `verifyLicense`, for `licenses` and `licensesAtEnd`.
 */
export async function checkUsage(
  lines: AsyncIterable<UsageLines> | Iterable<UsageLines>,
  options: UsageCheckOptions = {},
): Promise<UsageVerdict> {
  const check = new UsageCheck(options);
  if (options.licenses !== undefined) await check.signatures.license(options.licenses);
  const { visit } = options;
  let end: UsagePosition = { source: '', line: 1 };
  for await (const { source, line, texts, isOpen = false } of lines) {
    end = { source, line: line + Math.max(0, texts.length - 1) };
    for (const [index, text] of texts.entries()) {
      const record = parseUsageLine(text);
      visit?.(record, text);
      if (check.broken !== undefined) continue;
      const place = { source, line: line + index };
      const isCut = isOpen && index === texts.length - 1;
      // Only licenses and signatures return a promise. A promise for each record would take longer than the rest of the
      // check.
      const pending = record === undefined ? check.refuse(text, place, isCut) : check.take(record, text, place);
      if (pending !== undefined) await pending;
    }
    if (check.broken !== undefined && visit === undefined) break;
  }
  if (options.licensesAtEnd !== undefined) await check.signatures.nameSigner(options.licensesAtEnd);
  return check.end(end);
}

class UsageCheck {
  readonly signatures: SignatureCheck;
  readonly #chain = new ChainCheck();
  readonly #known: ReadonlyMap<number, string>;
  readonly #allowUnsigned: boolean;
  #first: UsageMoment | undefined;
  #last: (UsageMoment & { readonly hash: string }) | undefined;
  #records = 0;
  #licenses = 0;
  broken: UsageBreak | undefined;

  constructor({ vendorKey, known = new Map(), allowUnsigned = false }: UsageCheckOptions) {
    this.signatures = new SignatureCheck(vendorKey);
    this.#known = known;
    this.#allowUnsigned = allowUnsigned;
  }

  take(record: UsageLine, text: string, place: UsagePosition): Promise<void> | undefined {
    this.broken = this.#chain.take(record, text, place);
    if (this.broken !== undefined || this.#chain.isInDoubt) return undefined;
    const { n, hash } = record;
    const known = this.#known.get(n);
    if (known !== undefined && known !== hash) {
      const message = `The hash of record ${n} differs from the known hash. This record or an earlier one was changed.`;
      this.broken = { ...place, code: 'NOT_AS_KNOWN', record: n, message, expected: known, found: hash };
      return undefined;
    }
    if (record.kind === 'license' || record.kind === 'signed') return this.#verify(record, place);
    this.#accept(record);
    return undefined;
  }

  async #verify(record: Extract<UsageLine, { kind: 'license' | 'signed' }>, place: UsagePosition): Promise<void> {
    const { kind } = record;
    this.broken = await (kind === 'license'
      ? this.signatures.takeLicense(record, place)
      : this.signatures.takeSigned(record, place));
    if (this.broken !== undefined) return;
    if (kind === 'license') this.#licenses++;
    this.#accept(record);
  }

  #accept(record: UsageLine): void {
    const { n, at, hash } = record;
    this.signatures.note(record);
    this.#first ??= { record: n, at };
    this.#last = { record: n, at, hash };
    this.#records++;
  }

  /** Reports a line that is not a record. */
  refuse(text: string, place: UsagePosition, isCut: boolean): undefined {
    this.broken = this.#chain.end() ?? notRecord(text, { place, isCut, record: this.#chain.record + 1 });
  }

  end(place: UsagePosition): UsageVerdict {
    this.broken ??= this.#chain.end() ?? this.#missing(place);
    if (!this.#allowUnsigned) this.broken ??= this.signatures.overdue(place);
    const { records: unsignedRecords, reason: unsignedReason } = this.signatures.unsigned();
    return {
      valid: this.broken === undefined && unsignedReason === null,
      records: this.#records,
      first: this.#first ?? null,
      last: this.#last ?? null,
      licenses: this.#licenses,
      signed: this.signatures.newest ?? null,
      unsigned: this.signatures.firstUncovered ?? null,
      unsignedRecords,
      unsignedReason,
      broken: this.broken ?? null,
    };
  }

  #missing(place: UsagePosition): UsageBreak | undefined {
    const [first, last] = [this.#first?.record ?? 0, this.#chain.record];
    if (last === 0)
      return {
        ...place,
        code: 'EMPTY',
        record: 1,
        message: 'There are no records.',
        expected: 'records',
        found: 'none',
      };
    const missing = [...this.#known.keys()].find((known) => known < first || known > last);
    if (missing === undefined) return undefined;
    const where = missing > last ? 'the log was truncated' : 'an older file was deleted';
    return {
      ...place,
      code: 'KNOWN_MISSING',
      record: missing,
      message: `Record ${missing} was seen in an earlier check, but is now missing: ${where}.`,
      expected: `record ${missing}`,
      found: recordsText(first, last),
    };
  }
}

/** The length at which a line is truncated when a message quotes it. */
const shownChars = 60;

function notRecord(
  text: string,
  { place, isCut, record }: { readonly place: UsagePosition; readonly isCut: boolean; readonly record: number },
): UsageBreak {
  const found = text.length > shownChars ? `${text.slice(0, shownChars)}…` : text;
  const facts = { ...place, record, expected: `record ${record}`, found };
  if (isCut && record > 1)
    return {
      ...facts,
      code: 'CUT',
      message: `The file ends in the middle of record ${record}: it was truncated, or a server is still writing it.`,
    };
  const why = text.endsWith('\r')
    ? 'it has Windows line endings, so the file was converted'
    : 'it is corrupted, or this is not a usage file';
  return { ...facts, code: 'NO_RECORD', message: `The line is not a record: ${why}.` };
}
