import { sha256Hex, type UsageLine } from '@lic/core';
import { chainStart, hashesOf, parseUsageLine } from '@lic/core/internal';
import { errorCode, type FileSystem, LicError, type OpenFile } from '@lic/interfaces';
import type { FirstRecords } from './old-files.ts';

/** How much is read at a time, bytes. */
const readBytes = 64 * 1024;
const lineFeed = 10;
const timeRecordBytesMax = 1_024;

/** A line of a file with its byte offsets. */
export interface FileLine {
  readonly text: string;
  readonly fromByte: number;
  /** The offset after its line feed. */
  readonly toByte: number;
}

/** Yields the lines of a file between two offsets. An incomplete last line is left out. */
export async function* linesOf(
  file: Pick<OpenFile, 'read'>,
  fromByte: number,
  endByte: number,
): AsyncGenerator<FileLine, undefined> {
  const decoder = new TextDecoder();
  let rest = new Uint8Array(0);
  let restAt = fromByte;
  for (let at = fromByte; at < endByte; ) {
    const buffer = new Uint8Array(rest.length + Math.min(readBytes, endByte - at));
    buffer.set(rest);
    const count = await file.read(buffer.subarray(rest.length), buffer.length - rest.length, at);
    if (count === 0) return;
    at += count;
    const bytes = buffer.subarray(0, rest.length + count);
    let begin = 0;
    // The bytes left over from the previous read have no line feed.
    for (let end = bytes.indexOf(lineFeed, rest.length); end >= 0; end = bytes.indexOf(lineFeed, begin)) {
      const text = decoder.decode(bytes.subarray(begin, end));
      yield { text, fromByte: restAt + begin, toByte: restAt + end + 1 };
      begin = end + 1;
    }
    rest = bytes.slice(begin);
    restAt += begin;
  }
}

/** The part of a file in which each line follows from the one before. */
export interface ValidPart {
  /** Its last record; undefined if it has none. */
  readonly last: { readonly n: number; readonly hash: string; readonly text: string } | undefined;
  /** The offset at which that record ends. */
  readonly bytes: number;
  readonly sizeBytes: number;
}

/** Reads a file from its start up to the first line that does not follow from the one before. */
export async function validPartOf(file: OpenFile, first: number): Promise<ValidPart> {
  const sizeBytes = await file.sizeBytes();
  let last: ValidPart['last'];
  let bytes = 0;
  for await (const { text, toByte } of linesOf(file, 0, sizeBytes)) {
    const n = last === undefined ? first : last.n + 1;
    const before = last?.hash ?? beforeFirst(text);
    const hashes = hashesOf(before, text);
    // A file that begins in the middle of a day does not have the hash before its first line, so that line is taken
    // unchecked.
    const isValid = hashes !== undefined && (hashes.found === hashes.expected || (last === undefined && before === ''));
    if (!isValid || numberOf(text) !== n) break;
    last = { n, hash: hashes.found, text };
    bytes = toByte;
  }
  return { last, bytes, sizeBytes };
}

/**
 * Whether the end of a file, from this offset on, is no more than the beginning of one line, as an interrupted write
 * leaves it.
 */
export async function isTornLine(file: OpenFile, fromByte: number): Promise<boolean> {
  const bytes = new Uint8Array(Math.min(readBytes, (await file.sizeBytes()) - fromByte));
  const count = await file.read(bytes, bytes.length, fromByte);
  const isAll = count === bytes.length && count < readBytes;
  return isAll && !/\n|"hash":"[0-9a-f]{64}"\}/.test(new TextDecoder().decode(bytes));
}

/**
 * Where record `n` begins in a file. If it is missing or damaged: where the record before it ends. Damage may have
 * split or joined lines.
 */
export async function offsetOf(file: Pick<OpenFile, 'read'>, n: number, endByte: number): Promise<number> {
  let before = { n: 0, toByte: 0 };
  for await (const { text, fromByte, toByte } of linesOf(file, 0, endByte)) {
    const found = numberOf(text);
    if (found === n) return fromByte;
    if (found < n && found > before.n) before = { n: found, toByte };
  }
  return before.toByte;
}

/** A hash of a file's content, and its size. */
export async function digestOf(
  fileSystem: FileSystem,
  path: string,
): Promise<{ readonly digest: string; readonly bytes: number }> {
  const file = await fileSystem.open(path, 'read');
  try {
    const buffer = Buffer.alloc(readBytes);
    for (let digest = chainStart, bytes = 0; ; ) {
      const count = await file.read(buffer, buffer.length, bytes);
      if (count === 0) return { digest, bytes };
      digest = sha256Hex(digest + buffer.toString('base64', 0, count));
      bytes += count;
    }
  } finally {
    await file.close();
  }
}

/** The number in a line; 0 if it has none. */
export function numberOf(line: string): number {
  return Number(/^\{"n":(\d{1,16}),/.exec(line)?.[1] ?? 0);
}

/** The hash before the first line of a file; '' if the line does not have it. */
export function beforeFirst(line: string): string {
  return /^\{"n":\d{1,16},"after":"([0-9a-f]{64})"/.exec(line)?.[1] ?? (numberOf(line) === 1 ? chainStart : '');
}

/** The license time of a line, UTC ms. */
export function timeOf(line: string): number {
  return Date.parse((JSON.parse(line) as UsageLine).at);
}

/** The first record of each file, if it is as short as those about license time. */
export async function firstRecordsOf(
  fileSystem: FileSystem,
  folder: string,
  names: readonly string[],
): Promise<FirstRecords> {
  const records = new Map<string, UsageLine | undefined>();
  for (const name of names) {
    // Whoever removes files by hand must not stop retention.
    const file = await fileSystem.open(`${folder}/${name}`, 'read').catch((error: unknown) => {
      if (errorCode(error) !== 'ENOENT') throw error;
    });
    if (file === undefined) continue;
    try {
      const { value } = await linesOf(file, 0, timeRecordBytesMax).next();
      records.set(name, parseUsageLine(value?.text ?? ''));
    } finally {
      await file.close();
    }
  }
  return records;
}

/** Copies the beginning of a file into another one and syncs it. */
export async function copyPart(
  fileSystem: FileSystem,
  { from, to, bytes }: { readonly from: string; readonly to: string; readonly bytes: number },
): Promise<void> {
  const source = await fileSystem.open(from, 'read');
  try {
    const target = await fileSystem.open(to, 'replace');
    try {
      const buffer = new Uint8Array(readBytes);
      for (let at = 0; at < bytes; ) {
        const count = await source.read(buffer, Math.min(buffer.length, bytes - at), at);
        if (count === 0) throw new LicError('EIO', `${from} was truncated.`);
        await writeAll(target, buffer.subarray(0, count), at);
        at += count;
      }
      await target.sync();
    } finally {
      await target.close();
    }
  } finally {
    await source.close();
  }
}

/** Writes all bytes: a write may be short without an error. */
export async function writeAll(file: OpenFile, bytes: Uint8Array, at: number): Promise<void> {
  for (let done = 0; done < bytes.length; ) {
    const count = await file.write(bytes, done, bytes.length - done, at + done);
    if (count === 0) throw new LicError('EIO', 'Could not write to the file: 0 bytes were written.');
    done += count;
  }
}
