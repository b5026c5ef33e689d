import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { decodeBase64url } from '../crypto/base64.ts';
import { schemeFor } from '../crypto/signature.ts';
import type { VendorKeys } from '../crypto/vendor-keys.ts';
import type { License } from '../license/license.ts';
import { combineLicenses } from '../license/license-set.ts';
import { parseLicense } from '../license/parse-license.ts';
import { verifyLicense } from '../license/sign-license.ts';
import { recordsText, type UsageBreak, type UsagePlace } from './breaks.ts';
import { type UsageRecord, type UsageRecordHead, usageSignedBytes } from './records.ts';

/** The most records between a signature and the newest record that it covers. Hashes of older records are not kept, so the signature could not be checked. */
export const signedRecordsBehindMax = 16_384;

type LicenseRecord = Extract<UsageRecord, { readonly kind: 'license' }>;
type SignedRecord = Extract<UsageRecord, { readonly kind: 'signed' }>;
/** Number and license time of a record. */
type Head = Pick<UsageRecordHead, 'n' | 'at'>;

/** A server's signature, and how far it covers the record. */
export interface UsageSignature {
  /** The newest record that it covers. */
  readonly record: number;
  /** License time of the signature. */
  readonly at: string;
  /** The server's identity key. */
  readonly key: string;
  /** The server's name in the license in force. Null if no license is known, because the record with it was deleted with an older file. */
  readonly server: string | null;
}

/** Checks the licenses in the record, and the servers' signatures with the keys that the licenses name. */
export class SignatureCheck {
  readonly #vendorKey: VendorKeys | undefined;
  /** Names of the servers in force by their keys. */
  #servers: ReadonlyMap<string, string> | undefined;
  /** Hashes of the newest records, each at its number modulo {@link signedRecordsBehindMax}. */
  readonly #hashes: string[] = [];
  #first = 0;
  #last = 0;
  newest: UsageSignature | undefined;

  /** @param vendorKey Who must have signed the licenses; undefined: that is not checked. */
  constructor(vendorKey: VendorKeys | undefined) {
    this.#vendorKey = vendorKey;
  }

  /** Keeps the hash of the next valid record, to compare it with signatures. */
  note(record: number, hash: string): void {
    if (this.#first === 0) this.#first = record;
    this.#last = record;
    this.#hashes[record % signedRecordsBehindMax] = hash;
  }

  /**
   * Puts license files into force.
   *
   * @throws If one of them is not valid.
   */
  async license(files: readonly string[]): Promise<void> {
    const key = this.#vendorKey;
    const licenses: readonly License[] = await Promise.all(
      files.map(async (file) => (key === undefined ? parseLicense(file) : verifyLicense(file, key))),
    );
    this.#servers = new Map(combineLicenses(licenses).servers.map((server) => [server.key, server.name]));
  }

  /** Checks a `license` record, and puts its license into force. */
  async takeLicense(
    { n: record, ...content }: Head & LicenseRecord,
    place: UsagePlace,
  ): Promise<UsageBreak | undefined> {
    try {
      await this.license(content.files);
      return undefined;
    } catch (error) {
      return {
        ...place,
        code: 'LICENSE_NOT_VALID',
        record,
        message: `The license that record ${record} puts into force is not valid: ${errorMessage(error)}`,
        expected: this.#vendorKey === undefined ? 'a license' : "a license signed by the vendor's key",
        found: errorCode(error),
      };
    }
  }

  /** Checks a `signed` record. */
  async takeSigned(
    { n: record, at, ...content }: Head & SignedRecord,
    place: UsagePlace,
  ): Promise<UsageBreak | undefined> {
    const { signed, head, key, signature } = content;
    const server = this.#servers?.get(key);
    const from = Math.max(this.#first, (this.newest?.record ?? 0) + 1);
    const facts = { ...place, record, among: [Math.min(from, record), record] as const };
    if (this.#servers !== undefined && server === undefined)
      return {
        ...facts,
        code: 'SIGNER_UNKNOWN',
        message: `Record ${record} is signed with a key that belongs to no server of the license in force.`,
        expected: [...this.#servers.keys()].join(' or '),
        found: String(key),
      };
    if (!(await isSignature(content)))
      return {
        ...facts,
        code: 'SIGNATURE_NOT_VALID',
        message: `Record ${record} has a signature that does not match its key, record number and hash.`,
        expected: `a signature by ${server ?? 'the server'} (${key}) for record ${signed}, ${head}`,
        found: String(signature),
      };
    const hash = this.#hashOf(signed);
    if (signed >= record || (hash !== undefined && hash !== head))
      return {
        ...facts,
        among: [Math.min(from, signed), signed],
        code: 'REWRITTEN',
        message: `${server ?? 'A server'} signed different records. Among ${recordsText(Math.min(from, signed), signed)} at least one was changed, added or removed, and the hashes were recomputed.`,
        expected: `record ${signed} with hash ${head}`,
        found: hash ?? 'no such record before the signature',
      };
    if (hash === head && signed > (this.newest?.record ?? 0))
      this.newest = { record: signed, at, key, server: server ?? null };
    return undefined;
  }

  /** Undefined if the record is too old, before the first one or after the last. */
  #hashOf(record: number): string | undefined {
    const isKept = record >= this.#first && record <= this.#last && record > this.#last - signedRecordsBehindMax;
    return isKept ? this.#hashes[record % signedRecordsBehindMax] : undefined;
  }
}

async function isSignature({ signed, head, key, signature }: SignedRecord): Promise<boolean> {
  try {
    const bytes = decodeBase64url(signature);
    return bytes !== null && (await schemeFor(key).verify(key, usageSignedBytes({ signed, head }), bytes));
  } catch (error) {
    if (isLicError(error, 'CRYPTO_UNSUPPORTED')) throw error;
    return false;
  }
}
