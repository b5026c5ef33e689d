import { readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import type { JournalEntry } from '../journal/entries.ts';
import { conflictMarker, parseLine } from '../journal/lines.ts';
import { damageOf, type OnDamaged, skipDamaged } from '../store/faults.ts';
import { ifMissing } from './durable-files.ts';
import { customerJournal, journalsName, layoutLine } from './layout.ts';

const newline = 0x0a;

interface ParseOptions {
  readonly skipsConflictMarkers?: boolean;
  readonly onDamaged?: OnDamaged;
}

/** Whether a line is the layout's, or a start of it that no entry has. */
const isLayoutLine = (line: string): boolean => line.startsWith('{"type":"la') && layoutLine.startsWith(line);

/** Reads a file. The call is synchronous, which takes a fraction of the CPU time for small files. */
export function readIfPresent(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch (error) {
    return ifMissing(undefined)(error);
  }
}

/** As {@link readIfPresent}, but a missing file counts as empty. */
export function readBytes(path: string): Buffer {
  return readIfPresent(path) ?? Buffer.alloc(0);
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
export function* parseLines(
  journal: Buffer,
  path: string,
  { skipsConflictMarkers = false, onDamaged }: ParseOptions = {},
) {
  for (let start = 0, number = 1; start < journal.length; number++) {
    const end = journal.indexOf(newline, start);
    const bytes = journal.subarray(start, end === -1 ? undefined : end);
    start += bytes.length + 1;
    const line = bytes.toString().trim();
    if (line === '' || isLayoutLine(line) || (skipsConflictMarkers && conflictMarker.test(line))) continue;
    try {
      yield { entry: parseLine(line, number, path), bytes };
    } catch (error) {
      skipDamaged(error, onDamaged);
    }
  }
}

/** The entries of a journal. Throws `JOURNAL_INVALID`. */
export function readEntries(path: string, journal = readBytes(path)): JournalEntry[] {
  return Array.from(parseLines(journal, path), ({ entry }) => entry);
}

/** As {@link readEntries}, but it also refuses an entry that a look-up of its customer would not find. */
export function readCustomerEntries(office: string, file: string): JournalEntry[] {
  try {
    return readOwnEntries(office, file);
  } catch (error) {
    if (!['JOURNAL_INVALID', 'EACCES', 'EIO'].includes(errorCode(error))) throw error;
    throw damageOf(basename(file, '.jsonl'), errorMessage(error));
  }
}

function readOwnEntries(office: string, file: string): JournalEntry[] {
  const path = join(office, file);
  const entries = readEntries(path);
  for (const customer of new Set(entries.flatMap((entry) => (entry.type === 'edition' ? [] : entry.customer))))
    if (customerJournal(customer) !== file)
      throw new LicError(
        'JOURNAL_INVALID',
        `The journal ${path} contains entries for ${customer}. Move those entries to ${customerJournal(customer)}.`,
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
