import { LicError } from '@lic/interfaces';
import { hexToBytes } from '@noble/hashes/utils.js';
import { derTag, writeElement } from './der.ts';

/** Size of new RSA keys in bits. NIST SP 800-57 considers it secure beyond 2030. */
export const rsaBitsGenerated = 3072;

/**
 * The PKCS#8 of an Ed25519 private key (RFC 8410, section 7).
 *
 * @param seed The 32 bytes that RFC 8032 calls the private key.
 * @throws `KEY_INVALID`.
 */
export const ed25519PrivateKeyDer = (seed: Uint8Array): Uint8Array<ArrayBuffer> => {
  if (seed.length !== 32) {
    throw new LicError('KEY_INVALID', `An Ed25519 seed must be 32 bytes, got ${seed.length}.`);
  }
  return writeElement(
    derTag.sequence,
    writeElement(derTag.integer, Uint8Array.of(0)),
    writeElement(derTag.sequence, hexToBytes('06032b6570')),
    writeElement(derTag.octetString, writeElement(derTag.octetString, seed)),
  );
};

/** The error for a private key that can't be used. It never contains the key. */
export const notAPrivateKey = (expected: string, cause?: unknown): LicError =>
  new LicError('KEY_INVALID', `The private key is not usable: expected a PKCS#8 key for ${expected}.`, {
    cause,
    details: { expected },
  });

/** The error for a request to generate an RSA key from a seed. Only Ed25519 supports that. */
export const noSeedForRsa = (): LicError =>
  new LicError('KEY_INVALID', 'RSA keys do not take a seed. Omit it, or use Ed25519.');
