import { readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { inWords } from '@lic/core';
import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { ifMissing } from './durable-files.ts';
import { type JournalEntry, journalEntrySchema } from './entries.ts';
import { customerJournal, journalsName, layoutLine } from './layout.ts';

const newline = 0x0a;
const conflictMarker = /^(?:<{7}|\|{7}|={7}|>{7})/;

/**
 * Reads a file; a missing one counts as empty. The call is synchronous, which takes a fraction of the CPU time for
 * small files.
 */
export function readBytes(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    return ifMissing(Buffer.alloc(0))(error);
  }
}

/** A journal with further lines. */
export function withLines(journal: Buffer, lines: readonly string[]): Buffer {
  const separator = journal.length === 0 || journal.at(-1) === newline ? '' : '\n';
  return Buffer.concat([journal, Buffer.from(`${separator}${lines.map((line) => `${line}\n`).join('')}`)]);
}

/**
 * Parses a journal: one JSON object per line. It may be longer than a string can be.
 *
 * @throws `JOURNAL_INVALID`, with the number of the first invalid line.
 */
export function* parseLines(journal: Buffer, path: string, { skipsConflictMarkers = false } = {}) {
  for (let start = 0, number = 1; start < journal.length; number++) {
    const end = journal.indexOf(newline, start);
    const bytes = journal.subarray(start, end === -1 ? undefined : end);
    start += bytes.length + 1;
    const line = bytes.toString().trim();
    if (line === '' || line === layoutLine || (skipsConflictMarkers && conflictMarker.test(line))) continue;
    const entry = parseEntry(line);
    if (typeof entry === 'string')
      throw new LicError('JOURNAL_INVALID', `Line ${number} of the journal ${path} ${entry}.`);
    yield { entry, bytes };
  }
}

/** The entries of a journal. Throws `JOURNAL_INVALID`. */
export function readEntries(path: string, journal = readBytes(path)): JournalEntry[] {
  return Array.from(parseLines(journal, path), ({ entry }) => entry);
}

/** As {@link readEntries}, but it also refuses an entry that a look-up of its customer would not find. */
export function readCustomerEntries(office: string, file: string): JournalEntry[] {
  const path = join(office, file);
  const entries = readEntries(path);
  for (const customer of new Set(entries.flatMap((entry) => (entry.type === 'edition' ? [] : entry.customer))))
    if (customerJournal(customer) !== file)
      throw new LicError(
        'JOURNAL_INVALID',
        `The journal ${path} has lines of ${customer}. Move them to ${customerJournal(customer)}.`,
      );
  return entries;
}

/** The shards that an office has. */
export async function shardsIn(office: string): Promise<string[]> {
  return (await readdir(join(office, journalsName))).filter((name) => /^[\da-f]{2}$/.test(name));
}

/** The journals of a shard, as paths below the office directory. */
export async function journalsIn(office: string, shard: string): Promise<string[]> {
  const names = await readdir(join(office, journalsName, shard)).catch(ifMissing([]));
  return names.filter((name) => /^\w.*\.jsonl$/.test(name)).map((name) => `${journalsName}/${shard}/${name}`);
}

/** The compiled entry schema, since validation is a large part of the time that listing customers takes. */
let compiledSchema: typeof journalEntrySchema | undefined;

/** The entry, or what is wrong with the line. */
function parseEntry(line: string): JournalEntry | string {
  if (conflictMarker.test(line))
    return 'is the marker of a merge conflict. Keep the lines of both sides, and remove the markers';
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    return 'is not JSON. Restore the line from version control';
  }
  compiledSchema ??= z.compile(journalEntrySchema);
  if (z.validate(compiledSchema, value)) return value;
  const [issue] = journalEntrySchema.safeParse(value, inWords).error?.issues ?? [];
  const problem = issue?.path.length ? `has an invalid "${issue.path.join('.')}"` : 'is not an entry';
  return `${problem}: ${issue?.message}. Restore the line from version control, or upgrade if a newer lic wrote it`;
}
