import { join } from 'node:path';
import type { License } from '@lic/core';
import { endText, featureGraceEndMs, licenseLimits, unpackFeatures } from '@lic/core/internal';
import { errorMessage, isLicError, LicError, type Runtime } from '@lic/interfaces';
import { mustBe } from '../../options/arguments.ts';
import { dayText } from '../../stores/recorded-time.ts';
import { makeMachineDirectory, makeUserDirectory } from '../directories.ts';
import { fileLicenseStore } from '../file-stores.ts';
import { isVendorName, licenseDirectories } from '../setting-locations.ts';
import { checkLicenses, type LicenseChecks } from './check-licenses.ts';
import { readLicenseFiles } from './license-files.ts';

export interface InstallParts extends LicenseChecks {
  readonly runtime: Runtime;
  /** The only directory to try. Default: the user's, and then the machine's. */
  readonly scope?: 'user' | 'machine' | undefined;
}

interface Installable {
  readonly license: License;
  readonly text: string;
}

/** Implements a client's `install`, which needs the options `localLicenses` and `vendor`. */
export async function installForProduct(content: string | Uint8Array, parts: InstallParts): Promise<string> {
  if (!parts.localLicenses)
    throw new LicError(
      'LOCAL_LICENSES_DISABLED',
      'This product has no license directory, because the client option "localLicenses" is not set.',
    );
  if (!isVendorName(parts.vendor)) throw mustBe('vendor', "the vendor's name, to install a license", parts.vendor);
  return install(content, parts);
}

/** Saves licenses in their vendor's license directory (docs/reference/local-licenses.md). Returns the first path. */
export async function install(content: string | Uint8Array, parts: InstallParts): Promise<string> {
  if (typeof content !== 'string' && !ArrayBuffer.isView(content))
    throw mustBe('text', 'the content of a license file', content);
  if (content.length > licenseLimits.textBytesMax)
    throw new LicError('LICENSE_INVALID', `A license file must not exceed ${licenseLimits.textBytesMax} bytes.`);
  const licenses = (await checkLicenses(content, { kind: 'file' }, parts)).map(({ license, text }) => {
    if (isLicError(license)) throw license;
    checkInstallable(license, parts);
    return { license, text };
  });
  const paths: string[] = [];
  for (const one of licenses) paths.push(await save(one, parts));
  return paths[0]!;
}

function checkInstallable({ id, vendor, features }: License, parts: InstallParts): void {
  if (vendor !== (parts.vendor ?? vendor))
    throw new LicError('LICENSE_SIGNATURE', `License ${id} is for products of ${vendor}, not of ${parts.vendor}.`);
  const pools = unpackFeatures(features);
  const endMs = pools.reduce((lastMs, pool) => Math.max(lastMs, featureGraceEndMs(pool)), 0);
  const nowMs = parts.runtime.now();
  if (nowMs >= endMs)
    throw new LicError(
      'EXPIRED',
      `License ${id} expired on ${endText(endMs)}, and this machine's date is ${dayText(nowMs)}. Ask the vendor for a renewal, or correct the clock.`,
    );
}

async function save({ license, text }: Installable, parts: InstallParts): Promise<string> {
  const directories = licenseDirectories(license.vendor);
  const causes: string[] = [];
  for (const directory of directories) {
    const scope = directory === directories.at(-1) ? 'machine' : 'user';
    if (scope !== (parts.scope ?? scope)) continue;
    const path = join(directory, fileNameOf(license));
    try {
      if (await hasLaterEdition(path, license, parts)) return path;
      await (scope === 'user' ? makeUserDirectory(directory) : makeMachineDirectory(directory));
      // A store's file is replaced atomically, and everybody may read it.
      await fileLicenseStore(path).save(`${text.trim()}\n`);
      return path;
    } catch (error) {
      causes.push(`in ${directory} (${errorMessage(error)})`);
    }
  }
  throw new LicError(
    'STORE_FAILED',
    `License ${license.id} can't be saved ${causes.join(' or ') || 'for a user without a home directory'}. Check the disk and the permissions.`,
  );
}

function fileNameOf({ id }: License): string {
  const escaped = (char: string): string => Buffer.from(char).toString('hex').toUpperCase().replace(/../g, '%$&');
  return `installed-${id.replace(/[^\w.-]/gu, escaped)}.lic`;
}

async function hasLaterEdition(path: string, { issuedAt }: License, checks: LicenseChecks): Promise<boolean> {
  const [file] = await readLicenseFiles(path, 'file');
  const present = await checkLicenses(file?.content ?? '', { kind: 'file', path }, checks);
  return present.some(({ license }) => !isLicError(license) && Date.parse(license.issuedAt) > Date.parse(issuedAt));
}
