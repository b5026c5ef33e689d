import { once } from 'node:events';
import type { WelcomeMessage } from '@lic/protocol';
import { withProof } from '@lic/protocol/internal';
import { askHttp } from '@lic/support/http-client';
import { expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';

const hello = { t: 'hello', protocol: { min: 1, max: 1 }, nonce: 'A'.repeat(43), agent: 'page' };
const listed = 'https://compare.example.com';
const stranger = 'https://elsewhere.example.com';

type Answer = Readonly<Record<string, unknown>>;

/**
 * Connects as a page of that origin, or as a program. Returns the server's first message and its answer to each
 * request.
 */
async function open(address: string, origin?: string, headers: Readonly<Record<string, string>> = {}) {
  const socket = new WebSocket(address, { headers, ...(origin !== undefined && { origin }) });
  const received: Answer[] = [];
  socket.on('message', (data: Buffer) => received.push(JSON.parse(data.toString()) as Answer));
  const closed = once(socket, 'close');
  await once(socket, 'open');
  const ask = async (message: object): Promise<Answer> => {
    const before = received.length;
    socket.send(JSON.stringify(message));
    await expect.poll(() => received.length).toBeGreaterThan(before);
    return received[before] as Answer;
  };
  socket.send(JSON.stringify(hello));
  await expect.poll(() => received.length).toBeGreaterThan(0);
  return { first: received[0] as Answer, ask, closed, close: () => socket.close() };
}

const own = 'https://lic1.example.com:7412';

/** One server that is known at the address of that origin. */
async function serveOn(listen: string, plain: 'accept' | 'refuse', more: object = {}) {
  const features = [{ name: 'compare', version: '12.0', count: 2 }];
  const servers = [{ name: 'lic1', addresses: [own.replace('https', 'ws')] }];
  const triad = await InProcessTriad.start(features, { listen: [listen], plain, servers, ...more }, { isSingle: true });
  const server = triad.server(1);
  const [address = ''] = server.addresses;
  return { triad, server, live: triad.live(1), address, [Symbol.asyncDispose]: () => triad[Symbol.asyncDispose]() };
}

it('web pages connect and administer as configured, and programs are not treated as pages', {
  tags: 'slow',
}, async () => {
  await using running = await serveOn('ws://127.0.0.1:0', 'refuse');
  const { server, live, address } = running;
  const token = live.adminToken;
  const administer = async (origin?: string) => {
    const page = await open(address, origin);
    const { server: welcoming, challenge } = page.first as WelcomeMessage;
    const scope = { server: welcoming.key, challenge };
    const status = await page.ask(await withProof({ t: 'status', id: 1 }, token, scope));
    const verb = await page.ask(await withProof({ t: 'admin', id: 2, request: { verb: 'time' } }, token, scope));
    const plain = await page.ask({ t: 'status', id: 3 });
    page.close();
    await page.closed;
    expect([page.first['t'], plain['t']]).toEqual(['welcome', 'statusAnswer']);
    return [status, verb].map(({ t, code }) => code ?? t);
  };
  await expect.poll(async () => (await server.status()).quorum).toBe(true);

  // Every page may connect, and none but the servers' own may administer.
  live.origins = ['*'];
  const refused = ['ORIGIN_REFUSED', 'ORIGIN_REFUSED'];
  const served = ['statusAnswer', 'adminAnswer'];
  expect(await administer(stranger)).toEqual(refused);
  expect(await administer('null')).toEqual(refused);
  const signing = await open(address, stranger);
  const proof = { key: 'key', signature: 'signature' };
  expect(await signing.ask({ t: 'status', id: 1, proof })).toMatchObject({ code: 'ORIGIN_REFUSED', id: 1 });
  signing.close();
  expect(await administer(own)).toEqual(served);
  expect(await administer()).toEqual(served);

  live.origins = [listed];
  const page = await open(address, listed);
  const connected = async () => (await server.status()).servers[0]?.origins;
  await expect.poll(connected).toEqual([{ origin: listed, connections: 1 }]);
  const masked = (await page.ask({ t: 'status', id: 1 }))['report'] as { readonly servers: readonly object[] };
  expect(masked.servers[0]).not.toHaveProperty('origins');
  page.close();
  await expect.poll(connected).toBe(undefined);
  expect(await administer(listed)).toEqual(served);
  const other = await open(address, stranger);
  expect(other.first).toMatchObject({ t: 'error', code: 'ORIGIN_REFUSED', retryable: false });
  await other.closed;
});

/** The first message to a WebSocket with these headers. */
async function greeting(...request: Parameters<typeof open>): Promise<Answer> {
  const { first, close, closed } = await open(...request);
  close();
  await closed;
  return first;
}

it('refuses other pages and rebound ones by default, and names the line in the error and the log', {
  tags: 'slow',
}, async () => {
  await using running = await serveOn('ws://127.0.0.1:0', 'refuse');
  const { triad, address } = running;
  const alias = { host: 'alias.example.com:7412' };
  const rebound = `http://${alias.host}`;
  const ask = (path: string, headers: Readonly<Record<string, string>>) =>
    askHttp(address.replace('ws', 'http') + path, { headers });
  const refusal = (entry: string) => ({
    code: 'ORIGIN_REFUSED',
    message: expect.stringContaining(`origins: ["${entry}"]`),
  });

  expect(await greeting(address, stranger)).toMatchObject(refusal(stranger));
  expect(await greeting(address, 'null')).toMatchObject(refusal('*'));
  expect(await greeting(address, rebound, alias)).toMatchObject(refusal(rebound));
  expect(await ask('/api/v1/status', { origin: listed })).toMatchObject({ status: 403, body: refusal(listed) });
  expect(await ask('/api/v1/status', alias)).toMatchObject({ status: 403, body: refusal(rebound) });
  for (const origin of [stranger, listed])
    expect(triad.warningFields).toContainEqual(expect.objectContaining({ origin, reason: refusal(origin).message }));

  expect(await greeting(address, undefined, alias)).toMatchObject({ t: 'welcome' });
  expect(await greeting(address, address.replace('ws', 'http'))).toMatchObject({ t: 'welcome' });
  expect(await ask('/health', alias)).toMatchObject({ status: 200 });

  await triad.reread('lic1', { origins: [rebound] });
  expect(await greeting(address, rebound, alias)).toMatchObject({ t: 'welcome' });
  expect(await ask('/metrics', alias)).toMatchObject({ status: 200 });
  await triad.reread('lic1', { origins: ['*'] });
  expect(await greeting(address, 'null')).toMatchObject({ t: 'welcome' });
  expect(await ask('/metrics', { host: 'other.example.com' })).toMatchObject({ status: 200 });
});

it("takes a page's host from a trusted proxy", { tags: 'slow' }, async () => {
  await using running = await serveOn('ws://127.0.0.1:0', 'refuse', { trustedProxies: ['127.0.0.1'] });
  const forwarded = { 'x-forwarded-for': '192.0.2.1', 'x-forwarded-proto': 'https', 'x-forwarded-host': 'site.test' };
  expect(await greeting(running.address, 'https://site.test', forwarded)).toMatchObject({ t: 'welcome' });
  for (const origin of ['http://site.test', stranger])
    expect(await greeting(running.address, origin, forwarded)).toMatchObject({ code: 'ORIGIN_REFUSED' });
});

it("a page loaded without TLS gets plain addresses first, since browsers reject the servers' certificates", {
  tags: 'slow',
}, async () => {
  await using running = await serveOn('wss://127.0.0.1:0', 'accept');
  const told = async (origin?: string) => {
    const { first, close, closed } = await open(running.address.replace('wss:', 'ws:'), origin);
    close();
    await closed;
    return (first['servers'] as readonly { readonly addresses: readonly string[] }[])[0]?.addresses;
  };
  const [plain, withTls] = ['ws://lic1.example.com:7412', 'wss://lic1.example.com:7412'];
  expect(await told()).toEqual([withTls, plain]);
  expect(await told(own)).toEqual([plain, withTls]);
});
