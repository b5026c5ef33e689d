import { access, constants, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readLicenseText } from '@lic/common/src/files/read-file.ts';
import { isInReadOnlyMount } from '@lic/common/src/files/read-only-mount.ts';
import { readOwnFile } from '@lic/common/src/files/read-own-file.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { joinLicenses, parseLicense, splitLicenses } from '@lic/core';
import { errorCode, isLicError, LicError } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import { replaceLicenseFile } from './replaced-licenses.ts';

/**
 * The license files of a server. They are read at startup and for a reload, and written when the log has newer
 * licenses.
 */
export interface LicenseSource {
  readonly readLicense: () => Promise<string>;
  readonly writeLicense: (text: string) => Promise<void>;
}

/**
 * The configured license files of a server, read as one text; missing and empty files count as none. New licenses are
 * written to the file that each belongs to. A journal beside the first file completes a write after a crash, so that no
 * reader sees a mix of old and new licenses.
 */
export function licenseFiles(paths: readonly string[]): LicenseSource {
  const [first = '', ...others] = paths;
  // Operations run one after the other: a read during a write would also complete the journal, and a disk that hangs
  // must take only one thread of the pool.
  const queue = new SerialQueue();
  if (others.length === 0)
    return {
      readLicense: () => queue.run(() => read(first)),
      writeLicense: (text) => queue.run(() => refuseReadOnly(first).then(() => replaceLicenseFile(first, text))),
    };
  const journal = join(dirname(first), `.${basename(first)}.next`);
  const changesFor = async (text: string): Promise<readonly { path: string; next: string }[]> => {
    const before = await readEach(paths);
    return assignToFiles(text, before).flatMap((next, at) =>
      before[at] !== undefined && asWritten(splitLicenses(before[at])) === next ? [] : [{ path: paths[at]!, next }],
    );
  };
  const write = async (text: string): Promise<void> => {
    for (const { path, next } of await changesFor(text)) await replaceLicenseFile(path, next);
    await rm(journal, { force: true });
  };
  return {
    readLicense: () =>
      queue.run(async () => {
        const pending = await readOwnFile(journal).catch(asMissing);
        if (pending !== undefined) await write(pending);
        const texts = await readEach(paths);
        const missing = paths.filter((_, at) => texts[at] === undefined);
        // If all files are missing, they are recreated from the log. If only some are missing, the administrator has
        // probably made a mistake.
        if (missing.length > 0 && missing.length < paths.length)
          throw new LicError('CONFIG_INVALID', `These configured license files don't exist: ${missing.join(', ')}.`);
        if (missing.length > 0) return read(first);
        return joinLicenses(texts.flatMap((text) => (text === undefined || text.trim() === '' ? [] : [text])));
      }),
    writeLicense: (text) =>
      queue.run(async () => {
        // A journal that can never be completed would make every later read fail.
        for (const { path } of await changesFor(text)) {
          await refuseReadOnly(path);
          if (dirname(path) !== dirname(journal)) await access(dirname(path), constants.W_OK);
        }
        await replaceFile(journal, text);
        await write(text);
      }),
  };
}

/**
 * Assigns licenses to files. A license stays in its file, or takes the place of a license that it supersedes. Any other
 * license goes to an empty file, or else to the last file.
 */
function assignToFiles(text: string, before: readonly (string | undefined)[]): readonly string[] {
  const ids = before.map(idsIn);
  const files: string[][] = before.map(() => []);
  const others: string[] = [];
  for (const { license, id, supersedes } of licensesIn(text)) {
    const at = [[id], supersedes]
      .map((wanted) => ids.findIndex((had) => had.some((one) => wanted.includes(one))))
      .find((found) => found >= 0);
    if (at === undefined) others.push(license);
    else files[at]!.push(license);
  }
  for (const license of others) (files.find((file) => file.length === 0) ?? files.at(-1)!).push(license);
  return files.map(asWritten);
}

/** A file that is mounted by itself can't be replaced, even if its directory can be written. */
async function refuseReadOnly(path: string): Promise<void> {
  if (await isInReadOnlyMount(path)) throw new LicError('EROFS', `${path} is on a read-only file system.`);
}

/** Callers check the code `ENOENT`. */
function read(path: string): Promise<string> {
  const { name, bytesMax } = fileKinds.license;
  return readLicenseText(path, { name, bytesMax });
}

/** A missing file is undefined. */
async function readEach(paths: readonly string[]): Promise<readonly (string | undefined)[]> {
  const texts: (string | undefined)[] = [];
  for (const path of paths) texts.push(await read(path).catch(asMissing));
  return texts;
}

/** Ignores white space, so that a file is not rewritten because of it. */
function asWritten(licenses: readonly string[]): string {
  return licenses.map((license) => `${license.trim()}\n`).join('');
}

function licensesIn(text: string) {
  return splitLicenses(text).map((license) => {
    const { id, supersedes = [] } = parseLicense(license);
    return { license, id, supersedes };
  });
}

/** A file with an invalid license counts as empty. */
function idsIn(text: string | undefined): readonly string[] {
  try {
    return licensesIn(text ?? '').map(({ id }) => id);
  } catch (error) {
    if (isLicError(error)) return [];
    throw error;
  }
}

function asMissing(error: unknown): undefined {
  if (errorCode(error) === 'ENOENT') return undefined;
  throw error;
}
