import type { AddedLine } from '@lic/core';
import { hashesOf, usageFileName } from '@lic/core/internal';
import { beforeFirst, numberOf } from './record-file.ts';
import { markOf } from './usage-mark.ts';

/** The last record of a chain. `hash` is '' if that record is missing or damaged. */
export interface ChainEnd {
  readonly records: number;
  readonly hash: string;
}

/**
 * Whether a line is the record after `end`. After an unknown hash only the first line of a file can be verified, so any
 * other line is accepted unchecked.
 */
export function follows(line: string, end: ChainEnd): boolean {
  if (numberOf(line) !== end.records + 1) return false;
  const before = end.hash || beforeFirst(line);
  if (before === '') return markOf(line) !== undefined;
  const hashes = hashesOf(before, line);
  return hashes !== undefined && hashes.found === hashes.expected;
}

/** The end of the chain whose last record is this line. */
export function endAt(line: string): ChainEnd {
  return { records: numberOf(line), hash: hashesOf('', line)?.found ?? '' };
}

/** The consecutive lines that continue the chain. Lines before the first of them are skipped. */
export function followers(texts: readonly string[], end: ChainEnd): readonly string[] {
  const first = texts.findIndex((text) => follows(text, end));
  if (first < 0) return [];
  let to = first + 1;
  while (to < texts.length && follows(texts[to]!, endAt(texts[to - 1]!))) to++;
  return texts.slice(first, to);
}

/**
 * Whether the chain can begin again with this line, after record `lost` was found missing or damaged. The line's own
 * number may be damaged, so `nextNumber`, the number of the following line, has to confirm it.
 */
export function resumes(line: string, nextNumber: number, lost: number): boolean {
  const n = numberOf(line);
  return n > lost && nextNumber === n + 1 && follows(line, { records: n - 1, hash: '' });
}

/**
 * The number of the first record after `lost` that a server may have, judging by the page that it returned for `lost`.
 */
export function nextReadable(
  { first, records, lines }: { readonly first: number; readonly records: number; readonly lines: readonly string[] },
  lost: number,
): number {
  if (first > lost) return first;
  // The server has skipped the rest of its records itself.
  if (lines.every((line) => numberOf(line) === lost - 1)) return Math.max(records, lost) + 1;
  const found = lines.find((line, at) => {
    const next = lines[at + 1];
    return resumes(line, next === undefined ? records + 1 : numberOf(next), lost);
  });
  return found === undefined ? lost + 1 : numberOf(found);
}

/**
 * Prepares a valid line for writing. The line begins a new file if it carries the preceding hash, or if it comes after
 * a gap.
 */
export function addedLineOf(line: string, isAfterGap = false): AddedLine {
  const n = numberOf(line);
  const beginsFile = isAfterGap || beforeFirst(line) !== '';
  return beginsFile ? { n, line, file: usageFileName(n, markOf(line)?.atMs ?? 0) } : { n, line };
}
