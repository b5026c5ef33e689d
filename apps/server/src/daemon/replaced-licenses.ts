import { readdir, rm, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { readOwnFile } from '@lic/common/src/files/read-own-file.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { type LicenseServer, parseLicense, splitLicenses } from '@lic/core';
import { errorCode } from '@lic/interfaces';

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
  await services.keepReadable(path);
}

/** The servers that a license file and its earlier versions name. Files that can't be read are left out. */
export async function serversEverNamed(path: string): Promise<LicenseServer[]> {
  const numbers = await copyNumbers(path).catch(() => []);
  const servers: LicenseServer[] = [];
  for (const file of [path, ...numbers.map((number) => copyPath(path, number))]) {
    try {
      servers.push(...parseLicense(splitLicenses(await readOwnFile(file))[0]).servers);
    } catch {
      // The license file has its own notice, and a copy is only a convenience.
    }
  }
  return servers;
}

const copyPath = (path: string, number: number): string => `${path}.replaced-${number}`;

/** The numbers of a file's copies, the newest first. */
async function copyNumbers(path: string): Promise<number[]> {
  const prefix = `${basename(path)}.replaced-`;
  return (await readdir(dirname(path)))
    .filter((name) => name.startsWith(prefix) && /^[1-9]\d{0,14}$/.test(name.slice(prefix.length)))
    .map((name) => Number(name.slice(prefix.length)))
    .sort((a, b) => b - a);
}

async function keep(path: string, text: string): Promise<void> {
  const pathOf = (number: number): string => copyPath(path, number);
  const numbers = await copyNumbers(path);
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
