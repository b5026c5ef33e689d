import { closeSync, openSync, readSync } from 'node:fs';
import { constants, gunzipSync } from 'node:zlib';
import { parseUsageLine } from '@lic/core/internal';
import { type Shift, ShiftFinder } from '../time/shifts.ts';
import { visitLines } from './summary.ts';

/** The record of a reset fits, also behind the header of a compressed file. */
const headBytes = 2_048;
const isAboutTime = (text: string): boolean => text.includes('"kind":"clock"') || text.includes('"kind":"timeReset"');

interface NamedFile {
  readonly path: string;
  /** The day and the first record, as its name has them. */
  readonly day: string | undefined;
  readonly first: number;
}

/** The last result. Its key has the hashes of the resets, which cover all earlier records. */
let known: { readonly key: string; readonly shifts: readonly Shift[] } | undefined;

/** The shifts of a record. A reset begins a file, so only the files around a wrong step, up to its reset, are read. */
export async function shiftsOfFiles(files: readonly NamedFile[]): Promise<readonly Shift[]> {
  if (files.some(({ day }) => day === undefined)) return shiftsIn(files);
  const needed = new Set<NamedFile>();
  const hashes: string[] = [];
  for (const [at, { path }] of files.entries()) {
    const reset = resetAtStartOf(path);
    if (reset === undefined) continue;
    // A step without a record is assumed at a change of day, before both the step's number and the new time.
    const before = files.filter(({ first }) => first < reset.step);
    const stepDay = before.at(-1)?.day ?? '';
    const lastRight = before.findLastIndex(({ day = '' }) => day < stepDay && day < reset.at.slice(0, day.length));
    for (const file of files.slice(Math.max(0, lastRight), at + 1)) needed.add(file);
    hashes.push(reset.hash);
  }
  if (needed.size === 0) return [];
  const read = files.filter((file) => needed.has(file));
  const key = [...hashes, ...read.map(({ path }) => path)].join('\n');
  const shifts = known?.key === key ? known.shifts : await shiftsIn(read);
  known = { key, shifts };
  return shifts;
}

async function shiftsIn(files: readonly NamedFile[]): Promise<readonly Shift[]> {
  const finder = new ShiftFinder();
  const visit = (texts: readonly string[]): boolean => {
    const wanted = texts.filter((text, at) => at === 0 || at === texts.length - 1 || isAboutTime(text));
    for (const record of wanted.map(parseUsageLine)) if (record !== undefined) finder.take(record);
    return true;
  };
  for (const { path } of files) await visitLines(path, visit);
  return finder.shifts;
}

/** Synchronous, because a query opens hundreds of files, and waiting would take longer than reading. */
function resetAtStartOf(path: string) {
  try {
    const bytes = headOf(path);
    const text = (path.endsWith('.gz') ? gunzipSync(bytes, { finishFlush: constants.Z_SYNC_FLUSH }) : bytes).toString();
    const line = text.slice(0, text.indexOf('\n'));
    const record = isAboutTime(line) ? parseUsageLine(line) : undefined;
    return record?.kind === 'timeReset' ? record : undefined;
  } catch {
    // The query fails later if it needs this file.
    return undefined;
  }
}

function headOf(path: string): Buffer {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.allocUnsafe(headBytes);
    return bytes.subarray(0, readSync(file, bytes, 0, headBytes, 0));
  } finally {
    closeSync(file);
  }
}
