import { createReadStream } from 'node:fs';
import { stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { failureCause } from '@lic/common/src/files/failure-cause.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { UsageLines } from '@lic/core';
import { parseBySchema } from '@lic/core/internal';
import { errorCode, errorMessage, isLicError, LicError } from '@lic/interfaces';
import { type BackupHead, backupHeadSchema } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { protectSecret, replaceFileWith } from '@lic/runtime/internal/files';
import { plural } from '@lic/runtime/internal/text';
import * as z from 'zod';

// A backup is a gzip file of JSON lines: a header, the ledger's snapshot in chunks, and the lines of the usage record.
// The gzip checksum covers all of it.
const format = 1;
const formatSchema = z.object({ licBackup: z.int() });
const chunkSchema = z.object({ ledger: z.string() });
/** The longest line contains a policy. */
export const backupLineCharsMax = 16 * 1024 * 1024;
/** How much a backup may have beyond the records that its header counts. A damaged usage file can add some lines. */
export const backupSurplusLimits = { linesMax: 100_000, charsMax: 64 * 1024 * 1024 } as const;
/** Only a few chunks of a snapshot are shorter. */
const chunkLineCharsMin = 100;

const stoppedSchema = z.object({
  /** Positions are comparable only within one instance of a triad. */
  instance: z.string(),
  /** The position of the last entry of the log that the backup was made from. */
  term: z.int(),
  index: z.int(),
  /** The identity keys of the servers whose logs have been compared. */
  compared: z.array(z.string()),
});
const stoppedPartSchema = z.object({ stopped: stoppedSchema.optional() });

/** The header of a backup file. Only `lic backup --stopped` writes `stopped`. */
export type FileHead = BackupHead & z.infer<typeof stoppedPartSchema>;

export const headLine = (head: FileHead): string => JSON.stringify({ licBackup: format, ...head });

/** `chunk`: in base64. */
export const ledgerLine = (chunk: string): string => JSON.stringify({ ledger: chunk });

/**
 * Writes a backup durably, readable only by its owner. It replaces an older backup at `path` only after `verify` has
 * read it back.
 *
 * @throws The errors of `pages` and `verify`; `USAGE` if `path` is some other file; disk errors.
 */
export async function writeBackup<Verified>(
  path: string,
  pages: AsyncIterable<readonly string[]>,
  verify: (draft: string) => Promise<Verified>,
): Promise<Verified> {
  const found = await stat(path).catch((cause: unknown) => {
    if (failureCause(cause) !== 'absent')
      throw new LicError(errorCode(cause), `${path} can't be written: ${errorMessage(cause)}`, { cause });
  });
  const isFree = found === undefined || (found.isFile() && found.size === 0);
  if (!isFree)
    await readBackupHead(path).catch((error: unknown) => {
      if (error instanceof Error && failureCause(error) === 'system')
        throw usageError(`${path} can't be read, so it was not overwritten: ${errorMessage(error.cause)}`);
      throw usageError(`${path} exists and is not a backup, so it was not overwritten. Specify another file.`);
    });
  await protectSecret(path);
  const draft = join(dirname(path), `.${basename(path)}.${process.pid}.new`);
  async function* texts() {
    for await (const lines of pages) if (lines.length > 0) yield `${lines.join('\n')}\n`;
  }
  try {
    return await replaceFileWith(path, { runtime, draft, mode: 'private' }, async (file) => {
      await pipeline(texts(), createGzip(), (packed: AsyncIterable<Uint8Array>) => writeFile(file, packed));
      return verify(draft);
    });
  } catch (error) {
    if (isLicError(error)) throw error;
    const why = errorCode(error) === 'ENOENT' ? 'its directory does not exist.' : errorMessage(error);
    throw new LicError(errorCode(error), `${path} can't be written: ${why}`, { cause: error });
  }
}

/** Throws `BACKUP_INVALID`. */
export async function readBackupHead(path: string): Promise<FileHead> {
  try {
    for await (const [line = ''] of linesIn(path)) {
      const value: unknown = JSON.parse(line);
      const { licBackup } = formatSchema.parse(value);
      if (licBackup === format) return { ...backupHeadSchema.parse(value), ...stoppedPartSchema.parse(value) };
      throw invalidBackup(path, `it uses format ${licBackup}. Use the version of lic that wrote it.`);
    }
  } catch (error) {
    if (isLicError(error)) throw error;
  }
  throw invalidBackup(path, 'it was not written by lic backup.');
}

/** Undefined if the file is not a backup. */
export function backupHeadIn(path: string): Promise<FileHead | undefined> {
  return readBackupHead(path).catch(() => undefined);
}

const isLedgerLine = (line: string): boolean => line.startsWith('{"ledger":');
/** Also true for a line that was damaged on the servers. */
const isUsageLine = (line: string): boolean => !isLedgerLine(line) && !line.startsWith('{"licBackup":');

/** The snapshot of the ledger. */
export async function* ledgerChunksIn(path: string): AsyncGenerator<Uint8Array> {
  for await (const lines of linesIn(path))
    for (const line of lines) {
      if (isUsageLine(line)) return;
      if (isLedgerLine(line)) yield Buffer.from(parseBySchema(chunkSchema, JSON.parse(line)).ledger, 'base64');
    }
}

/** The usage record. It reads the file to its end, so it throws `BACKUP_INVALID` for any damage. */
export async function* usageLinesIn(path: string): AsyncGenerator<readonly string[]> {
  const { records } = await readBackupHead(path);
  let counted = 0;
  let surplusChars = 0;
  let hasUsageBegun = false;
  for await (const lines of linesIn(path)) {
    for (const line of lines) {
      hasUsageBegun ||= isUsageLine(line);
      if (!hasUsageBegun && line.length >= chunkLineCharsMin) continue;
      if (++counted > records) surplusChars += line.length;
    }
    if (counted - records > backupSurplusLimits.linesMax || surplusChars > backupSurplusLimits.charsMax)
      throw invalidBackup(path, `it contains far more than its ${plural(records, 'usage record')}.`);
    yield lines.filter(isUsageLine);
  }
}

/** The usage record with the numbers of its lines, for a check. */
export async function* usageRecordIn(source: string): AsyncGenerator<UsageLines> {
  let line = 1;
  for await (const texts of usageLinesIn(source)) {
    yield { source, line, texts };
    line += texts.length;
  }
}

async function* linesIn(path: string): AsyncGenerator<readonly string[]> {
  try {
    // It is read several times, which a pipe does not allow.
    if (!(await stat(path)).isFile()) throw invalidBackup(path, 'it is not a regular file.');
    const unpacked = createGunzip({ chunkSize: 256 * 1024 }).setEncoding('utf8');
    // Errors of the pipeline surface in the loop below.
    pipeline(createReadStream(path), unpacked).catch(() => {});
    let rest = '';
    for await (const text of unpacked) {
      const lines = String(text).split('\n');
      lines[0] = `${rest}${lines[0]}`;
      rest = lines.pop() ?? '';
      if (rest.length > backupLineCharsMax) throw invalidBackup(path, 'it contains a line that is too long.');
      if (lines.length > 0) yield lines;
    }
  } catch (error) {
    if (isLicError(error)) throw error;
    const why = errorMessage(error);
    throw invalidBackup(
      path,
      errorCode(error).startsWith('Z_') ? `it is damaged or not a backup (${why}).` : why,
      error,
    );
  }
}

export function invalidBackup(path: string, why: string, cause?: unknown): LicError {
  return new LicError('BACKUP_INVALID', `The backup ${path} can't be used: ${why}`, { cause });
}
