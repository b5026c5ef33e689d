import type { CloseReason, Connection, HttpExchange } from '@lic/interfaces';
import { type ClientMessage, decodeClientMessage, encodeServerMessage, type ServerMessage } from '@lic/protocol';
import { expect, it } from 'vitest';
import { httpLimits } from '../limits.ts';
import { setUp } from '../plug-in.test.fixture.ts';

// Tests that need virtual time, or a server that falls silent. The tests of `lic serve` use real servers.

const welcome: ServerMessage = {
  ...{ t: 'welcome', protocol: 3, nonce: 'n'.repeat(43), server: { key: 'a', name: 'a', rank: 1 }, signature: '' },
  ...{ instance: null, bootId: '', licenseHash: 'abc', state: 'in-control', term: 1, control: null, servers: [] },
  settings: { repeatAfterMs: 250, leaseMs: 60_000 },
};
const place = { id: 'q1', feature: 'compare', count: 1, checkoutSeq: 1, position: 2, untilMs: 1 };
const queueing = (leaseMs: number): Script => ({
  checkout: { t: 'queued', id: 1, seq: 1, epoch: 1, place },
  heartbeat: { t: 'heartbeatAnswer', number: 1, epoch: 1, leaseMs, ending: [] },
});

/** The server's answer to each type of message. */
type Script = Partial<Record<ClientMessage['t'], ServerMessage>>;

function serverWith(script: Script) {
  const seen = { connections: [] as Connection[], messages: [] as ClientMessage[], ends: [] as CloseReason['kind'][] };
  const { world, answer } = setUp((connection) => {
    seen.connections.push(connection);
    connection.onClose(({ kind }) => seen.ends.push(kind));
    connection.onFrame((frame) => {
      const message = decodeClientMessage(String(frame));
      seen.messages.push(message);
      const reply = { hello: welcome, ...script }[message.t];
      if (reply !== undefined) connection.send(encodeServerMessage(reply));
    });
  });
  const body = JSON.stringify({ key: 'k'.repeat(22), user: 'ann', host: 'desk', feature: 'compare', waitMs: 600_000 });
  const checkout = (request: Partial<HttpExchange> = {}) =>
    answer('/api/v1/checkout', { method: 'POST', readBody: async () => Buffer.from(body), ...request });
  return { world, seen, checkout };
}

it.each([
  [20_000, 5_000],
  [3_600_000, httpLimits.queuedMsMax],
])('with a lease of %i ms a request waits for %i ms, and keeps its turn a little longer', async (leaseMs, forMs) => {
  const { world, seen, checkout } = serverWith(queueing(leaseMs));
  const client = await checkout();
  await world.run({ forMs: forMs - 10 });
  expect(client.status).toBe(0);
  await world.run({ forMs: 20 });
  expect(client).toMatchObject({ status: 429, headers: { 'retry-after': '1' } });
  expect(JSON.parse(client.body.toString())).toMatchObject({ code: 'QUEUED', details: { position: 2 } });
  await world.run({ forMs: httpLimits.turnKeptMs - 20 });
  expect(seen.ends).toEqual([]);
  await world.run({ forMs: 20 });
  expect(seen.ends).toEqual(['reset']);
});

it('ends the connection at once when a waiting caller has gone', async () => {
  const { world, seen, checkout } = serverWith(queueing(60_000));
  (await checkout()).gone.abort();
  await world.run({ forMs: 1 });
  expect(seen.ends).toEqual(['reset']);
});

it.each<[string, number, (connection: Connection) => unknown]>([
  ['is silent', httpLimits.replyMsMax, () => {}],
  ['stops', 1, (connection) => connection.close()],
  ['loses control', 1, (connection) => connection.send('{"t":"control","state":"candidate","term":2,"control":null}')],
])('tells the caller to repeat a request if the server %s', async (_what, forMs, happen) => {
  const { world, seen, checkout } = serverWith({});
  const client = await checkout();
  expect(client.status).toBe(0);
  happen(seen.connections[0]!);
  await world.run({ forMs });
  expect([client.status, JSON.parse(client.body.toString()).code, seen.ends.length]).toEqual([503, 'UNKNOWN', 1]);
});

it("gives the server the caller's address and page, and asks for the license once", async () => {
  const { seen, checkout } = serverWith({});
  await checkout();
  await checkout({ address: '2001:db8::1', isEncrypted: true, headers: { origin: 'https://app.example.com' } });
  expect(seen.connections.map(({ remote }) => remote)).toEqual([
    { address: 'http://192.0.2.1' },
    { address: 'https://[2001:db8::1]', origin: 'https://app.example.com' },
  ]);
  const hashes = seen.messages.flatMap((message) => (message.t === 'hello' ? [message.licenseHash] : []));
  expect(hashes).toEqual([undefined, 'abc']);
});
