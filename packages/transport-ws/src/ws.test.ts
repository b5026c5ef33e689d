import { generateKeyPairSync } from 'node:crypto';
import { lookup as systemLookup } from 'node:dns';
import { once } from 'node:events';
import { createServer as createHttpServer, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect as connectTcp, type LookupFunction } from 'node:net';
import { type Connection, silentLogger, type TransportFactory } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { RenewableTls } from '@lic/sockets/node';
import { createFaultControls, faultyTransport, realTransportWorld, testTransport } from '@lic/testkit';
import forge from 'node-forge';
import { describe, expect, it } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { ws } from './node/ws.ts';

/** The look-up of this name never ends. */
const hangingHost = 'hangs.invalid';
const lookup = ((host, options, callback) => {
  if (host !== hangingHost) systemLookup(host, options, callback);
}) satisfies LookupFunction;

const { key, cert } = selfSigned();
const tls = { dial: { ca: cert }, listen: { key, cert } };

const faulty = (factory: TransportFactory): TransportFactory => faultyTransport(factory, createFaultControls());
for (const { name, scheme, wrap } of [
  { name: 'ws', scheme: 'ws', wrap: (factory: TransportFactory) => factory },
  { name: 'wss', scheme: 'wss', wrap: (factory: TransportFactory) => factory },
  { name: 'faulty, without faults, over ws', scheme: 'ws', wrap: faulty },
])
  testTransport(
    // The variants with TLS or a wrapper repeat the same cases.
    { describe: (title, cases) => describe(title, { tags: name === 'ws' ? 'guarantee' : 'slow' }, cases), it },
    {
      name,
      capabilities: {
        canAbort: true,
        seesOrderlyEnd: true,
        hasPorts: true,
        canHalfOpen: true,
        seesRefusal: true,
        canHangDial: true,
        showsCertificate: scheme === 'wss',
        canInjectFaults: true,
        keepsProcessAlive: true,
      },
      makeWorld() {
        const webSockets: WebSocket[] = [];
        const servers: Server[] = [];
        return Promise.resolve(
          realTransportWorld({
            runtime,
            freeAddress: () => `${scheme}://127.0.0.1:0`,
            make: (limits) => wrap(ws({ ...limits, tls, lookup })),
            hangingAddress: () => Promise.resolve(`${scheme}://${hangingHost}:1`),
            async silentAddress() {
              const server = scheme === 'ws' ? createHttpServer() : createHttpsServer(tls.listen);
              servers.push(server);
              // It reads everything and never answers, not even a ping.
              new WebSocketServer({ server, autoPong: false }).on('connection', (webSocket) =>
                webSockets.push(webSocket),
              );
              await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
              return `${scheme}://127.0.0.1:${(server.address() as { port: number }).port}`;
            },
            dispose() {
              for (const webSocket of webSockets) webSocket.terminate();
              for (const server of servers) server.close();
              return Promise.resolve();
            },
          }),
        );
      },
    },
  );

it('wss checks a certificate unless the caller does, and always where authorities are named', {
  tags: 'slow',
}, async () => {
  const context = { runtime, logger: silentLogger };
  const accepted: Connection[] = [];
  const listener = await ws({ tls })(context).listen('wss://127.0.0.1:0', {
    onConnection: (connection) => accepted.push(connection),
  });
  await expect(ws()(context).dial(listener.address)).rejects.toThrow(/self-signed certificate/);
  const connection = await ws()(context).dial(listener.address, { takesAnyCertificate: true });
  expect(connection.remote.certificateSha256).toBe(accepted[0]?.certificateSha256);
  connection.abort();
  const strict = ws({ tls: { dial: { ca: selfSigned().cert } } })(context);
  const dial = strict.dial(listener.address, { takesAnyCertificate: true });
  await expect(dial).rejects.toThrow(/self-signed certificate/);
  await listener.close();
});

