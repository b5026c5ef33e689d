import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { licenseLimits, splitLicenses } from '@lic/core';
import { decodeText, errorMessage, LicError } from '@lic/interfaces';
import type { SeatSource } from '../../grant.ts';

/** The most license files in one directory. */
export const directoryFilesMax = 256;

/** The text of one license, or why there is none. */
export interface LicenseText {
  readonly name: SeatSource;
  readonly text: string | LicError;
}

/** The licenses in the file or directory at this absolute path. */
export async function readLicenses(path: string, mayBeDirectory = true): Promise<readonly LicenseText[]> {
  const name = { kind: 'file', path } as const;
  try {
    const stats = await stat(path);
    if (stats.isDirectory() && mayBeDirectory) return await readDirectory(path);
    if (!stats.isFile() || stats.size > licenseLimits.textBytesMax)
      throw new Error(`it is not a file of at most ${licenseLimits.textBytesMax} bytes`);
    return splitLicenses(decodeText(await readFile(path), 'its content').text).map((text) => ({ name, text }));
  } catch (cause) {
    const message = `No license can be read from ${path}: ${errorMessage(cause).replace(/\.$/, '')}.`;
    return [{ name, text: new LicError('LICENSE_UNREADABLE', message, { cause }) }];
  }
}

async function readDirectory(path: string): Promise<readonly LicenseText[]> {
  const names = (await readdir(path)).filter((name) => /^[^.].*\.lic$/i.test(name)).sort();
  if (names.length === 0 || names.length > directoryFilesMax)
    throw new Error(`expected 1 to ${directoryFilesMax} files *.lic, found ${names.length}`);
  const texts: (readonly LicenseText[])[] = [];
  for (const name of names) texts.push(await readLicenses(join(path, name), false));
  return texts.flat();
}
