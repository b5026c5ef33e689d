import { canonicalize, type License, parseJson, schemeFor, type VendorKeys, verifyLicense } from '@lic/core';
import { decodeBase64url, licenseLimits, readVendorKeys } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { claimedVendor } from '../../connection/trust.ts';
import { orError } from '../../errors/errors.ts';
import type { SeatSource } from '../../grants/grant.ts';
import { licensesIn, oneLicenseIn } from '../../licenses/license-texts.ts';
import type { Revoked } from '../../options/options.ts';
import { checkNotRevoked, checkUsableHere } from '../../standalone/open-license.ts';
import { shownHostId } from '../../standalone/shown-host-id.ts';
import { thisMachine } from '../this-machine.ts';
import { isActivatedFile, keyAdvice, reworded } from './key-advice.ts';

/** What a product accepts. */
export interface LicenseChecks {
  readonly vendor?: string | undefined;
  readonly vendorKey: VendorKeys;
  readonly revoked: Revoked;
  readonly localLicenses: boolean | undefined;
  /** The URL of the vendor's service, if the product takes license keys. */
  readonly activation?: string | undefined;
  /** The schemes that the product's transports serve. Default: all. */
  readonly schemes?: readonly string[];
}

/** A license, or why the product can't use it. */
export interface CheckedLicense {
  readonly name: SeatSource;
  readonly text: string;
  readonly license: License | LicError;
  /** The addresses of its servers that the product can reach, by rank. */
  readonly addresses: readonly string[];
  /** Whether the license was refused as another vendor's. */
  readonly isForeign?: boolean;
}

/** Checks each license in a file's content, or the shipped trial. */
export async function checkLicenses(
  content: string | Uint8Array | LicError,
  name: SeatSource,
  checks: LicenseChecks,
): Promise<readonly CheckedLicense[]> {
  const texts = isLicError(content)
    ? content
    : orError(() => (name.kind === 'trial' ? [oneLicenseIn(content)] : licensesIn(content)));
  if (isLicError(texts)) return [{ name, text: '', license: texts, addresses: [] }];
  return Promise.all(
    texts.map(async (text) => {
      try {
        const license = await usableLicense(text, name, checks);
        return { name, text, license, addresses: addressesOf(license, checks) };
      } catch (error) {
        if (!isLicError(error)) throw error;
        const isForeign = error.code === 'LICENSE_SIGNATURE' && claimedVendor(text) !== checks.vendor;
        return { name, text, license: error, addresses: [], isForeign };
      }
    }),
  );
}

async function usableLicense(text: string, name: SeatSource, checks: LicenseChecks): Promise<License> {
  const { kind } = name;
  const license = await verifyLicense(text, checks.vendorKey).catch(async (cause: unknown) => {
    if (!isLicError(cause, 'LICENSE_INVALID') || !(await hasWrongSignature(text, checks.vendorKey))) throw cause;
    const message = `The license was modified after signing, or is from another vendor. ${cause.message}`;
    throw new LicError('LICENSE_SIGNATURE', message, { details: cause.details });
  });
  checkNotRevoked(license, checks.revoked);
  if (kind === 'file' && license.servers.length > 0) {
    if (addressesOf(license, checks).length > 0) return license;
    throw new LicError(
      'ADDRESS_INVALID',
      `License ${license.id} lists no server address with a protocol that this product supports (${checks.schemes?.join(' or ')}). Specify the server addresses instead of the license file.`,
    );
  }
  if (kind === 'file' && checks.localLicenses !== true)
    throw new LicError(
      'LOCAL_LICENSES_DISABLED',
      `License ${license.id} is a standalone license, which this product does not accept. Contact the vendor.`,
    );
  await checkUsableHere(license, thisMachine).catch(async (error: unknown) => {
    if (!isLicError(error, 'HOST_ID_MISMATCH') || !isActivatedFile(name)) throw error;
    const hostId = shownHostId(await thisMachine.hostFacts());
    const cause = "This license was activated for another machine, or this machine's host id has changed.";
    throw reworded(error, `${cause} ${keyAdvice(checks.activation)} This machine's host id: ${hostId}.`);
  });
  return license;
}

/**
 * Whether an invalid license also has a wrong signature. Tampering may break a field's format too, and the clients of
 * all languages then report the signature.
 */
async function hasWrongSignature(text: string, vendorKey: VendorKeys): Promise<boolean> {
  const file = orError(() => parseJson(text, licenseLimits)) as { signature?: { value?: unknown } } | null;
  const { value, ...signature } = file?.signature ?? {};
  if (typeof value !== 'string') return false;
  const [signed, bytes] = [Buffer.from(canonicalize({ ...file, signature })), decodeBase64url(value)];
  for (const key of readVendorKeys(vendorKey))
    if (bytes !== null && (await schemeFor(key).verify(key, signed, bytes))) return false;
  return true;
}

function addressesOf({ servers }: License, { schemes }: LicenseChecks): readonly string[] {
  return servers
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ address }) => address)
    .filter((address) => schemes?.some((scheme) => address.startsWith(`${scheme}://`)) ?? true);
}