describe('a TLS port that also accepts plain connections', () => {
  const context = { runtime, logger: silentLogger };

  it('speaks WebSocket with both', async () => {
    const transport = ws({ tls })(context);
    const accepted: Connection[] = [];
    const listener = await transport.listen('wss://127.0.0.1:0', {
      acceptsPlain: true,
      onConnection(connection) {
        accepted.push(connection);
        connection.onFrame((frame) => connection.send(frame));
      },
    });
    for (const address of [listener.address, listener.address.replace('wss:', 'ws:')]) {
      const dialled = await transport.dial(address);
      const echo = new Promise((resolve) => dialled.onFrame(resolve));
      dialled.send('hello');
      expect(await echo).toBe('hello');
      expect(accepted.at(-1)?.remote.address).toMatch(address === listener.address ? /^wss:/ : /^ws:/);
      expect(accepted.at(-1)?.certificateSha256 !== undefined).toBe(address === listener.address);
      dialled.abort();
    }
    await listener.close();
  });

  it('drops a request that does not end', { tags: 'slow' }, async () => {
    const listener = await ws({ tls, handshakeMsMax: 200 })(context).listen('wss://127.0.0.1:0', {
      acceptsPlain: true,
      onConnection: () => expect.unreachable(),
    });
    const slow = connectTcp(Number(listener.address.split(':').at(-1)), '127.0.0.1').on('error', () => {});
    slow.write('GET / HTTP/1.1\r\nHost: here\r\n');
    await once(slow.resume(), 'close');
    await listener.close();
  });

  it('refuses plain connections unless they are allowed', async () => {
    const listener = await ws({ tls })(context).listen('wss://127.0.0.1:0', {
      onConnection: () => expect.unreachable(),
    });
    await expect(ws()(context).dial(listener.address.replace('wss:', 'ws:'))).rejects.toMatchObject({
      code: 'DIAL_FAILED',
    });
    await listener.close();
  });
});

it('wss uses a renewed certificate for new connections, while open ones stay open', { tags: 'slow' }, async () => {
  const renewable = new RenewableTls(tls);
  const transport = ws({ tls: renewable })({ runtime, logger: silentLogger });
  const listener = await transport.listen('wss://127.0.0.1:0', {
    onConnection: (connection) => connection.onFrame((frame) => connection.send(frame)),
  });
  const first = await transport.dial(listener.address);
  const next = selfSigned();
  renewable.renew({ dial: { ca: next.cert }, listen: next });
  const second = await transport.dial(listener.address);
  expect(second.remote.certificateSha256).not.toBe(first.remote.certificateSha256);
  const echo = new Promise((resolve) => first.onFrame(resolve));
  first.send('still open');
  expect(await echo).toBe('still open');
  for (const connection of [first, second]) connection.abort();
  await listener.close();
});

it('reports the origin of a connection', async () => {
  const accepted: Connection[] = [];
  const listener = await ws()({ runtime, logger: silentLogger }).listen('ws://127.0.0.1:0', {
    onConnection: (connection) => accepted.push(connection),
  });
  for (const [at, origin] of ['https://app.example', undefined, `https://${'a'.repeat(4_000)}`].entries()) {
    const page = new WebSocket(listener.address, origin === undefined ? {} : { origin });
    await once(page, 'open');
    await expect.poll(() => accepted.length).toBe(at + 1);
    page.terminate();
  }
  expect(accepted.map(({ remote }) => remote.origin)).toEqual(['https://app.example', undefined, 'null']);
  await listener.close();
});

it.each(['ws', 'wss'])(
  'over %s an abort is a reset, also if it is read together with the last frame',
  async (scheme) => {
    const transport = ws({ tls })({ runtime, logger: silentLogger });
    let take: (connection: Connection) => void = () => {};
    const next = new Promise<Connection>((resolve) => {
      take = resolve;
    });
    const listener = await transport.listen(`${scheme}://127.0.0.1:0`, { onConnection: take });
    const [dialled, accepted] = await Promise.all([transport.dial(listener.address), next]);
    dialled.onFrame(() => {});
    dialled.send('hello');
    await new Promise((resolve) => accepted.onFrame(resolve));
    dialled.send('heartbeat');
    dialled.abort();
    expect(await new Promise((resolve) => accepted.onClose(resolve))).toMatchObject({ kind: 'reset' });
    await listener.close();
  },
);

function selfSigned(): { key: string; cert: string } {
  const pem = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const certificate = forge.pki.createCertificate();
  certificate.publicKey = forge.pki.publicKeyFromPem(pem.publicKey);
  certificate.serialNumber = '01';
  certificate.validity.notBefore = new Date(Date.now() - 3_600_000);
  certificate.validity.notAfter = new Date(Date.now() + 86_400_000);
  const name = [{ name: 'commonName', value: 'lic test' }];
  certificate.setSubject(name);
  certificate.setIssuer(name);
  certificate.setExtensions([
    { name: 'basicConstraints', cA: true },
    {
      name: 'subjectAltName',
      altNames: [
        { type: 7, ip: '127.0.0.1' },
        { type: 2, value: 'localhost' },
      ],
    },
  ]);
  certificate.sign(forge.pki.privateKeyFromPem(pem.privateKey), forge.md.sha256.create());
  return { key: pem.privateKey, cert: forge.pki.certificateToPem(certificate) };
}
