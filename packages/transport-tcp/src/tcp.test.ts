import { generateKeyPairSync } from 'node:crypto';
import { lookup as systemLookup } from 'node:dns';
import { once } from 'node:events';
import { connect as connectTcp, createServer, type LookupFunction, type Server, type Socket } from 'node:net';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { type Connection, isLicError, type Listener, silentLogger, type TransportFactory } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { RenewableTls } from '@lic/sockets/node';
import {
  createFaultControls,
  faultyTransport,
  rateLimitedTransport,
  realTransportWorld,
  type TransportLimits,
  testTransport,
} from '@lic/testkit';
import forge from 'node-forge';
import { describe, expect, it } from 'vitest';
import { tcp } from './tcp.ts';

/** The look-up of this name never ends. */
const hangingHost = 'hangs.invalid';
const lookup = ((host, options, callback) => {
  if (host !== hangingHost) systemLookup(host, options, callback);
}) satisfies LookupFunction;

const { key, cert } = selfSigned();
const tls = { dial: { ca: cert }, listen: { key, cert } };

const bare = (factory: TransportFactory): TransportFactory => factory;
const faulty = (factory: TransportFactory): TransportFactory => faultyTransport(factory, createFaultControls());
const thin = (factory: TransportFactory, limits: Partial<TransportLimits>): TransportFactory =>
  rateLimitedTransport(factory, { ...limits, bytesPerSecond: 100_000_000 });
for (const { name, scheme, wrap } of [
  { name: 'tcp', scheme: 'tcp', wrap: bare },
  { name: 'tls', scheme: 'tls', wrap: bare },
  { name: 'faulty, without faults, over tcp', scheme: 'tcp', wrap: faulty },
  { name: 'a hundred megabytes a second, over tls', scheme: 'tls', wrap: thin },
])
  testTransport(
    // The variants with a wrapper repeat the same cases.
    { describe: (title, cases) => describe(title, { tags: name === scheme ? 'guarantee' : 'slow' }, cases), it },
    {
      name,
      capabilities: {
        canAbort: true,
        seesOrderlyEnd: true,
        hasPorts: true,
        canHalfOpen: true,
        seesRefusal: true,
        canHangDial: true,
        showsCertificate: scheme === 'tls',
        canInjectFaults: true,
        keepsProcessAlive: true,
      },
      makeWorld() {
        const sockets: Socket[] = [];
        const servers: Server[] = [];
        return Promise.resolve(
          realTransportWorld({
            runtime,
            freeAddress: () => `${scheme}://127.0.0.1:0`,
            make: (limits) => wrap(tcp({ ...limits, tls, lookup }), limits),
            hangingAddress: () => Promise.resolve(`${scheme}://${hangingHost}:1`),
            async silentAddress() {
              const server = scheme === 'tcp' ? createServer() : createTlsServer(tls.listen);
              servers.push(server);
              // It reads everything and never answers.
              server.on(scheme === 'tcp' ? 'connection' : 'secureConnection', (socket: Socket) => {
                sockets.push(socket.resume().on('error', () => {}));
              });
              await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
              return `${scheme}://127.0.0.1:${(server.address() as { port: number }).port}`;
            },
            dispose() {
              for (const socket of sockets) socket.destroy();
              for (const server of servers) server.close();
              return Promise.resolve();
            },
          }),
        );
      },
    },
  );

