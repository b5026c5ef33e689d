import { readdir, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { typed } from '@lic/common/src/system/shell-words.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { lockFileName } from '@lic/consensus/internal';
import { joinLicenses, parseTerms, verifyLicenses } from '@lic/core';
import { signLicenseWith } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { tryLockFile } from '@lic/runtime/internal/file-lock';
import { sampleTerms } from '../triad/sample-terms.ts';
import {
  addressesOf,
  checkNotRunning,
  makeTriadDirectory,
  prepareTriadDirectory,
  type TriadDirectory,
  type TriadDirectoryOptions,
} from '../triad/triad-directory.ts';
import { exists, makeKeys, triadPaths } from '../triad/triad-license.ts';
import { localMs } from './calendar.ts';
import { type LicenseFields, purchaseDaysAgo } from './events.ts';
import { demoFeatures, purchasedFeatures } from './features.ts';
import { type History, type SiteSize, writeHistory } from './history.ts';

/** The sizes of `lic triad --demo`. */
export const demoSizes = {
  full: { users: 600, days: 34, pace: 1 },
  small: { users: 60, days: 34, pace: 0.5 },
  year: { users: 600, days: 365, pace: 9 },
} as const satisfies Record<string, SiteSize>;

/** A directory with a generated site, ready for its servers to start. */
export interface DemoDirectory extends TriadDirectory, History {}

type DemoOptions = Pick<TriadDirectoryOptions, 'directory' | 'basePort' | 'tls' | 'overrides'>;

/** Configuration keys that would lead a server to data outside the demo's directory. */
const foreignKeys = ['license', 'vendorKey', 'identity', 'data', 'consensus'];

const markText = `This directory belongs to "lic triad --demo". Everything in it is made up.
Each start of the demo replaces its keys, licenses and data.
`;

/**
 * Generates a site whose history ends now, with keys of its own. It replaces an earlier demo in the directory.
 *
 * @throws `USAGE` if the directory holds anything else, and `ALREADY_RUNNING`.
 */
export async function prepareDemoDirectory(options: DemoOptions, size: SiteSize): Promise<DemoDirectory> {
  const foreign = foreignKeys.find((key) => key in options.overrides);
  if (foreign !== undefined)
    throw usageError(`--set ${foreign} can't be used with --demo, which sets that key itself.`);
  const directory = resolve(options.directory);
  await claim(directory);
  const nowMs = runtime.now();
  const licenses = await signLicenses({ ...options, directory }, size, nowMs);
  const prepared = await prepareTriadDirectory({ ...options, directory, checksPorts: true });
  return { ...prepared, ...(await writeHistory(prepared, { ...size, nowMs, licenses })) };
}

/** Marks an empty directory as a demo's, or clears one that has the mark. It stays locked while this process runs. */
async function claim(directory: string): Promise<void> {
  const paths = triadPaths(directory);
  const isEmpty = !(await exists(directory)) || (await readdir(directory)).every((name) => name === lockFileName);
  if (!isEmpty && !(await exists(paths.demoMark)))
    throw usageError(
      `${typed(directory)} contains files that are not from a demo, so it was not changed. Specify a new directory with --dir.`,
    );
  await makeTriadDirectory(directory);
  if (tryLockFile(join(directory, lockFileName)) === undefined)
    throw new LicError('ALREADY_RUNNING', `The demo in ${typed(directory)} is already running. Stop it first.`);
  await replaceFile(paths.demoMark, markText);
  await checkNotRunning(directory, sampleTerms.servers);
  const own = [...sampleTerms.servers.map(({ name }) => paths.server(name)), paths.license, paths.vendor];
  for (const path of own) await rm(path, { recursive: true, force: true });
}

/** Writes new keys and the active licenses. Returns the licenses before and after the purchase. */
async function signLicenses(
  options: DemoOptions,
  { users, days }: SiteSize,
  nowMs: number,
): Promise<[LicenseFields, LicenseFields]> {
  const { directory } = options;
  const addressOf = (rank: number) => addressesOf(options, rank)[0] ?? '';
  const { vendor, servers } = await makeKeys({ directory, addressOf }, sampleTerms.servers);
  const sign = (id: string, features: readonly object[], daysAgo: number) =>
    signLicenseWith(vendor, {
      terms: parseTerms({ vendor: 'demo', licensee: 'Example Industries (demo)', servers, features }),
      id,
      issuedAt: new Date(localMs(nowMs, daysAgo, 0)).toISOString(),
    });
  const license = await sign('DEMO-0042', demoFeatures(users, nowMs), days + 2);
  const purchase = await sign('DEMO-0057', purchasedFeatures(users, nowMs), purchaseDaysAgo + 1);
  const fieldsOf = async (text: string): Promise<LicenseFields> => {
    const { texts, hash } = await verifyLicenses(text, vendor.publicKey);
    return { license: texts[0], ...(texts.length > 1 && { others: texts.slice(1) }), licenseHash: hash };
  };
  const both = joinLicenses([license, purchase]);
  await replaceFile(triadPaths(directory).license, both);
  return [await fieldsOf(license), await fieldsOf(both)];
}
