import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { licenseLimits } from '@lic/core/internal';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { isLicenseFileName } from './find-settings.ts';

/** The most license files in one directory. */
export const directoryFilesMax = 256;

/** The content of a file, or why it can't be read. */
export interface LicenseFile {
  readonly path: string;
  readonly content: Buffer | LicError;
}

/** What a path may be. A `licenseDirectory` may also be missing, empty or closed to the user. */
type PathKind = 'file' | 'fileOrDirectory' | 'licenseDirectory';

/** Errors of the system that say nothing about the file, such as those of a file server that is down. */
const outage = /^E(?:[MN]FILE|IO|STALE|BUSY|AGAIN|NOMEM|TIMEDOUT|NOTCONN|(?:HOST|NET)(?:DOWN|UNREACH))$|^UNKNOWN$/;

/** Reads the license files at an absolute path. During an outage, the result is what was read `before`. */
export async function readLicenseFiles(
  path: string,
  kind: PathKind,
  before: readonly LicenseFile[] = [],
): Promise<readonly LicenseFile[]> {
  try {
    if (kind === 'licenseDirectory') return await readDirectory(path, 0, before);
    const stats = await stat(path);
    if (stats.isDirectory() && kind !== 'file') return await readDirectory(path, 1, before);
    if (!stats.isFile() || stats.size > licenseLimits.textBytesMax)
      throw new Error(`it is not a file of at most ${licenseLimits.textBytesMax} bytes`);
    return [{ path, content: await readFile(path) }];
  } catch (cause) {
    const code = errorCode(cause);
    if (outage.test(code) && before.length > 0) return before;
    if (kind === 'licenseDirectory' && ['ENOENT', 'ENOTDIR', 'EACCES', 'EPERM'].includes(code)) return [];
    const message = `Cannot read a license from ${path}: ${errorMessage(cause).replace(/\.$/, '')}.`;
    return [{ path, content: new LicError('LICENSE_UNREADABLE', message, { cause }) }];
  }
}

async function readDirectory(directory: string, filesMin: number, before: readonly LicenseFile[]) {
  const names = (await readdir(directory)).filter(isLicenseFileName).sort();
  if (names.length < filesMin || names.length > directoryFilesMax)
    throw new Error(`expected ${filesMin} to ${directoryFilesMax} files *.lic, found ${names.length}`);
  const files: LicenseFile[] = [];
  for (const path of names.map((name) => join(directory, name))) {
    const known = before.filter((file) => file.path === path);
    files.push(...(await readLicenseFiles(path, 'file', known)));
  }
  return files;
}
