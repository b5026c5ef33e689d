import { readdir, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { errorCode } from '@lic/interfaces';
import { readOwnFile } from '../files/read-own-file.ts';
import { replaceFile } from '../files/replace-file.ts';

/** How many earlier versions of each license file are kept. Older ones are deleted. */
export const replacedLicensesMax = 20;

/**
 * Replaces a license file, and keeps its former content beside it as `NAME.replaced-N`; the highest number is the
 * newest. If the copy can't be written, the file stays as it is.
 */
export async function replaceLicenseFile(path: string, text: string): Promise<void> {
  const former = await readIfPresent(path);
  if (former.trim() !== '' && former !== text) await keep(path, former);
  await replaceFile(path, text);
}

async function keep(path: string, text: string): Promise<void> {
  const prefix = `${basename(path)}.replaced-`;
  const pathOf = (number: number): string => join(dirname(path), `${prefix}${number}`);
  const numbers = (await readdir(dirname(path)))
    .filter((name) => name.startsWith(prefix) && /^[1-9]\d{0,14}$/.test(name.slice(prefix.length)))
    .map((name) => Number(name.slice(prefix.length)))
    .sort((a, b) => b - a);
  const [newest = 0] = numbers;
  // A write that is retried must not push older copies out.
  if (newest > 0 && (await readIfPresent(pathOf(newest))) === text) return;
  await replaceFile(pathOf(newest + 1), text, (await stat(path)).mode & 0o777);
  for (const number of numbers.slice(replacedLicensesMax - 1)) await rm(pathOf(number), { force: true });
}

async function readIfPresent(path: string): Promise<string> {
  try {
    return await readOwnFile(path);
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return '';
    throw error;
  }
}
