import type { Connection } from '@lic/interfaces';
import type { ServerMessage } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { httpTiming } from '../timing.ts';
import { holding, holdingClosed, queueing, serverWith } from './scripted-server.test.fixture.ts';

// Tests that need virtual time, or a server that stops responding. The tests of `lic serve` use real servers.

it.each([
  [20_000, 5_000],
  [3_600_000, httpTiming.queuedMsMax],
])(
  'with a lease of %i ms a request waits for %i ms, and keeps its position a little longer',
  async (leaseMs, forMs) => {
    const { world, seen, checkout } = serverWith(queueing(leaseMs));
    const client = await checkout();
    await world.run({ forMs: forMs - 10 });
    expect(client.status).toBe(0);
    await world.run({ forMs: 20 });
    expect(client).toMatchObject({ status: 429, headers: { 'retry-after': '1' } });
    expect(JSON.parse(client.body.toString())).toMatchObject({ code: 'QUEUED', details: { position: 2 } });
    await world.run({ forMs: httpTiming.positionKeptMs - 20 });
    expect(seen.ends).toEqual([]);
    await world.run({ forMs: 20 });
    expect(seen.ends).toEqual(['reset']);
  },
);

it('serves renewals, checkins and probes of an address while 600 of its checkouts wait', { tags: 'slow' }, async () => {
  const { checkout, post, answer } = serverWith({ ...queueing(60_000), ...holding });
  for (let n = 0; n < 600; n++) expect((await checkout()).status).toBe(0);
  for (const other of [await post('renew'), await post('checkin'), await answer('/health'), await answer('/metrics')])
    expect(other.status).toBe(200);
});

it.each([{ feature: 'merge' }, { count: 2 }])(
  'refuses %j immediately under a key that waits for something else',
  async (other) => {
    const { post } = serverWith(queueing(60_000));
    const { status, body } = await post('checkout', {
      user: 'ann',
      host: 'desk',
      feature: 'compare',
      waitMs: 1,
      ...other,
    });
    expect([status, JSON.parse(body.toString()).details]).toEqual([422, { reason: 'KEY_REUSED' }]);
  },
);

it('repeats a request whose answer was outdated, without the caller', async () => {
  const busy = { t: 'error', id: 1, code: 'BUSY', message: '', retryable: true } as const;
  const resumed = { ...holding.resume, id: 2 } as ServerMessage;
  const renew = (first: ServerMessage) => serverWith({}, [first, resumed]).post('renew');
  expect(await renew({ ...busy, details: { reason: 'OUTDATED' } })).toMatchObject({ status: 200 });
  expect(await renew(busy)).toMatchObject({ status: 429 });
});

it('renews a seat whose feature is not open, but does not hand it to a repeated checkout', async () => {
  const superseded = { t: 'error', id: 1, code: 'SUPERSEDED', message: '', retryable: false } as const;
  const { checkout, post, seen } = serverWith({ checkout: superseded, ...holdingClosed });
  const { status, body } = await checkout();
  expect([status, JSON.parse(body.toString())]).toMatchObject([
    429,
    { code: 'BUSY', retryable: true, details: { reason: 'NOT_OPEN_YET' } },
  ]);
  expect(seen.messages.map(({ t }) => t)).toEqual(['hello', 'checkout', 'resume']);
  expect(await post('renew')).toMatchObject({ status: 200 });
});

it('does not blame an election if another instance may have the seats', async () => {
  const details = { reason: 'OTHER_INSTANCE' };
  const resume = {
    t: 'error',
    id: 1,
    code: 'NOT_IN_CONTROL',
    message: 'Elsewhere.',
    retryable: true,
    details,
  } as const;
  const { status, body } = await serverWith({ resume }).post('renew');
  expect([status, JSON.parse(body.toString())]).toMatchObject([503, { message: 'Elsewhere.', details }]);
});

it.each([
  ['NOT_IN_CONTROL', 'A leader election is in progress. Retry the request on any server.'],
  ['BUSY', 'From the server.'],
] as const)('explains %s with "%s"', async (code, message) => {
  const resume = { t: 'error', id: 1, code, message: 'From the server.', retryable: true } as const;
  const { body } = await serverWith({ resume }).post('renew');
  expect(JSON.parse(body.toString())).toMatchObject({ code, message });
});

it('names the missing field of an empty body', async () => {
  const { body } = await serverWith({}).answer('/api/v1/renew', { method: 'POST' });
  expect(JSON.parse(body.toString())).toMatchObject({ code: 'BAD_MESSAGE', message: expect.stringContaining('key') });
});

it('ends the connection immediately when a waiting caller has gone', async () => {
  const { world, seen, checkout } = serverWith(queueing(60_000));
  (await checkout()).gone.abort();
  await world.run({ forMs: 1 });
  expect(seen.ends).toEqual(['reset']);
});

it.each<[string, number, (connection: Connection) => unknown]>([
  ['is silent', httpTiming.replyMsMax, () => {}],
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
