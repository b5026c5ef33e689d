import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { portIn } from '@lic/common/src/config/address.ts';
import { type Certificate, makeCertificate } from '@lic/common/src/keys/certificate.ts';
import { type CloseReason, type Connection, type HttpHandler, silentLogger } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { runtime } from '@lic/runtime';
import type { SocketOptions, Tunnel } from '@lic/sockets/node';
import { askHttp } from '@lic/support/http-client';
import { until } from '@lic/support/waiting';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';

// The tests themselves are fake proxies here. labs/e2e/src/operations has real ones.

const context = { runtime, logger: silentLogger };
const headerOf = (client: string): string => `PROXY TCP4 ${client} 192.0.2.1 51000 7411\r\n`;
let certificate: Certificate;

beforeAll(async () => {
  certificate = await makeCertificate(['127.0.0.1'], runtime.now());
});

const describeSender: HttpHandler = (exchange) => {
  const { address, isEncrypted, isConfidential, headers } = exchange;
  const sender = `${isEncrypted ? 'https' : 'http'} ${address} ${headers['host']} ${isConfidential}`;
  exchange.begin(204, { sender, connection: 'close' });
  exchange.end();
};

/** A listener that trusts 127.0.0.1, and echoes frames. */
async function listen(scheme: string, options: SocketOptions = {}) {
  const transport = scheme.startsWith('ws') ? ws : tcp;
  const accepted: Connection[] = [];
  const sockets: Socket[] = [];
  const refusals: string[] = [];
  const settings = { tls: { listen: certificate }, trustedProxies: new Set(['127.0.0.1']), ...options };
  const listener = await transport(settings)(context).listen(`${scheme}://127.0.0.1:0`, {
    expectsFloods: true,
    onRequest: describeSender,
    onCertificateRefused: (proxy) => void refusals.push(proxy),
    onConnection(connection) {
      accepted.push(connection);
      connection.onFrame((frame) => connection.send(frame));
    },
  });
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    return listener.close();
  });
  const open = async (first: string, localAddress = '127.0.0.1'): Promise<Socket> => {
    const socket = connect({ host: '127.0.0.1', port: portIn(listener.address), localAddress, noDelay: true });
    sockets.push(socket.on('error', () => {}));
    await once(socket, 'connect');
    socket.write(first);
    return socket;
  };
  /** Resolves to both ends once a frame has come back. */
  const dial = async (proxy?: Tunnel, host = '127.0.0.1') => {
    const address = listener.address.replace('127.0.0.1', host);
    const dialled = await transport({ proxy })(context).dial(address, { takesAnyCertificate: true });
    onTestFinished(() => dialled.abort());
    await new Promise((resolve, reject) => {
      dialled.onClose(reject);
      dialled.onFrame(resolve);
      dialled.send('hello');
    });
    return { dialled, accepted: accepted.at(-1)! };
  };
  return { url: listener.address.replace('ws', 'http'), accepted, sockets, refusals, open, dial };
}

const endOf = (connection: Connection) => new Promise<CloseReason>((resolve) => connection.onClose(resolve));

describe.each(['tcp', 'tls', 'ws', 'wss'])('a listener on %s', (scheme) => {
  it('takes the client from the PROXY header of a trusted address, which may also connect without one', async () => {
    const { dial, open } = await listen(scheme);
    const { accepted } = await dial(() => open(headerOf('192.0.2.7')));
    expect(accepted.remote).toMatchObject({ address: `${scheme}://192.0.2.7:51000`, isProxied: true });
    const { remote } = (await dial()).accepted;
    expect(remote).toEqual({ address: expect.stringContaining('//127.0.0.1:') });
    await expect(dial(() => open(headerOf('192.0.2.7'), '127.0.0.2'))).rejects.toBeDefined();
    await expect(dial(() => open(headerOf('nobody')))).rejects.toBeDefined();
  });

  it('reports the source port of a direct connection, and none where a header names it', async () => {
    const { dial, open } = await listen(scheme);
    const direct = await dial();
    expect(direct.accepted.sourcePort).toBeGreaterThan(0);
    expect(direct.dialled.sourcePort).toBe(direct.accepted.sourcePort);
    const { dialled, accepted } = await dial(() => open(headerOf('192.0.2.7')));
    expect([dialled.sourcePort, accepted.sourcePort]).toEqual([undefined, undefined]);
  });

  it("reports the address's host as the TLS name, also behind a header and through a tunnel", async () => {
    const { dial, open } = await listen(scheme);
    const hasTls = scheme === 'tls' || scheme === 'wss';
    const forwarded = await dial(() => open(headerOf('192.0.2.7')), 'seats.example');
    expect(forwarded.accepted.tlsName).toBe(hasTls ? 'seats.example' : undefined);
    expect((await dial(undefined, 'localhost')).accepted.tlsName).toBe(hasTls ? 'localhost' : undefined);
    expect((await dial()).accepted.tlsName).toBeUndefined();
  });

  it('limits the connections of each client, not those of the proxy', async () => {
    const { dial, open } = await listen(scheme, { connectionsMax: 5 });
    const from = (client: string) => dial(() => open(headerOf(client)));
    for (let count = 0; count < 4; count++) await from('192.0.2.7');
    await expect(from('192.0.2.7')).rejects.toBeDefined();
    await from('192.0.2.8');
  });
});

it.each([
  ['tcp', headerOf('192.0.2.7')],
  ['tls', ''],
  ['wss', ''],
])("a proxy's FIN is no orderly end on %s, if the server or the client knows of the proxy", async (scheme, header) => {
  const { dial, open, sockets } = await listen(scheme);
  const { accepted } = await dial(() => open(header));
  sockets[0]?.end();
  expect(await endOf(accepted)).toMatchObject({ kind: 'reset' });
  const closed = await dial(() => open(header));
  closed.dialled.close();
  expect(await endOf(closed.accepted)).toMatchObject({ kind: 'orderly' });
});

