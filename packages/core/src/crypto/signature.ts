import { isLicError, type SignatureScheme } from '@lic/interfaces';
import { ed25519Scheme, rsaPssScheme, sha256Hex } from '#crypto';
import { decodeBase64url } from './base64.ts';
import { cached } from './key-cache.ts';
import { algOf, publicKeyFromPem, type SignatureAlg } from './public-key.ts';

/** The number of hexadecimal digits of a key id. */
const keyIdChars = 16;

/**
 * The signature scheme for the name of an algorithm or the text of a public key.
 *
 * @throws `KEY_INVALID` for anything else.
 */
export const schemeFor = (algOrPublicKey: string): SignatureScheme => {
  const alg = algOrPublicKey === 'Ed25519' || algOrPublicKey === 'RSA-PSS' ? algOrPublicKey : algOf(algOrPublicKey);
  return alg === 'Ed25519' ? ed25519Scheme : rsaPssScheme;
};

/**
 * The signature scheme for a private key.
 *
 * @throws `KEY_INVALID` unless it is an Ed25519 or RSA key in PKCS#8 PEM; `CRYPTO_UNSUPPORTED`.
 */
export const schemeForPrivateKey = async (privateKeyPem: string): Promise<SignatureScheme> => {
  let failure: unknown;
  for (const scheme of [ed25519Scheme, rsaPssScheme]) {
    try {
      await scheme.publicKeyOf(privateKeyPem);
      return scheme;
    } catch (error) {
      // The key may be a valid one of the algorithm that is unavailable.
      if (!isLicError(failure, 'CRYPTO_UNSUPPORTED')) failure = error;
    }
  }
  throw failure;
};

/**
 * A short id of a public key: the first 16 hexadecimal digits of SHA-256 over its text. It distinguishes keys, but
 * proves nothing.
 */
export const keyIdOf = (publicKey: string): string => sha256Hex(publicKey).slice(0, keyIdChars);

const keyTextOf = cached(publicKeyFromPem);

/**
 * Whether `signature` is a valid signature of `message` under the key `publicKeyPem`.
 *
 * @param alg `Ed25519` (RFC 8032), or `RSA-PSS` (RFC 8017) with SHA-256, MGF1 with SHA-256 and a salt of 32 bytes.
 * @param publicKeyPem SubjectPublicKeyInfo in PEM.
 * @param message Bytes, or a string that was signed as UTF-8.
 * @param signature Bytes, or base64url without padding, as in a license.
 * @returns `false` for an invalid signature, an invalid key, or a key of another algorithm. None of these throws.
 * @throws `CRYPTO_UNSUPPORTED` if the browser or Node's OpenSSL lacks `alg`. The signature may still be valid.
 */
export const verifySignature = async (
  alg: SignatureAlg,
  publicKeyPem: string,
  message: Uint8Array | string,
  signature: Uint8Array | string,
): Promise<boolean> => {
  try {
    const signatureBytes = typeof signature === 'string' ? decodeBase64url(signature) : signature;
    const messageBytes = typeof message === 'string' ? new TextEncoder().encode(message) : message;
    return (
      signatureBytes !== null && (await schemeFor(alg).verify(keyTextOf(publicKeyPem), messageBytes, signatureBytes))
    );
  } catch (error) {
    if (isLicError(error, 'CRYPTO_UNSUPPORTED')) throw error;
    return false;
  }
};
