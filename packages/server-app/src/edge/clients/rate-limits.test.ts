import { limits, type Rate } from '@lic/overload';
import { createVirtualWorld, type VirtualWorld } from '@lic/testkit';
import { beforeEach, describe, expect, it } from 'vitest';
import { hello, makeHub, type TestConnection, type TestHub } from './hub.test.fixture.ts';

const { burst, perSecond } = limits.rates.address;
const { withSession: sessionRate, withoutSession, denialWeight, delayMsMax } = limits.rates;
const status = JSON.stringify({ t: 'status', id: 1 });
const named = { session: 'A'.repeat(22), epoch: 1 };
const heartbeat = JSON.stringify({ t: 'heartbeat', ...named, number: 1 });
const checkin = JSON.stringify({ t: 'checkin', id: 1, ...named, seq: 2, awaited: 2, attempt: 1, grant: 'g' });
const checkout = JSON.stringify({
  t: 'checkout',
  id: 1,
  ...named,
  seq: 2,
  awaited: 2,
  attempt: 1,
  feature: 'compare',
  count: 1,
});
const refusal = JSON.stringify({ t: 'error', id: 1, code: 'RESUME', message: 'No.', retryable: true });
const place = { id: 'q1', feature: 'compare', count: 1, checkoutSeq: 2, position: 1, untilMs: 1 };
const queued = { t: 'queued', id: 1, seq: 2, epoch: 1, place } as const;

let world: VirtualWorld;
let test: TestHub;

beforeEach(() => {
  world = createVirtualWorld({ seed: 1 });
  test = makeHub(world.runtime('server'));
  test.answered = Promise.resolve();
});

async function sayHello(): Promise<TestConnection> {
  const connection = test.connect();
  connection.receive(hello);
  await world.run({ forMs: 1 });
  return connection;
}

async function withSession() {
  const connection = await sayHello();
  connection.receive(checkin);
  const { link } = test.messages.pop()!;
  link.beginSession();
  return { connection, link };
}

function flood(connection: TestConnection, message: string): void {
  for (let sent = 0; sent < 1_000; sent++) connection.receive(message);
}

/** The messages that connections of one address get through in two seconds. */
const allowed = (own: Rate, connections = 1): number =>
  burst + 2 * perSecond + connections * (own.burst + 2 * own.perSecond);

it('limits the rate of a connection until it has a session, and drops no request', async () => {
  flood(await sayHello(), checkin);
  await world.run({ forMs: 2_000 });
  expect(test.messages.length).toBeCloseTo(allowed(withoutSession), -1);
  test.messages[0]?.link.beginSession();
  await world.run({ forMs: 5 });
  expect(test.messages).toHaveLength(1_000);
});

it('drops the requests of a flood without a session when its connection ends', async () => {
  const connection = await sayHello();
  flood(connection, status);
  connection.end('reset');
  await world.run({ forMs: 2_000 });
  expect(test.ends).toHaveLength(1);
  expect(test.messages.length).toBeLessThanOrEqual(burst + withoutSession.burst + 1);
});

it('gives the connections of an address one rate together', async () => {
  const connections: TestConnection[] = [];
  while (connections.length < 8) connections.push(await sayHello());
  for (const connection of connections) flood(connection, status);
  await world.run({ forMs: 2_000 });
  expect(test.messages.length / allowed(withoutSession, connections.length)).toBeCloseTo(1, 1);
});

it.each([heartbeat, status])('limits the rate of a client with a session, if it sends %s', async (message) => {
  flood((await withSession()).connection, message);
  await world.run({ forMs: 2_000 });
  expect(test.messages.length).toBeCloseTo(allowed(sessionRate), -1);
});

it('limits the rate of a client with a session whose requests are refused', async () => {
  const { connection, link } = await withSession();
  test.onMessage = () => link.send({ t: 'error', id: 1, code: 'RESUME', message: 'No.', retryable: true });
  flood(connection, checkin);
  await world.run({ forMs: 2_000 });
  expect(test.messages.length).toBeCloseTo(allowed(sessionRate), -1);
});