it('waits for a header that comes in pieces, but not forever', async () => {
  const { dial, open } = await listen('tcp');
  const socket = await open('PRO');
  // The listener has read the first piece once it has served a later connection.
  await dial();
  socket.write(headerOf('192.0.2.7').slice(3));
  expect((await dial(async () => socket)).accepted.remote.address).toBe('tcp://192.0.2.7:51000');
  const impatient = await listen('tcp', { handshakeMsMax: 20 });
  await once((await impatient.open('PROXY TCP4')).resume(), 'close');
  expect(impatient.accepted).toEqual([]);
});

const request = (...headers: string[]): string => ['GET / HTTP/1.1', 'Host: lic', ...headers, '', ''].join('\r\n');
const forwarded = ['X-Forwarded-For: 127.0.0.1', 'X-Forwarded-For: 192.0.2.7'];
const overTls = [...forwarded, 'X-Forwarded-Proto: https', 'X-Forwarded-Host: site'];
const upgrade = ['Connection: Upgrade', 'Upgrade: websocket', 'Sec-WebSocket-Version: 13'];
upgrade.push(`Sec-WebSocket-Key: ${'A'.repeat(22)}==`);

it.each([
  ["the proxy's own", request(), 'http 127.0.0.1 lic undefined'],
  ['forwarded', request(...forwarded), 'http 192.0.2.7 lic false'],
  ['forwarded from TLS', request(...overTls), 'https 192.0.2.7 site true'],
  ['with a forged scheme', request(...overTls, 'X-Forwarded-Proto: http'), 'http 192.0.2.7 site false'],
  ['forwarded with another header', request('X-Real-IP: 192.0.2.7'), 'http 127.0.0.1 lic false'],
  ['passed through with forged headers', headerOf('192.0.2.9') + request(...overTls), 'http 192.0.2.9 lic false'],
  ["from the proxy's loopback", headerOf('127.0.0.1') + request(...overTls), 'https 192.0.2.7 site false'],
])('a request that is %s has the right sender', async (_, sent, sender) => {
  const { open } = await listen('ws');
  expect(await text(await open(sent))).toContain(`sender: ${sender}\r\n`);
});

it('ignores the headers of any other address', async () => {
  const { open } = await listen('ws');
  expect(await text(await open(request(...overTls), '127.0.0.2'))).toContain('sender: http 127.0.0.2 lic undefined');
});

it("a proxy's TLS to the server does not make its client's request confidential", async () => {
  const { url } = await listen('wss');
  const { headers } = await askHttp(url, {
    ca: Buffer.from(certificate.cert),
    headers: { 'x-forwarded-for': '192.0.2.7' },
  });
  expect(headers['sender']).toMatch(/^http 192.0.2.7 .* false$/);
});

it.each([[[]], [upgrade]])("refuses a request whose headers push out the proxy's (%#)", async (kind) => {
  const { open } = await listen('ws');
  const padding = Array<string>(limits.http.headersMax).fill('A: b');
  const socket = await open(request(...kind, 'X-Forwarded-For: 192.0.2.9', ...padding, ...forwarded));
  expect(String(await once(socket, 'data'))).toContain('431');
});

it("a WebSocket has the address in X-Forwarded-For, counts in that address's limit, and ends as through a proxy", async () => {
  const { open, accepted, sockets } = await listen('ws', { connectionsMax: 5 });
  const from = async (client: string) => once(await open(request(...upgrade, `X-Forwarded-For: ${client}`)), 'data');
  for (let count = 0; count < 4; count++) await from('2001:db8::7');
  await expect(from('2001:db8::7')).rejects.toMatchObject({ code: 'ECONNRESET' });
  await from('192.0.2.8');
  expect(accepted.slice(3).map(({ remote }) => remote.address)).toEqual(['ws://[2001:db8::7]:0', 'ws://192.0.2.8:0']);
  // A masked pong announces resets.
  sockets[0]?.end(Buffer.of(0x8a, 0x80, 0, 0, 0, 0));
  expect(await endOf(accepted[0]!)).toMatchObject({ kind: 'reset' });
  await until('room for that address', () => from('2001:db8::7'));
});

it.each(['tls', 'wss'])(
  'a listener on %s reports who refuses its certificate only if that is a proxy',
  async (scheme) => {
    const { open, refusals } = await listen(scheme, { trustedProxies: new Set(['127.0.0.1', '127.0.0.3']) });
    const refuse = async (header: string, from: string): Promise<void> => {
      const socket = await open(header, from);
      // Node checks a certificate after the handshake. This is the alert `unknown_ca`, which OpenSSL sends during it.
      const alert = Buffer.from([21, 3, 3, 0, 2, 2, 48]);
      const wire = new Duplex({ read() {}, write: (chunk, _, done) => void socket.write(chunk, done) });
      const secured = connectTls({ socket: wire }).on('error', () => {});
      await once(socket, 'data');
      // Like HAProxy, it resets the connection before the listener has read the alert.
      await new Promise((resolve) => socket.write(alert, resolve));
      socket.resetAndDestroy();
      secured.destroy();
    };
    await refuse(headerOf('192.0.2.7'), '127.0.0.1');
    await refuse('', '127.0.0.2');
    await refuse('', '127.0.0.1');
    await refuse('PROXY UNKNOWN\r\n', '127.0.0.3');
    await until('the last refusal', () => refusals.includes('127.0.0.3'));
    expect(refusals).toEqual(['127.0.0.1', '127.0.0.3']);
  },
);
