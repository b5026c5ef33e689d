import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { decodeBase64url } from '../crypto/base64.ts';
import { schemeFor } from '../crypto/signature.ts';
import type { VendorKeys } from '../crypto/vendor-keys.ts';
import type { License } from '../license/license.ts';
import { combineLicenses } from '../license/license-set.ts';
import { parseLicense } from '../license/parse-license.ts';
import { verifyLicense } from '../license/sign-license.ts';
import { recordsText, type UnsignedReason, type UsageBreak, type UsagePosition } from './breaks.ts';
import { type UsageLine, type UsageRecord, type UsageRecordHead, usageSignedBytes } from './records.ts';

/**
 * The most records between a signature and the newest record that it covers. Hashes of older records are not kept, so
 * the signature could not be checked.
 */
export const signedRecordsBehindMax = 16_384;

/** Servers sign every ten minutes, so they never leave records unsigned for this much running time, ms. */
const unsignedMsMax = 3_600_000;
/** A longer pause between two records counts as this long, since it may be an outage or a step of the clocks, ms. */
const pauseMsMax = 600_000;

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
  /**
   * The server's name in the active license. Null if no license is known, because the record with it was deleted with
   * an older file.
   */
  readonly server: string | null;
}

/** A record by number and license time. */
export interface UsageMoment {
  readonly record: number;
  readonly at: string;
}

interface NotedRecord extends UsageMoment {
  readonly hash: string;
  readonly needsSignature: boolean;
}

/** Checks the licenses in the record, and the servers' signatures with the keys that the licenses name. */
export class SignatureCheck {
  readonly #vendorKey: VendorKeys | undefined;
  /** Names of the current servers by their keys. */
  #servers: ReadonlyMap<string, string> | undefined;
  /** The newest records, each at its number modulo {@link signedRecordsBehindMax}. */
  readonly #noted: NotedRecord[] = [];
  #first = 0;
  #last = 0;
  /** The number of records that need a signature, and how many of them {@link newest} does not cover. */
  #needing = 0;
  #uncovered = 0;
  newest: UsageSignature | undefined;
  /** The first record that needs a signature, and that {@link newest} does not cover. */
  firstUncovered: UsageMoment | undefined;

  /** @param vendorKey The key that must have signed the licenses. If undefined, their signatures are not checked. */
  constructor(vendorKey: VendorKeys | undefined) {
    this.#vendorKey = vendorKey;
  }

