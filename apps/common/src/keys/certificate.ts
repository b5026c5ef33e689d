import { generateKeyPair } from 'node:crypto';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { errorCode } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import { readOwnFile } from '../files/read-own-file.ts';
import { replaceFile } from '../files/replace-file.ts';
import { restrictToOwner } from '../files/restrict-to-owner.ts';
import { signCertificate } from './sign-certificate.ts';

/** A certificate and its private key, both in PEM. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
}

const serialBytes = 16;
/**
 * The expiry date of a certificate that never expires (RFC 5280, 4.1.2.5). Clients trust the certificate because the
 * identity key signs it.
 */
const neverExpires = new Date('9999-12-31T23:59:59Z');

/** The server's own certificate with its private key, in the data directory. */
export const certificatePath = (dataDirectory: string): string => join(dataDirectory, 'tls.pem');

/** Reads the certificate of a data directory, or generates it for these hosts (0600). */
export async function loadOrMakeCertificate(dataDirectory: string, hosts: readonly string[]): Promise<Certificate> {
  const path = certificatePath(dataDirectory);
  try {
    const pem = await readOwnFile(path);
    await restrictToOwner(path);
    return { cert: pem, key: pem };
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') throw error;
  }
  const { cert, key } = await makeCertificate(hosts, runtime.now());
  await replaceFile(path, `${key}${cert}`, 'private');
  return { cert, key };
}

/** Generates a key and a self-signed certificate for these names and IP addresses. */
export async function makeCertificate(hosts: readonly string[], nowMs: number): Promise<Certificate> {
  const { privateKey: key } = await promisify(generateKeyPair)('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  // Loaded only here, since a server needs it once.
  const { default: forge } = await import('node-forge');
  const text = {
    // The leading 01 makes the number positive and its encoding minimal (X.690, 8.3.2).
    serialNumber: `01${Buffer.from(runtime.random(serialBytes)).toString('hex')}`,
    // Other clocks may be behind.
    validity: { notBefore: new Date(nowMs - dayMs), notAfter: neverExpires },
    commonName: hosts[0] ?? 'lic',
    extensions: [
      { name: 'basicConstraints', cA: false },
      // With key identifiers, the certificates of several servers can share one CA file.
      { name: 'subjectKeyIdentifier' },
      { name: 'authorityKeyIdentifier', keyIdentifier: true },
      { name: 'keyUsage', digitalSignature: true },
      { name: 'extKeyUsage', serverAuth: true },
      {
        name: 'subjectAltName',
        altNames: hosts.map((host) => (isIP(host) === 0 ? { type: 2, value: host } : { type: 7, ip: host })),
      },
    ],
  };
  return { cert: signCertificate(forge, text, key), key };
}
