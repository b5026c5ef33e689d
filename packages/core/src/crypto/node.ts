import {
  createHmac,
  createPrivateKey,
  createPublicKey,
  constants as cryptoConstants,
  generateKeyPairSync,
  hash as hashNow,
  type KeyObject,
  sign as signNow,
  verify as verifyNow,
} from 'node:crypto';
import { LicError, type SignatureScheme } from '@lic/interfaces';
import { cached } from './key-cache.ts';
import { knownSignatures } from './known-signatures.ts';
import { decodePem, encodePem } from './pem.ts';
import { ed25519PrivateKeyDer, noSeedForRsa, notAPrivateKey, rsaBitsGenerated } from './private-key.ts';
import { algOf, isSignatureOf, publicKeyFromDer, publicKeyToDer } from './public-key.ts';

// The async functions here do all their work synchronously. So their promises settle without leaving the microtask
// queue, and simulations on virtual time stay deterministic.

/** SHA-256 as lower-case hexadecimal. A string is hashed as UTF-8. */
export const sha256Hex = (data: Uint8Array | string): string => hashNow('sha256', data, 'hex');

/** HMAC-SHA-256 of a text. The key and the text are read as UTF-8. */
export const hmacSha256 = (key: string, text: string): Uint8Array => createHmac('sha256', key).update(text).digest();

const publicKeyObject = cached((publicKey) =>
  createPublicKey({ key: Buffer.from(publicKeyToDer(publicKey)), format: 'der', type: 'spki' }),
);

/** A hosting process signs with a key of each customer who is awake, and parsing one takes ten times as long as that. */
const privateKeysMax = 8_192;

const privateKeyObject = cached((pem) => {
  const key = Buffer.from(decodePem('PRIVATE KEY', pem));
  try {
    return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
  } catch (cause) {
    throw notAPrivateKey('Ed25519 or RSA', cause);
  }
}, privateKeysMax);

/** Node's name for the key type of each algorithm, and the digest and padding to pass with it. */
const variants = {
  Ed25519: { keyType: 'ed25519', digest: null, padding: {} },
  'RSA-PSS': {
    keyType: 'rsa',
    digest: 'sha256',
    // MGF1 uses the same digest.
    padding: { padding: cryptoConstants.RSA_PKCS1_PSS_PADDING, saltLength: 32 },
  },
} as const;

const unsupported = (alg: SignatureScheme['alg']): LicError =>
  new LicError(
    'CRYPTO_UNSUPPORTED',
    `Can't create or verify ${alg} signatures: the OpenSSL of this Node.js refuses the algorithm, as it may in FIPS mode. Use Node.js from nodejs.org or, for lic commands, the lic executable. Both contain their own OpenSSL; run them without OPENSSL_CONF and FIPS options.`,
    { details: { alg } },
  );

const schemeOf = (
  alg: SignatureScheme['alg'],
  generateKey: (seed: Uint8Array | undefined) => KeyObject,
): SignatureScheme => {
  const { keyType, digest, padding } = variants[alg];

  const privateKey = (pem: string): KeyObject => {
    const key = privateKeyObject(pem);
    if (key.asymmetricKeyType !== keyType) throw notAPrivateKey(alg);
    return key;
  };

  const publicKeyTextOf = (key: KeyObject): string =>
    publicKeyFromDer(new Uint8Array(createPublicKey(key).export({ format: 'der', type: 'spki' })));

  const verifies = (publicKey: string, message: Uint8Array, signature: Uint8Array): boolean => {
    try {
      if (algOf(publicKey) !== alg || !isSignatureOf(publicKey, signature)) return false;
      return verifyNow(digest, message, { key: publicKeyObject(publicKey), ...padding }, signature);
    } catch {
      return false;
    }
  };

  let isAvailable = false;

  /**
   * Called only after a failure. Depending on its version, an OpenSSL that refuses an algorithm throws one of several
   * errors or just rejects the signature, so only a signature that is known to be valid reveals the cause.
   */
  const checkAvailable = (): void => {
    const { publicKey, signature } = knownSignatures[alg];
    isAvailable ||= verifies(publicKey, new Uint8Array(0), Buffer.from(signature, 'base64url'));
    if (!isAvailable) throw unsupported(alg);
  };

  const ifAvailable = <Result>(work: () => Result): Result => {
    try {
      return work();
    } catch (error) {
      checkAvailable();
      throw error;
    }
  };

  return {
    alg,
    async generate(seed) {
      const key = ifAvailable(() => generateKey(seed));
      const pem = encodePem('PRIVATE KEY', key.export({ format: 'der', type: 'pkcs8' }));
      return { privateKeyPem: pem, publicKey: publicKeyTextOf(key) };
    },
    async publicKeyOf(privateKeyPem) {
      return ifAvailable(() => publicKeyTextOf(privateKey(privateKeyPem)));
    },
    async sign(privateKeyPem, message) {
      return new Uint8Array(
        ifAvailable(() => signNow(digest, message, { key: privateKey(privateKeyPem), ...padding })),
      );
    },
    async verify(publicKey, message, signature) {
      if (verifies(publicKey, message, signature)) return true;
      checkAvailable();
      return false;
    },
  };
};

/** Ed25519 (RFC 8032) by node:crypto. */
export const ed25519Scheme: SignatureScheme = schemeOf('Ed25519', (seed) =>
  seed === undefined
    ? generateKeyPairSync('ed25519').privateKey
    : createPrivateKey({ key: Buffer.from(ed25519PrivateKeyDer(seed)), format: 'der', type: 'pkcs8' }),
);

/** RSA-PSS (RFC 8017; SHA-256, MGF1 with SHA-256, salt of 32 bytes) by node:crypto. New keys have 3072 bits. */
export const rsaPssScheme: SignatureScheme = schemeOf('RSA-PSS', (seed) => {
  if (seed !== undefined) throw noSeedForRsa();
  return generateKeyPairSync('rsa', { modulusLength: rsaBitsGenerated }).privateKey;
});
