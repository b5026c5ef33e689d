import { isLicError, LicError, type SignatureScheme } from '@lic/interfaces';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { cached } from './key-cache.ts';
import { decodePem, encodePem } from './pem.ts';
import { ed25519PrivateKeyDer, noSeedForRsa, notAPrivateKey, rsaBitsGenerated } from './private-key.ts';
import { algOf, isSignatureOf, publicKeyFromDer, publicKeyToDer } from './public-key.ts';

/**
 * SHA-256 as lower-case hexadecimal. A string is hashed as UTF-8. This uses @noble/hashes, because Web Crypto has no
 * synchronous hash, which the ledger needs.
 */
export const sha256Hex = (data: Uint8Array | string): string =>
  bytesToHex(sha256(typeof data === 'string' ? new TextEncoder().encode(data) : data));

/** Web Crypto's parameters of each algorithm, for keys and for signatures. */
const variants = {
  Ed25519: { keyParameters: { name: 'Ed25519' }, signatureParameters: { name: 'Ed25519' } },
  'RSA-PSS': {
    keyParameters: {
      name: 'RSA-PSS',
      hash: 'SHA-256',
      modulusLength: rsaBitsGenerated,
      publicExponent: Uint8Array.of(1, 0, 1),
    },
    signatureParameters: { name: 'RSA-PSS', saltLength: 32 },
  },
} as const;

const unsupported = (expected: string, cause?: unknown): LicError =>
  new LicError('CRYPTO_UNSUPPORTED', `Can't create or verify signatures here: expected ${expected}.`, { cause });

/**
 * Web Crypto is looked up at each use. A page that is not a secure context lacks it, but may still import this module.
 */
const subtle = () => {
  const { crypto } = globalThis as Partial<typeof globalThis>;
  if (crypto?.subtle === undefined) throw unsupported('Web Crypto, which is only available on HTTPS pages');
  return crypto.subtle;
};

/** Only the proof of hosted seats needs this. A page can't make that proof, because it sees no certificate. */
export const hmacSha256 = (_key: string, _text: string): Uint8Array => {
  throw unsupported('Node');
};

const schemeOf = (alg: SignatureScheme['alg']): SignatureScheme => {
  const { keyParameters, signatureParameters } = variants[alg];

  /**
   * Throws `CRYPTO_UNSUPPORTED` if the platform lacks the algorithm, so that a valid key or signature is not reported
   * as invalid.
   */
  const ifSupported = async <Result>(work: Promise<Result>): Promise<Result> => {
    try {
      return await work;
    } catch (error) {
      const lacking = error instanceof Error && error.name === 'NotSupportedError';
      throw lacking ? unsupported(`Web Crypto with ${alg}, which this browser lacks`, error) : error;
    }
  };

  const publicKeyObject = cached((publicKey) =>
    ifSupported(subtle().importKey('spki', publicKeyToDer(publicKey), keyParameters, true, ['verify'])),
  );

  const privateKeyObject = cached(async (pem) => {
    const der = decodePem('PRIVATE KEY', pem);
    try {
      return await ifSupported(subtle().importKey('pkcs8', der, keyParameters, true, ['sign']));
    } catch (cause) {
      throw isLicError(cause) ? cause : notAPrivateKey(alg, cause);
    }
  });

  const publicKeyOf = async (privateKeyPem: string): Promise<string> => {
    // Web Crypto can't derive a public key from a private one, but the private key as a JWK (RFC 7517) contains it.
    const { kty, crv, x, n, e } = await subtle().exportKey('jwk', await privateKeyObject(privateKeyPem));
    const jwk = alg === 'Ed25519' ? { kty, crv, x } : { kty, n, e };
    const key = await subtle().importKey('jwk', jwk, keyParameters, true, ['verify']);
    return publicKeyFromDer(new Uint8Array(await subtle().exportKey('spki', key)));
  };

  const newPrivateKeyDer = async (): Promise<Uint8Array> => {
    const pair = await ifSupported(subtle().generateKey(keyParameters, true, ['sign', 'verify']));
    if (!('privateKey' in pair)) throw notAPrivateKey(alg);
    return new Uint8Array(await subtle().exportKey('pkcs8', pair.privateKey));
  };

  return {
    alg,
    async generate(seed) {
      if (seed !== undefined && alg === 'RSA-PSS') throw noSeedForRsa();
      const der = seed === undefined ? await newPrivateKeyDer() : ed25519PrivateKeyDer(seed);
      const privateKeyPem = encodePem('PRIVATE KEY', der);
      return { privateKeyPem, publicKey: await publicKeyOf(privateKeyPem) };
    },
    publicKeyOf,
    async sign(privateKeyPem, message) {
      const key = await privateKeyObject(privateKeyPem);
      return new Uint8Array(await subtle().sign(signatureParameters, key, new Uint8Array(message)));
    },
    async verify(publicKey, message, signature) {
      try {
        if (algOf(publicKey) !== alg || !isSignatureOf(publicKey, signature)) return false;
        const key = await publicKeyObject(publicKey);
        return await subtle().verify(signatureParameters, key, new Uint8Array(signature), new Uint8Array(message));
      } catch (error) {
        if (isLicError(error, 'CRYPTO_UNSUPPORTED')) throw error;
        return false;
      }
    },
  };
};

/** Ed25519 (RFC 8032) by Web Crypto. */
export const ed25519Scheme: SignatureScheme = schemeOf('Ed25519');

/** RSA-PSS (RFC 8017; SHA-256, MGF1 with SHA-256, salt of 32 bytes) by Web Crypto. New keys have 3072 bits. */
export const rsaPssScheme: SignatureScheme = schemeOf('RSA-PSS');
