import { constants, type Stats } from 'node:fs';
import { type FileHandle, open, statfs } from 'node:fs/promises';
import { decodeLicenseFile } from '@lic/core/internal';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { looksLikeSecret, redactedPath, redactedPathAdvice } from '@lic/runtime/internal/files';
import { whyNoPem } from '@lic/runtime/internal/pem';
import { type DecodedText, decodeAnyText, decodeText } from '@lic/text/internal';
import { failureCause } from './failure-cause.ts';
import { type FileKind, fileKinds } from './file-kinds.ts';

/** procfs and sysfs (statfs(2)), where a read may block or never end. */
const virtualFileSystems: ReadonlySet<number> = new Set([0x9fa0, 0x62656572]);

/** A pipe from the shell, such as `<(command)`: it has a writer. */
const shellPipe = /^\/dev\/(?:stdin|fd\/\d+)$/;

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  ENOTDIR: 'no such file',
  ENAMETOOLONG: 'file name too long',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EISDIR: 'it is a directory',
  ENXIO: 'it is a socket',
};

/**
 * Reads a file that the user named. Throws one of `fileRefusals` if it is not a regular file or too large, and
 * the `missing` code of its kind if it can't be opened.
 */
export async function readBytes(path: string, kind: FileKind): Promise<Buffer> {
  const isPipe = shellPipe.test(path);
  // Opening a named pipe would wait for a writer.
  const flags = constants.O_RDONLY | (isPipe ? 0 : (constants.O_NONBLOCK ?? 0));
  let file: FileHandle | undefined;
  try {
    file = await open(path, flags);
    await checkReadable(file, path, kind);
    return await readUpTo(streamOf(file), path, kind);
  } catch (error) {
    if (error instanceof LicError) throw error;
    throw unreadable(path, kind, error);
  } finally {
    await file?.close();
  }
}

/**
 * Reads a text in UTF-8, or in UTF-16 with a byte order mark. Throws like {@link readBytes}, and `FILE_ENCODING` for
 * other encodings.
 */
export async function readText(path: string, kind: FileKind): Promise<string> {
  return decodeText(await readBytes(path, kind), subjectOf(path, kind));
}

/** Like {@link readText}, for a file that has just been opened at `path`. */
export async function readOpenText(file: FileHandle, path: string, kind: FileKind): Promise<string> {
  await checkReadable(file, path, kind);
  return decodeText(await readUpTo(streamOf(file), path, kind), subjectOf(path, kind));
}

/** Like {@link readText}, for standard input. */
export async function readInput(kind: FileKind, input: AsyncIterable<Buffer> = process.stdin): Promise<string> {
  const place = 'on standard input';
  return decodeText(await readUpTo(input, place, kind), subjectOf(place, kind));
}

/** Like {@link readText}, for formats that define no encoding: it also detects Windows-1252. */
export async function readAnyText(path: string, kind: FileKind): Promise<DecodedText> {
  return decodeAnyText(await readBytes(path, kind), subjectOf(path, kind));
}

/** Like {@link readText}, for license files: it accepts every encoding that the clients accept. */
export async function readLicenseText(path: string, kind: FileKind = fileKinds.license): Promise<string> {
  return decodeLicenseFile(await readBytes(path, kind), subjectOf(path, kind));
}

/**
 * Reads certificates or a key for OpenSSL, which does not understand the UTF-16 that Windows PowerShell writes. Throws
 * like {@link readBytes}, and `FILE_ENCODING` for a format that must be converted.
 */
export async function readPem(path: string, kind: FileKind = fileKinds.certificates): Promise<Buffer> {
  const bytes = await readBytes(path, kind);
  const why = whyNoPem(bytes);
  if (why !== undefined) throw refusal(path, kind, why, 'FILE_ENCODING');
  // OpenSSL skips whatever surrounds a block, even bytes that are not text.
  if (bytes.includes('-----BEGIN')) return bytes;
  return Buffer.from(decodeText(bytes, subjectOf(path, kind)));
}

/** The path for a message that wraps this error of reading it. It lacks whatever the error has left out. */
export function shownPathOf(error: unknown, path: string): string {
  const shownPath = error instanceof LicError ? error.details?.['shownPath'] : undefined;
  return typeof shownPath === 'string' ? shownPath : path;
}

/** Names a file at the beginning of a message. */
export function subjectOf(path: string, { name }: FileKind): string {
  return `The ${name} ${path}`;
}

async function checkReadable(file: FileHandle, path: string, kind: FileKind): Promise<void> {
  const stat = await file.stat();
  const why = stat.isDirectory() ? 'it is a directory, not a file' : await whyNoFile(path, stat);
  if (why !== undefined) throw refusal(path, kind, why, 'FILE_NOT_REGULAR');
  if (stat.isFile() && stat.size > kind.bytesMax) throw tooLarge(path, kind);
}

/** Why reading this path might never end. Undefined for a regular file, a directory, or a pipe from the shell. */
export async function whyNoFile(path: string, stat: Stats): Promise<string | undefined> {
  if (stat.isFIFO()) return shellPipe.test(path) ? undefined : 'it is a named pipe, not a file';
  if (!stat.isFile() && !stat.isDirectory()) return 'it is a device, not a file';
  return virtualFileSystems.has((await statfs(path)).type)
    ? 'it is a virtual system file, not a regular file'
    : undefined;
}

function streamOf(file: FileHandle): AsyncIterable<Buffer> {
  return file.createReadStream({ autoClose: false });
}

/** Reads up to the limit, since the size of a pipe or a growing file is unknown. */
async function readUpTo(stream: AsyncIterable<Buffer>, path: string, kind: FileKind): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > kind.bytesMax) throw tooLarge(path, kind);
  }
  return Buffer.concat(chunks);
}

function unreadable(path: string, kind: FileKind, error: unknown): LicError {
  const code = errorCode(error);
  const shownPath = kind.isSecret === true || looksLikeSecret(path) ? redactedPath(path) : path;
  if (shownPath === path) return refusal(path, kind, reasons[code] ?? errorMessage(error), kind.missing ?? code, error);
  // The system's error quotes the path, so only its code is passed on.
  const cause = new LicError(code, code);
  const advice = failureCause(cause) === 'absent' ? ` ${redactedPathAdvice}` : '';
  const message = `${subjectOf(shownPath, kind)} can't be read: ${reasons[code] ?? code}.${advice}`;
  return new LicError(kind.missing ?? code, message, { cause, details: { shownPath } });
}

function tooLarge(path: string, kind: FileKind): LicError {
  return refusal(path, kind, `it exceeds the limit of ${kind.bytesMax} bytes`, 'FILE_TOO_LARGE');
}

function refusal(path: string, kind: FileKind, why: string, code: string, cause?: unknown): LicError {
  return new LicError(code, `${subjectOf(path, kind)} can't be read: ${why}.`, { cause });
}
