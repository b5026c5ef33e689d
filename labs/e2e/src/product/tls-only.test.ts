import { once } from 'node:events';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { connectTo, createClient } from '@lic/client';
import { serversFrom } from '@lic/client/node';
import { type Certificate, makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { ed25519Scheme } from '@lic/core';
import { encodeBase64url } from '@lic/core/internal';
import { type Connection, silentLogger, type TransportFactory } from '@lic/interfaces';
import { welcomeText } from '@lic/protocol/internal';
import { runtime } from '@lic/runtime';
import { startTestServer, type TestServer } from '@lic/server/src/test-server/index.ts';
import { tcp, tls } from '@lic/transport-tcp';
import { ws, wss } from '@lic/transport-ws';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

const context = { runtime, logger: silentLogger };
const identity = { user: 'ann', host: 'desk' };
let real: TestServer;
let certificate: Certificate;

beforeAll(async () => {
  real = await startTestServer({ features: [{ name: 'compare' }] });
  certificate = await makeCertificate(['127.0.0.1'], runtime.now());
});
afterAll(() => real.stop());

/** Listens on loopback until the end of the test, and counts connections. By default it closes them immediately. */
async function mock(scheme: string, server: Server = createServer((socket) => socket.destroy())) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const seen = { address, dials: 0, dialled: once(server, 'connection') };
  server.on('connection', () => seen.dials++);
  return seen;
}

/** A standby whose welcome names a leader at these addresses. Returns its own address. */
async function standbyNaming(make: typeof tls, scheme: string, addresses: readonly string[]): Promise<string> {
  await using direct = await connectTo(real.servers[0]!, { transports: [tcp()], vendorKey: real.vendorKey });
  const { signature: _, ...welcome } = direct.welcome;
  const { publicKey: key, privateKeyPem } = await ed25519Scheme.generate();
  const control = { ...welcome.server, addresses };
  const greet = async (connection: Connection, hello: string): Promise<void> => {
    const { nonce } = JSON.parse(hello) as { readonly nonce: string };
    const own = { nonce, server: { key, name: 'standby', rank: 2 }, certificateSha256: connection.certificateSha256 };
    const fields = { ...welcome, ...own, state: 'standby', control, servers: [control] };
    const signature = await ed25519Scheme.sign(privateKeyPem, new TextEncoder().encode(welcomeText(fields)));
    connection.onFrame(() => {});
    connection.send(JSON.stringify({ ...fields, signature: encodeBase64url(signature) }));
  };
  const listener = await make({ tls: { listen: certificate } })(context).listen(`${scheme}://127.0.0.1:0`, {
    onConnection: (connection) => connection.onFrame((hello) => void greet(connection, String(hello))),
  });
  onTestFinished(() => listener.close());
  return listener.address;
}

describe.each([
  { plain: 'tcp', secure: 'tls', tlsOnly: tls, both: tcp },
  { plain: 'ws', secure: 'wss', tlsOnly: wss, both: ws },
])('a product that needs $secure', ({ plain, secure, tlsOnly, both }) => {
  it('refuses an address without TLS that its user has set, suggests the right address, and never connects', async () => {
    const relay = await mock(plain);
    const env = { ACME_LICENSE_SERVERS: relay.address };
    const options = { transports: [tlsOnly()], vendorKey: real.vendorKey };
    const refusal = expect.objectContaining({
      code: 'ADDRESS_INVALID',
      message: expect.stringContaining(`Use ${relay.address.replace(plain, secure)} instead.`),
    });
    expect(() => createClient({ ...options, identity, servers: serversFrom({ vendor: 'acme', env }) })).toThrow(
      refusal,
    );
    await expect(connectTo(relay.address, options)).rejects.toEqual(refusal);
    await expect(tlsOnly()(context).dial(relay.address)).rejects.toMatchObject({ code: 'ADDRESS_INVALID' });

    // The mock accepts in order, so it has seen any earlier dial once this one has failed.
    await expect(connectTo(relay.address, { ...options, transports: [both()] })).rejects.toThrow();
    expect(relay.dials).toBe(1);
  });

  it('does not fall back to a plain connection where the handshake of TLS fails', async () => {
    const [address = ''] = plain === 'tcp' ? real.servers : real.webServers;
    const options = { transports: [tlsOnly()], vendorKey: real.vendorKey };
    await expect(connectTo(address.replace(plain, secure), options)).rejects.toMatchObject({ code: 'DIAL_FAILED' });
  });

  it('skips addresses without TLS that a server names', async () => {
    const dialledBy = async (transport: TransportFactory): Promise<readonly string[]> => {
      const named = [await mock(plain), await mock(secure)];
      const addresses = named.map(({ address }) => address);
      const servers = [await standbyNaming(tlsOnly, secure, addresses)];
      await using client = createClient({ servers, transports: [transport], insecure: true, identity });
      client.checkout('compare').catch(() => {});
      await Promise.race(named.map(({ dialled }) => dialled));
      return named.filter(({ dials }) => dials > 0).map(({ address }) => new URL(address).protocol);
    };
    expect(await dialledBy(both())).toEqual([`${plain}:`]);
    expect(await dialledBy(tlsOnly())).toEqual([`${secure}:`]);
  });

  // A user can set the ciphers with NODE_OPTIONS. Without a certificate, nothing ties the welcome to the connection.
  it('refuses a server without a certificate, also if it allows TLS 1.2', async () => {
    const anonymous = { minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2', ciphers: 'aNULL:@SECLEVEL=0' } as const;
    const relay = await mock(
      secure,
      createTlsServer(anonymous, (socket) => socket.resume().end()),
    );
    for (const make of [tlsOnly, both]) {
      const dialled = make({ tls: { dial: anonymous } })(context).dial(relay.address, { takesAnyCertificate: true });
      await expect(dialled).rejects.toThrow('shows no certificate');
    }
  });
});

it('a product with wss() follows no redirect', async () => {
  const relay = await mock('ws');
  const redirecting = await mock(
    'wss',
    createHttpsServer(certificate, (_, response) => response.writeHead(307, { location: relay.address }).end()),
  );
  const options = { transports: [wss()], vendorKey: real.vendorKey };
  await expect(connectTo(redirecting.address, options)).rejects.toThrow('307');
  expect(relay.dials).toBe(0);
});
