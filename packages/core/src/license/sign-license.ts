import { isLicError, LicError, type SignatureScheme } from '@lic/interfaces';
import { sha256Hex } from '#crypto';
import { decodeBase64url, encodeBase64url } from '../crypto/base64.ts';
import { algOf } from '../crypto/public-key.ts';
import { keyIdOf, schemeFor, schemeForPrivateKey } from '../crypto/signature.ts';
import { readVendorKeys, type VendorKeys } from '../crypto/vendor-keys.ts';
import { canonicalize } from '../json/canonicalize.ts';
import type { License, Terms } from './license.ts';
import { licenseFileText } from './license-file-text.ts';
import { checkLicense, type Pause, parseTerms, readLicense } from './parse-license.ts';

/** A license before its signature. */
export interface UnsignedLicense {
  /** The terms to sign, in the form that {@link parseTerms} accepts. */
  readonly terms: Terms;
  /** A name for this license, unique at this vendor. */
  readonly id: string;
  /** The time of issue, as an instant in UTC: `2026-11-24T00:00:00Z`. */
  readonly issuedAt: string;
}

/** Options of {@link signLicense}. */
export interface SignLicenseOptions extends UnsignedLicense {
  /** The vendor's key: PKCS#8 PEM. */
  readonly privateKeyPem: string;
  /** The signature scheme. Default: the scheme of the key. */
  readonly scheme?: SignatureScheme;
}

/** Signs with a private key that is kept elsewhere, such as in a hardware security module. */
export interface LicenseSigner {
  /** The text of the signer's public key, which determines the signature algorithm. */
  readonly publicKey: string;
  /** Returns the signature of `message`, made with the private key that belongs to `publicKey`. */
  sign(message: Uint8Array): Promise<Uint8Array>;
}

const noPause: Pause = async () => {};

/** The bytes that are signed: the canonical form (RFC 8785) of the license without `signature.value`. */
const signedBytes = (license: Omit<License, 'signature'> & { signature: Omit<License['signature'], 'value'> }) => {
  const { alg, keyId } = license.signature;
  return new TextEncoder().encode(canonicalize({ ...license, signature: { alg, keyId } }));
};

/**
 * Signs terms.
 *
 * @returns The text of the license file: indented JSON with its keys in the documented order, and a line break at the
 * end. A large license has each feature on one line. With Ed25519 the same input gives the same text; RSA-PSS signatures differ each time.
 * @throws `LICENSE_INVALID` if the terms or the resulting license are invalid; `KEY_INVALID`.
 */
export const signLicense = async (options: SignLicenseOptions): Promise<string> => {
  const { privateKeyPem, scheme = await schemeForPrivateKey(privateKeyPem) } = options;
  const publicKey = await scheme.publicKeyOf(privateKeyPem);
  return signLicenseWith({ publicKey, sign: (message) => scheme.sign(privateKeyPem, message) }, options);
};

/**
 * Signs terms like {@link signLicense}, but with an external signer. Throws `LICENSE_SIGNATURE` if the signer's
 * signature is invalid, and passes on the signer's errors.
 */
export const signLicenseWith = async (signer: LicenseSigner, license: UnsignedLicense): Promise<string> => {
  const { publicKey } = signer;
  const { id, issuedAt } = license;
  const { vendor, licensee, supersedes, servers, hostId, features } = parseTerms(license.terms);
  const signature = { alg: algOf(publicKey), keyId: keyIdOf(publicKey) };
  const replaced = supersedes === undefined ? {} : { supersedes };
  const bound = hostId === undefined ? {} : { hostId };
  const unsigned = {
    lic: 1 as const,
    id,
    vendor,
    licensee,
    issuedAt,
    ...replaced,
    servers,
    ...bound,
    features,
    signature,
  };
  const value = encodeBase64url(await signer.sign(signedBytes(unsigned)));
  const text = licenseFileText({ ...unsigned, signature: { ...signature, value } });
  // Verifies the result, so that neither a text that is too large nor a corrupted signature is returned.
  await verifyLicense(text, publicKey);
  return text;
};

/**
 * Checks a license and its signature.
 *
 * @param license The file's text or bytes, or the license.
 * @param vendorKeys The vendor's key as text (`ed25519:…`, `rsa:…`), or several of which one must have signed. The keys
 * must come from the product, never from the file.
 * @param scheme Default: the scheme of the key.
 * @param pause Awaited between the synchronous parts of the work, to yield to the event loop. Default: no pauses.
 * @throws `LICENSE_INVALID` as `parseLicense` does; `LICENSE_SIGNATURE` if another key signed, or the license was
 * changed afterwards (`details.keyId` names the keys: `{ signed, expected }`); `KEY_INVALID` for a malformed vendor
 * key.
 */
export const verifyLicense = async (
  license: string | Uint8Array | License,
  vendorKeys: VendorKeys,
  scheme?: SignatureScheme,
  pause: Pause = noPause,
): Promise<License> => {
  const keys = readVendorKeys(vendorKeys);
  const isText = typeof license === 'string' || license instanceof Uint8Array;
  const parsed = isText ? await readLicense(license, pause) : checkLicense(license);
  const { alg, keyId, value } = parsed.signature;
  const key = keys.find((one) => keyIdOf(one) === keyId);
  const expected = key === undefined ? keys : [key];
  const expectedKeyId = expected.map(keyIdOf).join(' or ');
  const expectedAlg = [...new Set(expected.map(algOf))].join(' or ');
  const refuse = (problem: string): never => {
    const message = `The signature of license ${parsed.id} (vendor ${parsed.vendor}) is not valid: ${problem}.`;
    const details = { keyId: { signed: keyId, expected: expectedKeyId }, alg: { signed: alg, expected: expectedAlg } };
    throw new LicError('LICENSE_SIGNATURE', message, { details });
  };
  if (key === undefined) {
    return refuse(`it was signed with key ${keyId}, not the vendor's key ${expectedKeyId}`);
  }
  const used = scheme ?? schemeFor(key);
  if (alg !== expectedAlg || alg !== used.alg) return refuse(`expected ${expectedAlg}, got ${alg}`);
  const signature = decodeBase64url(value);
  if (signature === null || !(await used.verify(key, signedBytes(parsed), signature))) {
    return refuse(
      `key ${keyId} is correct, so the license was changed after it was signed. Ask the vendor for the original`,
    );
  }
  return parsed;
};

/**
 * Whether {@link verifyLicense} has refused a license because none of the given keys signed it. The signature itself
 * was not checked then.
 */
export const isSignedByOtherKey = (error: unknown): error is LicError => {
  if (!isLicError(error, 'LICENSE_SIGNATURE')) return false;
  const { signed, expected } = error.details['keyId'] as { readonly signed: string; readonly expected: string };
  return signed !== expected;
};

/**
 * SHA-256 (lower-case hexadecimal) over a license's canonical form, including its signature. It identifies the license
 * that a server has.
 */
export const licenseHash = (license: License): string => sha256Hex(canonicalize(license));