  /** Keeps the hash of the next record of the chain, to compare it with signatures. */
  note(line: UsageLine): void {
    const { n: record, at, hash } = line;
    const noted = { record, at, hash, needsSignature: !isOnlySignature(line, this.#find(this.#last)) };
    if (this.#first === 0) this.#first = record;
    this.#last = record;
    this.#noted[record % signedRecordsBehindMax] = noted;
    if (noted.needsSignature) this.#needing++;
    this.#countUncovered(noted);
  }

  /** The records that no signature by a server of a vendor-signed license covers. */
  unsigned(): { readonly records: number; readonly reason: UnsignedReason | null } {
    if (this.newest?.server === null) return { records: this.#needing, reason: 'NO_LICENSE' };
    if (this.newest !== undefined && this.#vendorKey === undefined)
      return { records: this.#needing, reason: 'NO_VENDOR_KEY' };
    return {
      records: this.#uncovered,
      reason: this.#uncovered > 0 || this.newest === undefined ? 'NO_SIGNATURE' : null,
    };
  }

  /** The error if the unsigned end of the record is longer than servers leave it. Call it after the last record. */
  overdue(place: UsagePosition): UsageBreak | undefined {
    const first = this.firstUncovered?.record;
    if (first === undefined) return undefined;
    const isTooMany = this.#find(first) === undefined;
    if (!isTooMany && this.#runningMsSince(first) <= unsignedMsMax) return undefined;
    return {
      ...place,
      code: 'SIGNATURES_MISSING',
      record: first,
      among: [first, this.#last],
      message: `No signature covers ${recordsText(first, this.#last)}, although servers sign within minutes. The signatures may have been removed to hide a change.`,
      expected: `a signature soon after record ${first}`,
      found: 'none',
    };
  }

  #runningMsSince(first: number): number {
    let sumMs = 0;
    for (let record = first; record < this.#last; record++) {
      const pauseMs = Date.parse(this.#find(record + 1)!.at) - Date.parse(this.#find(record)!.at);
      // A time that goes back or is invalid must not make the end look shorter.
      sumMs += pauseMs >= 0 ? Math.min(pauseMs, pauseMsMax) : pauseMsMax;
    }
    return sumMs;
  }

  /**
   * Looks up the newest signer in the license that is active after the last record, if no earlier license was known.
   *
   * @throws If one of the files is not valid.
   */
  async nameSigner(files: readonly string[]): Promise<void> {
    const { newest } = this;
    if (newest?.server !== null) return;
    await this.license(files);
    this.newest = { ...newest, server: this.#servers?.get(newest.key) ?? null };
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
    place: UsagePosition,
  ): Promise<UsageBreak | undefined> {
    try {
      await this.license(content.files);
      return undefined;
    } catch (error) {
      if (isLicError(error, 'CRYPTO_UNSUPPORTED')) throw error;
      return {
        ...place,
        code: 'LICENSE_NOT_VALID',
        record,
        message: `The license loaded in record ${record} is not valid: ${errorMessage(error)}`,
        expected: this.#vendorKey === undefined ? 'a license' : "a license signed by the vendor's key",
        found: errorCode(error),
      };
    }
  }

  /** Checks a `signed` record. */
  async takeSigned(
    { n: record, at, ...content }: Head & SignedRecord,
    place: UsagePosition,
  ): Promise<UsageBreak | undefined> {
    const { signed, head, key, signature } = content;
    const server = this.#servers?.get(key);
    const from = Math.max(this.#first, (this.newest?.record ?? 0) + 1);
    const facts = { ...place, record, among: [Math.min(from, record), record] as const };
    if (this.#servers !== undefined && server === undefined)
      return {
        ...facts,
        code: 'SIGNER_UNKNOWN',
        message: `Record ${record} is signed with a key that is not listed in the active license.`,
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
    const hash = this.#find(signed)?.hash;
    if (signed >= record || (hash !== undefined && hash !== head))
      return {
        ...facts,
        among: [Math.min(from, signed), signed],
        code: 'REWRITTEN',
        message: `${server ?? 'A server'} signed records that differ from these. Among ${recordsText(Math.min(from, signed), signed)} at least one was changed, added or removed, and the hashes were recomputed.`,
        expected: `record ${signed} with hash ${head}`,
        found: hash ?? 'no such record before the signature',
      };
    if (hash === head && signed > (this.newest?.record ?? 0))
      this.#cover({ record: signed, at, key, server: server ?? null });
    return undefined;
  }

  /**
   * Accepts a signature as the newest, and recounts the uncovered records. Under load, further records lie between a
   * signature and the last record that it covers.
   */
  #cover(signature: UsageSignature): void {
    this.newest = signature;
    this.#uncovered = 0;
    this.firstUncovered = undefined;
    for (let record = signature.record + 1; record <= this.#last; record++) this.#countUncovered(this.#find(record)!);
  }

  #countUncovered({ record, at, needsSignature }: NotedRecord): void {
    if (!needsSignature) return;
    this.#uncovered++;
    this.firstUncovered ??= { record, at };
  }

  /** Finds a recent record by number. Undefined if it is too old, before the first one or after the last. */
  #find(record: number): NotedRecord | undefined {
    const isKept = record >= this.#first && record <= this.#last && record > this.#last - signedRecordsBehindMax;
    return isKept ? this.#noted[record % signedRecordsBehindMax] : undefined;
  }
}

/**
 * Whether a record is a pure signature, and so need not be signed itself. No signature covers its own record, so that
 * record must not change a report by naming a feature or by turning the time back.
 */
function isOnlySignature(line: UsageLine, previous: UsageMoment | undefined): boolean {
  return line.kind === 'signed' && !('feature' in line) && Date.parse(line.at) >= Date.parse(previous?.at ?? line.at);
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
