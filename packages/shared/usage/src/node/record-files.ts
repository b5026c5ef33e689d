import { isUtf8 } from 'node:buffer';
import { createReadStream, type Stats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import type { UsageLines } from '@lic/core';
import { readUsageFileName } from '@lic/core/internal';
import { errorMessage, LicError } from '@lic/interfaces';

/** Each read allocates this much, however small its file is. Larger buffers cause frequent full garbage collections. */
const chunkBytes = 65_536;
/** A limit above the longest record, which holds the maximum number of licenses. A longer line is not a record. */
export const lineBytesMax = 16 * 1_048_576;
/** The usage record within a server's data directory. */
const usageFolder = 'usage';
const gzipSuffix = '.gz';

export interface ReadOptions {
  /** Called before a path is opened. Returns why the path must not be read (a device may never end), or undefined. */
  readonly whyRefused?: (path: string, stats: Stats) => Promise<string | undefined>;
}

/**
 * Reads the lines of a usage record from the given files and directories, in order; `-` is standard input. In a
 * directory, the files with record file names are read in record order. For a server's data directory, its `usage`
 * subdirectory is read. Files that end in `.gz` are decompressed.
 *
 * @throws `USAGE` if a file can't be read or a directory has no record files.
 */
export async function* linesOfPaths(paths: readonly string[], options: ReadOptions = {}): AsyncGenerator<UsageLines> {
  for (const path of inRecordOrder(paths)) for (const file of await filesOf(path, options)) yield* linesOfFile(file);
}

/** A shell expands `*.jsonl` in the order of names, whose days go back at a reset of license time. */
function inRecordOrder(paths: readonly string[]): readonly string[] {
  const isNext = (path: string, last = path): boolean => dirname(path) === dirname(last) && path >= last;
  const isExpanded = paths.every((path, at) => firstOf(path) !== undefined && isNext(path, paths[at - 1]));
  return isExpanded ? paths.toSorted((a, b) => firstOf(a)! - firstOf(b)!) : paths;
}

const firstOf = (path: string): number | undefined => readUsageFileName(basename(path, gzipSuffix))?.first;

/** The files of a directory in the order of their records, or the file itself. */
export async function filesOf(path: string, options: ReadOptions = {}): Promise<readonly string[]> {
  const names = path === '-' ? undefined : await namesIn(path, options);
  if (names === undefined) return [path];
  const files = names.flatMap((name) => {
    const first = firstOf(name);
    return first === undefined ? [] : [{ file: join(path, name), first }];
  });
  if (files.length > 0) return files.sort((a, b) => a.first - b.first).map(({ file }) => file);
  if (names.includes(usageFolder)) return filesOf(join(path, usageFolder), options);
  throw new LicError(
    'USAGE',
    `${path} contains no usage record files. Expected names such as 2026-12-17-000000000001.jsonl.`,
  );
}

/** Undefined if it is not a directory. */
async function namesIn(path: string, { whyRefused }: ReadOptions): Promise<readonly string[] | undefined> {
  try {
    const found = await stat(path);
    const why = await whyRefused?.(path, found);
    if (why !== undefined) throw new Error(why);
    return found.isDirectory() ? await readdir(path) : undefined;
  } catch (error) {
    throw unreadable(path, error);
  }
}

function unreadable(path: string, error: unknown): Error {
  return new LicError('USAGE', `The usage record ${path} can't be read: ${errorMessage(error)}`);
}

async function* linesOfFile(path: string): AsyncGenerator<UsageLines> {
  const file: Readable = path === '-' ? process.stdin : createReadStream(path, { highWaterMark: chunkBytes });
  const source = path === '-' ? 'standard input' : path;
  const unpacked = path.endsWith(gzipSuffix) ? file.pipe(createGunzip({ chunkSize: chunkBytes })) : file;
  // Pipes don't forward errors.
  file.on('error', (error) => unpacked.destroy(error));
  try {
    yield* linesOf(source, unpacked);
  } catch (error) {
    throw unreadable(source, error);
  } finally {
    file.destroy();
  }
}

const lineFeed = 0x0a;

/** Splits bytes into lines. */
export async function* linesOf(source: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<UsageLines> {
  let line = 1;
  let partial: Uint8Array[] = [];
  let partialBytes = 0;
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf(lineFeed);
    if (end >= 0) {
      const texts = textsOf(Buffer.concat([...partial, chunk.subarray(0, end)]));
      yield { source, line, texts };
      line += texts.length;
      partial = [];
      partialBytes = 0;
    }
    partial.push(chunk.subarray(end + 1));
    partialBytes += chunk.length - end - 1;
    if (partialBytes > lineBytesMax) break;
  }
  if (partialBytes > 0 || line === 1) {
    const rest = Buffer.concat(partial);
    yield { source, line, texts: rest.length === 0 ? [] : textsOf(rest), isOpen: true };
  }
}

function textsOf(bytes: Buffer): readonly string[] {
  if (isUtf8(bytes)) return bytes.toString().split('\n');
  // Invalid UTF-8 decodes to U+FFFD, which may also occur in a valid record. Putting one at the start of the line makes
  // sure that the record is invalid.
  return bytes
    .toString('latin1')
    .split('\n')
    .map((text) => Buffer.from(text, 'latin1'))
    .map((line) => (isUtf8(line) ? line.toString() : `\uFFFD${line.toString()}`));
}