describe('tls', () => {
  const context = { runtime, logger: silentLogger };

  /** A listener of ours, and the next connection that it accepts. */
  async function accept(): Promise<{ listener: Listener; port: number; next: Promise<Connection> }> {
    let take: (connection: Connection) => void = () => {};
    const next = new Promise<Connection>((resolve) => {
      take = resolve;
    });
    const listener = await tcp({ tls })(context).listen('tls://127.0.0.1:0', { onConnection: take });
    return { listener, port: Number(listener.address.split(':').at(-1)), next };
  }

  it('treats an unannounced end of the stream as a reset', async () => {
    const { listener, port, next } = await accept();
    const rawClient = connectTls({ port, host: '127.0.0.1', ca: cert });
    rawClient.on('error', () => {});
    const connection = await next;
    connection.onFrame(() => {});
    // Node does not report close_notify, and any device on the way could send a bare FIN.
    rawClient.end();
    const kind = await new Promise((resolve) => connection.onClose((reason) => resolve(reason.kind)));
    expect(kind).toBe('reset');
    await listener.close();
  });

  it.each([
    ['begins with a pong', '000000000a000000010161', 'orderly'],
    ['sends a pong later', '000000010161000000000a', 'reset'],
  ])('takes the end of the stream of a peer that %s by its first frame', async (_what, hex, kind) => {
    const { listener, port, next } = await accept();
    const rawClient = connectTls({ port, host: '127.0.0.1', ca: cert }).on('error', () => {});
    const connection = await next;
    connection.onFrame(() => {});
    rawClient.resume().end(Buffer.from(hex, 'hex'));
    expect(await new Promise((resolve) => connection.onClose(resolve))).toMatchObject({ kind });
    await listener.close();
  });

  it('refuses a certificate that it has no reason to trust', async () => {
    const { listener } = await accept();
    const dial = tcp()(context).dial(listener.address);
    await expect(dial).rejects.toSatisfy((error) => isLicError(error, 'DIAL_FAILED'));
    await expect(dial).rejects.toThrow(/self-signed certificate/);
    await listener.close();
  });

  it('accepts any certificate if the caller checks it, unless it fails the configured authorities', {
    tags: 'slow',
  }, async () => {
    const { listener, next } = await accept();
    const connection = await tcp()(context).dial(listener.address, { takesAnyCertificate: true });
    expect(connection.remote.certificateSha256).toBe((await next).certificateSha256);
    connection.abort();
    const strict = tcp({ tls: { dial: { ca: selfSigned().cert } } })(context);
    const dial = strict.dial(listener.address, { takesAnyCertificate: true });
    await expect(dial).rejects.toThrow(/self-signed certificate/);
    await listener.close();
  });

  it('uses a renewed certificate for new connections, at the same address, while open ones stay open', {
    tags: 'slow',
  }, async () => {
    // Generating a key blocks the process, which would delay a handshake in flight.
    const next = selfSigned();
    const renewable = new RenewableTls(tls);
    const transport = tcp({ tls: renewable })(context);
    const accepted: Connection[] = [];
    const listener = await transport.listen('tls://127.0.0.1:0', {
      onConnection: (connection) => accepted.push(connection),
    });
    const first = await transport.dial(listener.address);
    renewable.renew({ dial: { ca: next.cert }, listen: next });
    const second = await transport.dial(listener.address);
    expect(second.remote.certificateSha256).not.toBe(first.remote.certificateSha256);
    await expect.poll(() => accepted.length).toBe(2);
    const frame = new Promise((resolve) => accepted[0]!.onFrame(resolve));
    first.send('still open');
    expect(await frame).toBe('still open');
    expect(() => renewable.renew({ listen: { key, cert: 'server.pem' } })).toThrow("the file's contents");
    expect(() => renewable.renew({ listen: { key: tls.listen.key, cert: next.cert } })).toThrow();
    await transport.dial(listener.address);
    for (const connection of accepted) connection.abort();
    await listener.close();
  });

  it.each([
    ['key', { key: 'server.key', cert: 'server.pem' }],
    ['key', { key: ['server.key'], cert }],
    ['cert', { key, cert: 'server.pem' }],
  ])("says that tls.listen.%s needs the file's contents if it gets a path", async (name, listen) => {
    const message = expect.stringContaining(`tls.listen.${name} is not PEM text: pass the file's contents`) as string;
    const listening = tcp({ tls: { listen } })(context).listen('tls://127.0.0.1:0', { onConnection() {} });
    await expect(listening).rejects.toMatchObject({ code: 'LISTEN_FAILED', message });
  });

  it('speaks TLS 1.3 and nothing older', async () => {
    const { listener, port } = await accept();
    const old = connectTls({ port, host: '127.0.0.1', ca: cert, maxVersion: 'TLSv1.2' });
    const [error] = (await once(old, 'error')) as [Error];
    expect(String(error)).toMatch(/protocol version/);
    await listener.close();
  });

  it('accepts plain connections on the same port if allowed, and counts them with the others', async () => {
    const transport = tcp({ tls })(context);
    const accepted: Connection[] = [];
    const listener = await transport.listen('tls://127.0.0.1:0', {
      acceptsPlain: true,
      connectionsMax: 3,
      onConnection(connection) {
        accepted.push(connection);
        connection.onFrame((frame) => connection.send(frame));
      },
    });
    for (const address of [listener.address, listener.address.replace('tls:', 'tcp:')]) {
      const dialled = await transport.dial(address);
      const echoes: unknown[] = [];
      dialled.onFrame((frame) => echoes.push(frame));
      for (const word of ['first', 'second']) dialled.send(word);
      await expect.poll(() => echoes).toEqual(['first', 'second']);
      expect(accepted.at(-1)?.remote.address.split(':')[0]).toBe(address.split(':')[0]);
      expect(accepted.at(-1)?.certificateSha256 !== undefined).toBe(address === listener.address);
    }
    // A silent connection takes the last free slot.
    const silent = connectTcp(Number(listener.address.split(':').at(-1)), '127.0.0.1').on('error', () => {});
    await once(silent, 'connect');
    const oneTooMany = connectTcp(Number(listener.address.split(':').at(-1)), '127.0.0.1');
    await expect(once(oneTooMany.resume(), 'end')).rejects.toMatchObject({ code: 'ECONNRESET' });
    silent.destroy();
    for (const connection of accepted) connection.abort();
    await listener.close();
  });

  it('refuses plain connections unless they are allowed', async () => {
    const { listener } = await accept();
    const plain = await tcp()(context).dial(listener.address.replace('tls:', 'tcp:'));
    plain.onFrame(() => expect.unreachable());
    plain.send('hello');
    expect(await new Promise((resolve) => plain.onClose(({ kind }) => resolve(kind)))).not.toBe('timeout');
    await listener.close();
  });

  it.each([false, true])('drops a handshake that does not end (acceptsPlain: %s)', async (acceptsPlain) => {
    const listener = await tcp({ tls, handshakeMsMax: 50 })(context).listen('tls://127.0.0.1:0', {
      acceptsPlain,
      onConnection: () => expect.unreachable(),
    });
    const dumb = connectTcp(Number(listener.address.split(':').at(-1)), '127.0.0.1');
    dumb.on('error', () => {}).resume();
    await once(dumb, 'close');
    await listener.close();
  });
});

