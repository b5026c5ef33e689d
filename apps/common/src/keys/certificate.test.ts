import { X509Certificate } from 'node:crypto';
import { mkdir, rm } from 'node:fs/promises';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { modeOf, TemporaryDirectory } from '@lic/support/temporary-directory';
import { tcp } from '@lic/transport-tcp';
import { expect, it, vi } from 'vitest';
import { certificatePath, loadOrMakeCertificate } from './certificate.ts';

it('is generated once, for its hosts, and is private to its owner', async () => {
  await using directory = await TemporaryDirectory.make();
  const made = await loadOrMakeCertificate(directory.path, ['lic1.example.com', '127.0.0.1', '::1']);
  const certificate = new X509Certificate(made.cert);
  expect([
    certificate.checkHost('lic1.example.com'),
    certificate.checkIP('127.0.0.1'),
    certificate.checkIP('::1'),
    certificate.checkHost('lic2.example.com'),
  ]).toEqual(['lic1.example.com', '127.0.0.1', '::1', undefined]);
  expect(certificate.validTo).toBe('Dec 31 23:59:59 9999 GMT');
  expect(await modeOf(certificatePath(directory.path))).toBe(0o600);

  const read = await loadOrMakeCertificate(directory.path, ['another']);
  expect(new X509Certificate(read.cert).fingerprint256).toBe(certificate.fingerprint256);
  await rm(certificatePath(directory.path));
  const next = await loadOrMakeCertificate(directory.path, ['another']);
  expect(new X509Certificate(next.cert).fingerprint256).not.toBe(certificate.fingerprint256);
});

it.each([0x00, 0x01, 0x7f, 0x80, 0xff])('parses with any random serial number: %i', async (byte) => {
  await using directory = await TemporaryDirectory.make();
  using random = vi.spyOn(runtime, 'random');
  random.mockImplementation((bytes) => new Uint8Array(bytes).fill(byte));
  const { cert } = await loadOrMakeCertificate(directory.path, ['localhost']);
  expect(() => new X509Certificate(cert)).not.toThrow();
});

it('can be trusted by name, beside those of other servers', async () => {
  await using directory = await TemporaryDirectory.make();
  const own = await Promise.all(
    ['a', 'b', 'c'].map(async (name) => {
      await mkdir(directory.at(name));
      return loadOrMakeCertificate(directory.at(name), ['localhost', '127.0.0.1']);
    }),
  );
  const ca = own.map(({ cert }) => cert).join('');
  const context = { runtime, logger: silentLogger };
  for (const listen of own) {
    const listener = await tcp({ tls: { listen } })(context).listen('tls://127.0.0.1:0', { onConnection() {} });
    const connection = await tcp({ tls: { dial: { ca } } })(context).dial(listener.address);
    connection.abort();
    await listener.close();
  }
});
