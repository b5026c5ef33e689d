import { dayMs } from '@lic/runtime/internal/durations';

/**
 * The most records in a file, about 30 MB. A new file also begins with each UTC day. Both follow from two consecutive
 * records alone, so all servers have the same files.
 */
export const usageFileRecordsMax = 100_000;

/** The fewest digits of a record number in a file name. With leading zeros, names sort like the records. */
const nameDigits = 12;
const namePattern = /^(\d{4,6}-\d\d-\d\d)-(\d{12,16})\.jsonl$/;

/**
 * Whether record `n` is the first of a file.
 *
 * @param atMs License time of the record, UTC milliseconds.
 * @param previousAtMs License time of the previous record, UTC milliseconds.
 */
export function beginsUsageFile(n: number, atMs: number, previousAtMs: number): boolean {
  return (n - 1) % usageFileRecordsMax === 0 || Math.floor(atMs / dayMs) !== Math.floor(previousAtMs / dayMs);
}

/** The name of the file that begins with record `n`: `2026-12-17-000000000001.jsonl`. */
export function usageFileName(n: number, atMs: number): string {
  const day = new Date(atMs).toISOString().replace(/T.*$/, '').replace(/^\+/, '');
  return `${day}-${String(n).padStart(nameDigits, '0')}.jsonl`;
}

/**
 * Parses a file name into its UTC day and the number of its first record.
 *
 * @returns Undefined if it is not the name of a usage record's file.
 */
export function readUsageFileName(name: string): { readonly day: string; readonly first: number } | undefined {
  const found = namePattern.exec(name);
  return found === null ? undefined : { day: found[1]!, first: Number(found[2]) };
}
