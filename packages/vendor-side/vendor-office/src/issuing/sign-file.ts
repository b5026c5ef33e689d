import { joinLicenses, type License, type LicenseSigner, licenseHash, parseLicense, verifyLicense } from '@lic/core';
import {
  checkSetSize,
  combineLicenses,
  licenseFileText,
  schemeForPrivateKey,
  signLicenseWith,
} from '@lic/core/internal';
import { dateOf } from '../input/calendar.ts';
import type { LicenseEntry } from '../journal/entries.ts';
import { lastDayIn } from './features.ts';
import type { PlannedLicense } from './next-licenses.ts';

/** Options of {@link signFile}. */
export interface Signing {
  readonly signer: LicenseSigner;
  readonly issuedAt: string;
  /** The licenses of the customer's last file, with their texts. */
  readonly last: ReadonlyMap<License, string>;
  readonly earlier: readonly LicenseEntry[];
}

/** A signer for a private key in PEM, or the signer itself. */
export async function signerOf(key: string | LicenseSigner): Promise<LicenseSigner> {
  if (typeof key !== 'string') return key;
  const scheme = await schemeForPrivateKey(key);
  return { publicKey: await scheme.publicKeyOf(key), sign: (bytes) => scheme.sign(key, bytes) };
}

/** Signs the new licenses of a file, and copies the kept ones. Throws as `signLicenseWith` and `verifyLicenses` do. */
export async function signFile(planned: readonly PlannedLicense[], { signer, issuedAt, last, earlier }: Signing) {
  const texts = new Map<License, string>();
  const signed: NonNullable<LicenseEntry['signed']> = [];
  // One after the other, since a signer may prompt for a PIN.
  for (const { id, terms } of planned.filter(({ isKept }) => !isKept)) {
    const text = await signLicenseWith(signer, { id, terms, issuedAt });
    const [license, end] = [parseLicense(text), lastDayIn(terms.features)];
    texts.set(license, text);
    signed.push({ id, hash: licenseHash(license), ...(end !== Infinity && { lastDay: dateOf(end) }) });
  }
  const recorded = new Set(earlier.flatMap((entry) => entry.signed?.map(({ hash }) => hash) ?? []));
  for (const [license, text] of last) {
    if (!planned.some(({ id, isKept }) => isKept && id === license.id)) continue;
    if (!recorded.has(licenseHash(license))) await verifyLicense(license, signer.publicKey);
    texts.set(license, text);
  }
  const text = licenseFileText(joinLicenses([...texts.values()]));
  checkSetSize([...texts.values()], text);
  combineLicenses([...texts.keys()]);
  return { text, signed };
}
