import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { readLicenses } from '@lic/common/src/keys/license-input.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type License, licenseHash, parseLicense, splitLicenses } from '@lic/core';

/** A server that is configured already, and what a command would write for it. */
interface Setup {
  readonly config: string;
  /** The keys of the existing configuration. */
  readonly existing: Readonly<Record<string, unknown>>;
  /** The keys that the command decides. Any others are the administrator's. */
  readonly wanted: Readonly<Record<string, unknown>>;
  readonly licensePath: string;
  readonly licenseText: string;
}

/** Throws `USAGE` unless the server's files are the result of an earlier run with the same input. */
export async function assertRepeated({ config, existing, wanted, licensePath, licenseText }: Setup): Promise<void> {
  const different = Object.keys(wanted).filter((key) => !isDeepStrictEqual(existing[key], wanted[key]));
  if (different.length > 0)
    throw usageError(
      `${config} already configures a server, with other values for: ${different.join(', ')}. Edit it, or replace it with --force.`,
    );
  const present = existsSync(licensePath) ? licensesIn(await readLicenses([licensePath])) : [];
  if (!licensesIn(licenseText).every((given) => present.some((one) => isSameOrLater(one, given))))
    throw usageError(
      `${config} already configures a server, but ${licensePath} lacks this license. Load it with \`lic license add\`, or replace the file with --force.`,
    );
}

function licensesIn(text: string): readonly License[] {
  return text.trim() === '' ? [] : splitLicenses(text).map((one) => parseLicense(one));
}

/** A server rewrites its license file at each renewal, while a deployment script keeps the first license. */
function isSameOrLater(present: License, given: License): boolean {
  if (licenseHash(present) === licenseHash(given) || present.supersedes?.includes(given.id) === true) return true;
  return Date.parse(present.issuedAt) > Date.parse(given.issuedAt);
}