it.each(['tcp', 'tls'])(
  '%s: many clients that send simultaneously are read over several iterations, and a peer is read immediately',
  { tags: 'slow' },
  async (scheme) => {
    const received: string[] = [];
    // Each frame takes 1 ms.
    const context = { runtime: { ...runtime, monotonic: () => received.length }, logger: silentLogger };
    const transport = tcp({ tls })(context);
    const inIteration = { now: 0, most: 0 };
    const listener = await transport.listen(`${scheme}://127.0.0.1:0`, {
      onConnection: (connection) =>
        connection.onFrame((frame) => {
          if (frame === 'I am a peer') connection.markAs?.('peer');
          received.push(String(frame));
          inIteration.most = Math.max(inIteration.most, ++inIteration.now);
          runtime.setTimer(0, () => inIteration.now--);
        }),
    });
    const clients = await Promise.all(Array.from({ length: 100 }, () => transport.dial(listener.address)));
    const peer = await transport.dial(listener.address);
    peer.send('I am a peer');
    await expect.poll(() => received, { timeout: 60_000 }).toHaveLength(1);
    for (const connection of clients) connection.send('client');
    peer.send('peer');
    await expect.poll(() => received, { timeout: 60_000 }).toHaveLength(clients.length + 2);
    expect(inIteration.most).toBeLessThan(clients.length / 2);
    expect(received.indexOf('peer')).toBeLessThan(clients.length / 2);
    for (const connection of [peer, ...clients]) connection.abort();
    await listener.close();
  },
);

it.each(['tcp', 'tls'])(
  'over %s an abort is a reset, also if it is read together with the last frame',
  async (scheme) => {
    const transport = tcp({ tls })({ runtime, logger: silentLogger });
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
