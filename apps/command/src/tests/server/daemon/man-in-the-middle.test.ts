import { connect as connectTls, TLSSocket } from 'node:tls';
import { connectTo, createClient } from '@lic/client';
import { loadOrMakeCertificate } from '@lic/common/src/keys/certificate.ts';
import { connectLocally, TcpProxy } from '@lic/support/tcp-proxy';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { tcp } from '@lic/transport-tcp';
import { expect, it, onTestFinished, vi } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

const { names } = InProcessTriad;

/** Resources of the test, disposed of in reverse order. */
class Fixture implements AsyncDisposable {
  readonly #kept: AsyncDisposable[] = [];

  keep<Kept extends AsyncDisposable>(kept: Kept): Kept {
    this.#kept.unshift(kept);
    return kept;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const kept of this.#kept) await kept[Symbol.asyncDispose]();
  }
}

const soon = { timeout: 60_000, interval: 50 };

it('a man in the middle who opens TLS and relays everything is caught by clients and by servers', {
  tags: 'slow',
  timeout: 120_000,
}, async () => {
  await using directory = await TemporaryDirectory.make();
  const features = [{ name: 'compare', version: '12.0', count: 2 }];
  const certificate = await loadOrMakeCertificate(directory.path, ['127.0.0.1']);
  await using fixture = new Fixture();
  const serverPorts = names.map(() => 0);
  let opensTls = false;
  const proxyTo = (at: number) =>
    TcpProxy.listen((client, proxy) => {
      const port = serverPorts[at]!;
      if (opensTls)
        proxy.link(
          new TLSSocket(client, { isServer: true, ...certificate }),
          connectTls({ host: '127.0.0.1', port, rejectUnauthorized: false }),
        );
      else proxy.link(client, connectLocally(port));
    });
  const proxies = await Promise.all(names.map((_, at) => proxyTo(at)));
  onTestFinished(() => {
    for (const proxy of proxies) proxy.close();
  });
  const addresses = proxies.map(({ port }) => `tls://127.0.0.1:${port}`);

  // Three servers with self-signed certificates, each behind a proxy.
  const servers = names.map((name, at) => ({ name, addresses: [addresses[at]!] }));
  // A leader that is cut off steps down after an election timeout.
  const triad = fixture.keep(
    await InProcessTriad.configured(features, { listen: ['tls://127.0.0.1:0'], lease: '10m', profile: 'lan', servers }),
  );
  const running = await Promise.all(names.map((name) => triad.start(name)));
  for (const [at, server] of running.entries()) serverPorts[at] = Number(server.addresses[0]?.split(':').at(-1));
  const { vendorKey } = triad;
  const transports = [tcp()];
  const newClient = () =>
    fixture.keep(
      createClient({ servers: addresses, transports, vendorKey, identity: { user: 'ann', host: 'desk-1' } }),
    );

  // While the proxy only forwards TLS, everything works.
  const grant = await newClient().checkout('compare');

  opensTls = true;
  for (const proxy of proxies) proxy.cut();
  await expect(newClient().checkout('compare')).rejects.toMatchObject({ code: 'SERVER_NOT_TRUSTED' });
  const [first = ''] = addresses;
  for (const trust of [{ vendorKey }, { insecure: true }] as const)
    await expect(connectTo(first, { ...trust, transports, connectTimeoutMs: soon.timeout })).rejects.toThrow(
      /presented the certificate .*may be intercepted/,
    );
  await vi.waitFor(async () => {
    const report = await running[0]?.status();
    expect(report?.quorum).toBe(false);
    expect(report?.notices.join('\n')).toMatch(/a proxy intercepts the TLS connection.*\(PROOF_INVALID\)/);
  }, soon);
  expect(grant.state).toBe('reconnecting');

  opensTls = false;
  for (const proxy of proxies) proxy.cut();
  await vi.waitFor(() => expect(grant.state).toBe('holding'), soon);
  await grant.checkin();
});
