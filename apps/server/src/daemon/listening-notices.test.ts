import { type Logger, silentLogger } from '@lic/interfaces';
import { noticeLine } from '@lic/protocol/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { certificatesIn } from '@lic/runtime/internal/pem';
import { createVirtualWorld } from '@lic/testkit';
import forge from 'node-forge';
import { expect, it } from 'vitest';
import type { CertificateFiles } from './certificate-files.ts';
import { ListeningNotices } from './listening-notices.ts';

const newRuntime = () => createVirtualWorld({ seed: 1 }).runtime('server');

function certificateUntil(endMs: number): CertificateFiles[] {
  const { privateKey, publicKey } = forge.pki.rsa.generateKeyPair(1024);
  const certificate = forge.pki.createCertificate();
  certificate.publicKey = publicKey;
  certificate.validity.notBefore = new Date(0);
  certificate.validity.notAfter = new Date(endMs);
  certificate.sign(privateKey, forge.md.sha256.create());
  return [{ key: 'tls', cert: certificatesIn(forge.pki.certificateToPem(certificate)), ca: [] }];
}

it.each([
  [
    ['tcp://0.0.0.0:7411', 'wss://0.0.0.0:7412'],
    'refuse',
    '`listen: [tls://0.0.0.0:7411, wss://0.0.0.0:7412]` and `plain: accept`',
  ],
  [
    ['ws://[2001:db8::1]:1', 'tcp://127.0.0.1:7411'],
    'accept',
    '`listen: ["wss://[2001:db8::1]:1", tcp://127.0.0.1:7411]`',
  ],
] as const)('suggests configuration lines for %o', (listen, plain, lines) => {
  const notices = new ListeningNotices(newRuntime(), { listen: [...listen], plain }, { certificates: [] });
  expect(notices.list().map(noticeLine)).toEqual([expect.stringContaining(`Set ${lines} in its configuration`)]);
});

it('gives no notice for loopback, TLS, or a certificate far from expiry', () => {
  const runtime = newRuntime();
  const listen = ['tcp://127.0.0.1:7411', 'ws://[::1]:7412', 'tcp://localhost:1', 'tls://0.0.0.0:7413'];
  const certificates = certificateUntil(runtime.now() + 31 * dayMs);
  expect(new ListeningNotices(runtime, { listen, plain: 'refuse' }, { certificates }).list()).toEqual([]);
});

it("logs a certificate's expiry once when it is near, and again when it is reached", { tags: 'slow' }, async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const endMs = Math.ceil(runtime.now() / 1_000) * 1_000 + 40 * dayMs;
  const day = new Date(endMs).toISOString().slice(0, 10);
  const logged: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (message) => void logged.push(message) };
  const certificates = certificateUntil(endMs);
  const notices = new ListeningNotices(runtime, { listen: ['tls://0.0.0.0:1'], plain: 'refuse' }, { certificates });
  notices.logTo(logger);
  await world.run({ forMs: 9 * dayMs });
  expect(logged).toEqual([]);
  await world.run({ forMs: 2 * dayMs });
  expect(logged).toEqual([expect.stringContaining(`expires on ${day}`)]);
  expect(notices.list().map(noticeLine)).toEqual(logged);
  await world.run({ forMs: 30 * dayMs });
  expect(logged).toEqual([logged[0], expect.stringContaining(`has expired on ${day}`)]);
});
