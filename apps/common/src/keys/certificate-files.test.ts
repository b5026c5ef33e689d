import { generateKeyPairSync } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { makeCertificate } from './certificate.ts';
import { type CertificateFiles, readCertificate } from './certificate-files.ts';

const { cert, key } = await makeCertificate(['seats.acme.example'], Date.now());

async function filesWith(keyPem: string | Buffer): Promise<CertificateFiles> {
  const directory = await mkdtemp(join(tmpdir(), 'lic-certificate-files-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const files = { tlsCert: join(directory, 'seats.crt'), tlsKey: join(directory, 'seats.key') };
  await writeFile(files.tlsCert, cert);
  await writeFile(files.tlsKey, keyPem);
  return files;
}

it('reads a certificate with its key', async () => {
  expect(String((await readCertificate(await filesWith(key)))?.cert)).toBe(cert);
});

it("refuses a key of another algorithm than the certificate's", async () => {
  const otherKey = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
  await expect(readCertificate(await filesWith(otherKey))).rejects.toThrow('the key belongs to another certificate');
});