it('exempts one heartbeat for each queued checkout, up to a limit', async () => {
  const { queueHeartbeatsMax } = limits.rates;
  const { connection, link } = await withSession();
  for (let sent = 0; sent < 2 * queueHeartbeatsMax; sent++) link.send(queued);
  for (let floods = 0; floods < 2; floods++) flood(connection, heartbeat);
  await world.run({ forMs: 2_000 });
  expect(test.messages.length - queueHeartbeatsMax).toBeCloseTo(allowed(sessionRate), -1);
});

it.each([
  ['heartbeats after other answers', { t: 'done', id: 1, seq: 2, epoch: 1 }, heartbeat],
  ['other messages after queued checkouts', queued, status],
] as const)('does not exempt %s', async (_, answer, message) => {
  const { connection, link } = await withSession();
  for (let sent = 0; sent < 100; sent++) link.send(answer);
  flood(connection, message);
  await world.run({ forMs: 2_000 });
  expect(test.messages.length).toBeCloseTo(allowed(sessionRate), -1);
});

it('does not delay the heartbeats of a client whose address floods', { tags: 'slow' }, async () => {
  const { connection, link } = await withSession();
  for (let opened = 0; opened < 2 * perSecond; opened++) flood(await sayHello(), status);
  for (let sent = 1; sent <= 3 * sessionRate.burst; sent++) {
    connection.receive(heartbeat);
    await world.run({ forMs: 1_000 / sessionRate.perSecond });
    expect(test.messages.filter((received) => received.link === link)).toHaveLength(sent);
  }
});

it('lets a relayed client send as fast as the leader answers', async () => {
  test.onMessage = (link) => link.sendRelayed(refusal);
  flood(await sayHello(), checkin);
  await world.run({ forMs: 5 });
  expect(test.messages).toHaveLength(1_000);
});

it('limits the unanswered messages of a relayed client without a session', async () => {
  const connection = await sayHello();
  connection.receive(checkin);
  test.messages.pop()?.link.sendRelayed(refusal);
  flood(connection, checkout);
  await world.run({ forMs: 5 });
  expect(test.messages.length).toBeCloseTo(burst + withoutSession.burst, -1);
});

describe('a relayed client with a session', () => {
  const resumed = JSON.stringify({ t: 'resumed', id: 1, epoch: 2, grants: [], queue: [], ended: [] });

  async function relayed() {
    const connection = await sayHello();
    connection.receive(checkout);
    const { link } = test.messages.pop()!;
    link.sendRelayed(resumed);
    return { connection, link };
  }

  it('may have a limited number of messages unanswered, however many the leader has sent', async () => {
    const { connection, link } = await relayed();
    for (let sent = 0; sent < 100; sent++) link.sendRelayed(refusal);
    await world.run({ forMs: 1 });
    for (let floods = 0; floods < 2; floods++) flood(connection, checkout);
    await world.run({ forMs: 5 });
    expect(test.messages.length - limits.relays.unansweredMax).toBeCloseTo(burst + withoutSession.burst, -1);
  });

  it('may send one more message for each answer', async () => {
    const { connection, link } = await relayed();
    for (let sent = 0; sent < limits.relays.unansweredMax; sent++) connection.receive(checkout);
    await world.run({ forMs: 5 });
    link.sendRelayed(resumed);
    flood(connection, checkout);
    await world.run({ forMs: 5 });
    expect(test.messages.length - limits.relays.unansweredMax).toBeCloseTo(1 + burst + withoutSession.burst, -1);
  });

  it('is limited as usual in the requests that the standby answers', async () => {
    flood((await relayed()).connection, status);
    await world.run({ forMs: 5 });
    expect(test.messages.length).toBeCloseTo(burst + withoutSession.burst, -1);
  });
});

it('delays the hellos of an address whose connections end without a session, up to a limit', async () => {
  for (let opened = 0; opened < 10 * perSecond; opened++) (await sayHello()).end('local');
  const late = await sayHello();
  expect(late.sent).toEqual([]);
  await world.run({ forMs: delayMsMax });
  expect(late.sent).toMatchObject([{ t: 'welcome' }]);
});

