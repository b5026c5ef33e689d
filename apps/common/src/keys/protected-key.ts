import { createCipheriv, createPrivateKey, scrypt, scryptSync } from 'node:crypto';
import { promisify } from 'node:util';
import { ed25519Scheme } from '@lic/core';
import { errorCode, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { asn1 } from 'node-forge';

/**
 * Parameters of scrypt: each guess of a passphrase takes 16 MiB of memory and five passes. OpenSSL refuses keys that
 * need more than 32 MiB.
 */
const cost = { N: 2 ** 14, r: 8, p: 5 } as const;
const saltBytes = 16;

// PBES2 (RFC 8018), scrypt (RFC 7914) and AES-256-CBC (RFC 3565).
const pbes2Oid = '1.2.840.113549.1.5.13';
const scryptOid = '1.3.6.1.4.1.11591.4.11';
const aesOid = '2.16.840.1.101.3.4.1.42';

/** Whether a private key needs a passphrase. */
export const isProtected = (pem: string): boolean => pem.includes('-----BEGIN ENCRYPTED PRIVATE KEY-----');

/**
 * Encrypts a private key in PKCS#8 PEM, in a form that OpenSSL reads. Node's own key encryption is not used: its key
 * derivation has only 2 048 rounds, so a passphrase could be guessed thousands of times faster.
 */
export async function protectKey(privateKeyPem: string, passphrase: string): Promise<string> {
  const { default: forge } = await import('node-forge');
  const { Class, Type, create, integerToDer, oidToDer } = forge.asn1;
  const sequence = (...parts: asn1.Asn1[]) => create(Class.UNIVERSAL, Type.SEQUENCE, true, parts);
  const octets = (bytes: Uint8Array) =>
    create(Class.UNIVERSAL, Type.OCTETSTRING, false, Buffer.from(bytes).toString('latin1'));
  const oid = (text: string) => create(Class.UNIVERSAL, Type.OID, false, oidToDer(text).getBytes());
  const integer = (value: number) => create(Class.UNIVERSAL, Type.INTEGER, false, integerToDer(value).getBytes());

  const [salt, iv] = [runtime.random(saltBytes), runtime.random(saltBytes)];
  const derive = promisify<string, Uint8Array, number, typeof cost, Buffer>(scrypt);
  const key = await derive(passphrase, salt, 32, cost).catch((error: unknown) => {
    checkScrypt();
    throw error;
  });
  const cipher = createCipheriv('aes-256-cbc', key, iv);
  const der = createPrivateKey(privateKeyPem).export({ format: 'der', type: 'pkcs8' });
  const encrypted = Buffer.concat([cipher.update(der), cipher.final()]);
  const derivation = sequence(
    oid(scryptOid),
    sequence(octets(salt), integer(cost.N), integer(cost.r), integer(cost.p)),
  );
  const algorithm = sequence(oid(pbes2Oid), sequence(derivation, sequence(oid(aesOid), octets(iv))));
  return forge.pki.encryptedPrivateKeyToPem(sequence(algorithm, octets(encrypted))).replaceAll('\r\n', '\n');
}

/**
 * The reverse of {@link protectKey}, also for keys that OpenSSL has encrypted. Throws `KEY_PASSPHRASE` or
 * `CRYPTO_UNSUPPORTED`.
 */
export async function openProtectedKey(pem: string, passphrase: string): Promise<string> {
  try {
    return createPrivateKey({ key: pem, passphrase }).export({ format: 'pem', type: 'pkcs8' }).toString();
  } catch (cause) {
    if (errorCode(cause) !== 'ERR_OSSL_BAD_DECRYPT') {
      // The passphrase may be correct. Each of these throws if OpenSSL lacks its algorithm.
      checkScrypt();
      await ed25519Scheme.generate();
    }
    throw new LicError('KEY_PASSPHRASE', 'Incorrect passphrase for the private key.', { cause });
  }
}

function checkScrypt(): void {
  try {
    scryptSync('probe', 'salt', 1, { N: 2, r: 1, p: 1 });
  } catch (cause) {
    throw new LicError(
      'CRYPTO_UNSUPPORTED',
      "Can't use a key with a passphrase: the OpenSSL of this Node.js refuses scrypt, as it may in FIPS mode. Use the lic executable, which contains its own OpenSSL, without OPENSSL_CONF and FIPS options.",
      { cause, details: { alg: 'scrypt' } },
    );
  }
}
