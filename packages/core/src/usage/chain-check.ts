import { pluralForm } from '@lic/runtime/internal/text';
import { recordsText, type UsageBreak, type UsagePosition } from './breaks.ts';
import { chainStart, hashesOf } from './chain.ts';
import type { UsageLine } from './records.ts';

/**
 * A record with an unexpected number. The record after it shows what is wrong: a changed number, missing records or a
 * wrong order.
 */
interface Misplaced {
  readonly found: number;
  readonly place: UsagePosition;
}

/** Checks numbers and hashes from record to record, in constant memory. */
export class ChainCheck {
  /** The number of the last valid record; 0 before the first. */
  record = 0;
  /** The hash of the last valid record. */
  hash: string | undefined;
  #misplaced: Misplaced | undefined;

  /**
   * Checks the next record.
   *
   * @param text The line of the record.
   * @returns The error, if there is one. An unexpected number is only reported with the next record, or by {@link end}.
   */
  take(record: UsageLine, text: string, place: UsagePosition): UsageBreak | undefined {
    if (this.#misplaced !== undefined) return this.end(record.n);
    const previous = this.hash ?? (record.n === 1 ? chainStart : record.after);
    if (previous === undefined) return beginningMissing(record, place);
    const expected = this.record + 1;
    if (this.hash !== undefined && record.n !== expected) {
      this.#misplaced = { found: record.n, place };
      return undefined;
    }
    const hashes = hashesOf(previous, text);
    if (hashes === undefined || hashes.found !== hashes.expected || (record.after ?? previous) !== previous)
      return {
        ...place,
        code: 'CHANGED',
        record: record.n,
        message: `Record ${record.n} does not match its hash. It was changed, or the previous record was changed and rehashed.`,
        expected: hashes?.expected ?? 'a hash at its end',
        found: hashes?.found ?? 'none',
      };
    this.record = record.n;
    this.hash = hashes.found;
    return undefined;
  }

  /** Whether the last record has an unexpected number. The next record or {@link end} decides what is wrong. */
  get isInDoubt(): boolean {
    return this.#misplaced !== undefined;
  }

  /**
   * Reports the last record if its number was unexpected.
   *
   * @param next The number of the record after it; undefined if there is none.
   */
  end(next?: number): UsageBreak | undefined {
    if (this.#misplaced === undefined) return undefined;
    const { found, place } = this.#misplaced;
    const record = this.record + 1;
    const facts = { ...place, record, expected: `record ${record}`, found: `record ${found}` };
    if (next === record + 1)
      return { ...facts, code: 'CHANGED', message: `The sequence number of record ${record} was modified.` };
    if (found > record && (next === undefined || next > found)) {
      const [verb, missing] = [pluralForm(found - record, 'is', 'are'), recordsText(record, found - 1)];
      return { ...facts, code: 'MISSING', message: `${capital(missing)} ${verb} missing.` };
    }
    return { ...facts, code: 'OUT_OF_ORDER', message: `Found record ${found} where record ${record} was expected.` };
  }
}

function beginningMissing({ n }: UsageLine, place: UsagePosition): UsageBreak {
  return {
    ...place,
    code: 'BEGINNING_MISSING',
    record: n,
    message: `The first available record is number ${n}, which is in the middle of a file. The earlier records in that file are missing.`,
    expected: 'a first record with the previous hash in "after"',
    found: `record ${n}, which does not`,
  };
}

const capital = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