it('greets any number of short-lived clients simultaneously if they get sessions', { tags: 'slow' }, async () => {
  for (let opened = 0; opened < 3 * perSecond; opened++) {
    const connection = await sayHello();
    expect(connection.sent).toMatchObject([{ t: 'welcome' }]);
    connection.receive(status);
    test.messages.at(-1)?.link.beginSession();
    connection.end('local');
  }
});

describe('denials', () => {
  const { delayedMax, delayMsMax: denialMsMax, allCharsMax } = limits.denials;
  const handled = (type: string): number => test.messages.filter(({ message }) => message.t === type).length;
  const denials = ({ sent }: TestConnection): number => sent.filter(({ t }) => t === 'denied').length;

  function denyCheckouts(message = 'No.'): void {
    const denial = { code: 'NO_SEATS', feature: 'compare', message, requested: 1 };
    test.onMessage = (link) => {
      if (test.messages.at(-1)?.message.t === 'checkout') link.send({ t: 'denied', id: 1, seq: 2, epoch: 1, denial });
    };
  }

  /** A client with a session whose checkouts were just denied. */
  async function denied(checkouts: number) {
    const client = await withSession();
    for (let sent = 0; sent < checkouts; sent++) client.connection.receive(checkout);
    await world.run({ forMs: 5 });
    return client;
  }

  beforeEach(() => denyCheckouts());

  it('delay neither a checkin nor a heartbeat, and are all answered in time', async () => {
    const { connection } = await denied(delayedMax);
    expect(denials(connection)).toBeLessThan(delayedMax / 2);
    connection.receive(heartbeat);
    connection.receive(checkin);
    expect([handled('heartbeat'), handled('checkin')]).toEqual([1, 1]);
    await world.run({ forMs: denialMsMax });
    expect(denials(connection)).toBe(delayedMax);
  });

  it('are not delayed for a client whose neighbor has used up the rate of their address', async () => {
    await denied(2 * delayedMax);
    expect(denials((await denied(sessionRate.burst)).connection)).toBe(sessionRate.burst);
  });

  it.each([1, 4])('are committed at a limited rate if %i connections do not await them', async (count) => {
    for (let opened = 0; opened < count; opened++) await denied(3_000);
    await world.run({ forMs: 1_000 });
    const before = handled('checkout');
    await world.run({ forMs: 4_000 });
    const allowedPerSecond = (perSecond + count * sessionRate.perSecond) / denialWeight;
    expect((handled('checkout') - before) / 4 / allowedPerSecond).toBeCloseTo(1, 1);
  });

  it('make the checkin of a pipelining client wait in order, but not its heartbeat', async () => {
    const { connection } = await denied(2 * delayedMax);
    connection.receive(checkin);
    connection.receive(heartbeat);
    expect([handled('heartbeat'), handled('checkin')]).toEqual([1, 0]);
    await world.run({ forMs: 2_000 });
    expect(handled('checkout')).toBe(2 * delayedMax);
    expect(test.messages.at(-1)?.message.t).toBe('checkin');
  });

  it('let a pipelining client continue as soon as no more than the maximum are delayed', async () => {
    const { connection } = await denied(2 * delayedMax);
    for (let step = 0; step < 20; step++) {
      await world.run({ forMs: 7 });
      expect(handled('checkout') - denials(connection)).toBe(delayedMax + 1);
    }
  });

  it('are sent before the server closes the connection', async () => {
    const { connection, link } = await denied(delayedMax);
    link.close();
    expect(denials(connection)).toBe(delayedMax);
  });

  it('are sent early if they take too much memory', async () => {
    const { connection } = await denied(delayedMax);
    denyCheckouts('x'.repeat(allCharsMax / 4));
    for (let sent = 0; sent < 4; sent++) connection.receive(checkout);
    expect(denials(connection)).toBe(delayedMax + 4);
  });
});
