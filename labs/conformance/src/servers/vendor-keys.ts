import { generateKeyPair } from 'node:crypto';
import { promisify } from 'node:util';
import { ed25519Scheme, rsaPssScheme } from '@lic/core';

/** A key that signs licenses. */
export interface SigningKey {
  readonly publicKey: string;
  readonly privateKeyPem: string;
}

/** The key that the vendor changes to. */
export const nextKey: SigningKey = await ed25519Scheme.generate();

/** A key that is not the vendor's, such as that of a customer's administrator. */
export const strangersKey: SigningKey = await ed25519Scheme.generate();

let rsa: Promise<SigningKey> | undefined;

/** An RSA key of the vendor, generated at its first use. */
export function rsaKey(): Promise<SigningKey> {
  rsa ??= promisify(generateKeyPair)('rsa', { modulusLength: 2048 }).then(async ({ privateKey }) => {
    const privateKeyPem = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
    return { privateKeyPem, publicKey: await rsaPssScheme.publicKeyOf(privateKeyPem) };
  });
  return rsa;
}
