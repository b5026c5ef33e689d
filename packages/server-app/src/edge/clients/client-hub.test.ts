import { anyText } from '@lic/core/internal/testing';
import { LicError } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { encodeClientMessage, protocolLimits } from '@lic/protocol/internal';
import { createVirtualWorld, generatedInput, type VirtualWorld } from '@lic/testkit';
import fc from 'fast-check';
import { beforeEach, describe, expect, it } from 'vitest';
import { adminKey, hello, makeHub, type TestConnection, type TestHub } from './hub.test.fixture.ts';
import { notifiedAtOnceMax } from './notifications.ts';

let world: VirtualWorld;
let test: TestHub;

beforeEach(() => {
  world = createVirtualWorld({ seed: 1 });
  test = makeHub(world.runtime('server'));
});

async function greeted(): Promise<TestConnection> {
  const connection = test.connect();
  connection.receive(hello);
  await world.settle();
  expect(connection.sent.pop()).toMatchObject({ t: 'welcome' });
  return connection;
}

const status = (id: number): string => JSON.stringify({ t: 'status', id });

describe('a new connection', () => {
  it('is counted until it ends', async () => {
    const [first] = [await greeted(), await greeted()];
    expect(test.counts.all).toBe(2);
    first.end('orderly');
    await world.settle();
    expect(test.counts.all).toBe(1);
  });

  it('is a peer if its first frame is binary, and a client if it is text', () => {
    const [peer, client] = [test.connect(), test.connect()];
    peer.receive(new Uint8Array([1]));
    client.receive(hello);
    expect(test.peers).toEqual([peer]);
    expect(test.hub.size).toBe(1);
  });

  it('is closed if its first frame does not come in time', async () => {
    const connection = test.connect();
    await world.run({ forMs: limits.connections.helloMsMax - 1 });
    expect(connection.closed).toBeUndefined();
    await world.run({ forMs: 1 });
    expect(connection.closed?.kind).toBe('local');
  });

  it.each([
    ['another message', status(7), { code: 'HELLO_EXPECTED', id: 7 }],
    ['nonsense', '{', { code: 'BAD_MESSAGE' }],
    [
      'a hello without a nonce',
      JSON.stringify({ t: 'hello', protocol: { min: 1, max: 1 }, agent: 'x' }),
      { code: 'BAD_MESSAGE', details: { path: 'nonce' } },
    ],
  ])('that begins with %s is told why, and closed', (_, text, error) => {
    const connection = test.connect();
    connection.receive(text);
    expect(connection.sent).toMatchObject([{ t: 'error', ...error }]);
    expect(connection.closed?.kind).toBe('local');
  });

  it('is told the supported versions if none is in common', async () => {
    test.welcome = async () => {
      throw new LicError('PROTOCOL_UNSUPPORTED', 'no version in common', { details: { ours: { min: 1, max: 1 } } });
    };
    const connection = test.connect();
    connection.receive(hello);
    await world.settle();
    expect(connection.sent).toMatchObject([{ code: 'PROTOCOL_UNSUPPORTED', details: { ours: { min: 1, max: 1 } } }]);
    expect(connection.closed).toBeDefined();
  });

  it('that waits for its welcome is not served yet', async () => {
    const connection = test.connect();
    connection.receive(hello);
    connection.receive(status(3));
    expect(connection.sent).toMatchObject([{ code: 'HELLO_EXPECTED', id: 3 }]);
    await world.settle();
    connection.receive(status(4));
    expect(test.messages.map(({ message }) => message)).toEqual([{ t: 'status', id: 4 }]);
  });
});

describe('a greeted connection', () => {
  it('is closed after too many consecutive bad messages, each answered with its code', async () => {
    const connection = await greeted();
    for (let bad = 1; bad < limits.connections.badMessagesMax; bad++) connection.receive('nonsense');
    expect(connection.closed).toBeUndefined();
    connection.receive(status(1));
    for (let bad = 1; bad < limits.connections.badMessagesMax; bad++) connection.receive(hello);
    await world.run({ forMs: 1_000 });
    expect(connection.closed).toBeUndefined();
    connection.receive('nonsense');
    expect(connection.closed).toBeDefined();
    const codes = connection.sent.map((message) => (message.t === 'error' ? message.code : message.t));
    expect(new Set(codes)).toEqual(new Set(['BAD_MESSAGE', 'HELLO_EXPECTED']));
    expect(codes).toHaveLength(2 * limits.connections.badMessagesMax - 1);
  });

  it('is not read any more once it was closed here', async () => {
    const connection = await greeted();
    for (let bad = 0; bad < limits.connections.badMessagesMax; bad++) connection.receive('nonsense');
    const sentBefore = connection.sent.length;
    connection.receive(status(1));
    connection.receive('nonsense');
    expect(test.messages).toEqual([]);
    expect(connection.sent).toHaveLength(sentBefore);
  });

  it('gets an error for an oversize or binary message', async () => {
    const connection = await greeted();
    connection.receive(JSON.stringify({ t: 'status', id: 1, padding: 'x'.repeat(protocolLimits.messageBytesMax) }));
    connection.receive(new Uint8Array([1, 2, 3]));
    expect(connection.sent).toMatchObject([
      { code: 'BAD_MESSAGE', details: { limit: protocolLimits.messageBytesMax } },
      { code: 'BAD_MESSAGE' },
    ]);
  });

  it('may send long licenses as an administrator, and only then', async () => {
    const connection = await greeted();
    const license = 'x'.repeat(protocolLimits.messageBytesMax);
    const reload = (key: string, text: string) =>
      encodeClientMessage({
        t: 'admin',
        id: 5,
        proof: { key, signature: 'x' },
        request: { verb: 'reload', license: text },
      });
    connection.receive(reload(adminKey, license));
    expect(test.messages).toMatchObject([{ message: { t: 'admin', request: { license } } }]);
    connection.receive(reload('guessed', license));
    connection.receive(reload(adminKey, 'x'.repeat(protocolLimits.adminBytesMax)));
    expect(test.messages).toHaveLength(1);
    expect(connection.sent).toMatchObject([
      { code: 'UNAUTHORIZED', id: 5 },
      { code: 'BAD_MESSAGE', details: { limit: protocolLimits.adminBytesMax } },
    ]);
    const ungreeted = test.connect();
    ungreeted.receive(reload(adminKey, license));
    expect(ungreeted.sent).toMatchObject([{ code: 'BAD_MESSAGE', details: { limit: protocolLimits.messageBytesMax } }]);
    expect(ungreeted.closed).toBeDefined();
  });

  it('receives broadcasts, and its end is reported once', async () => {
    const [connection, silent] = [await greeted(), test.connect()];
    test.hub.broadcast({ t: 'moving', to: null, reason: 'x' });
    expect(connection.sent).toEqual([{ t: 'moving', to: null, reason: 'x' }]);
    expect(silent.sent).toEqual([]);
    connection.end('orderly');
    expect(test.ends).toMatchObject([
      { reason: { kind: 'orderly' }, link: { isOpen: false, end: { kind: 'orderly' } } },
    ]);
    test.hub.broadcast({ t: 'moving', to: null, reason: 'x' });
    expect(connection.sent).toHaveLength(1);
  });

  it('gets a broadcast to very many clients in a later iteration, but before any other message and its close', async () => {
    const connections = Array.from({ length: notifiedAtOnceMax + 3 }, () => test.connect());
    for (const connection of connections) connection.receive(hello);
    await world.run({ forMs: 2_000 });
    const last = connections.slice(-3);
    for (const connection of last) connection.receive(status(1));
    await world.run({ forMs: 2_000 });
    const received = () => last.map(({ sent }) => sent.slice(1).map(({ t }) => t));

    test.hub.broadcast({ t: 'moving', to: null, reason: 'x' });
    expect(received()).toEqual([[], [], []]);
    test.messages[0]?.link.send({ t: 'ending', grants: [{ grant: 'g1', reason: 'revoked' }] });
    test.messages[1]?.link.close();
    expect(received()).toEqual([['moving', 'ending'], ['moving'], []]);
    await world.run({ forMs: 1 });
    expect(received()).toEqual([['moving', 'ending'], ['moving'], ['moving']]);
  });

  it('is closed when the server stops, as are connections that have sent nothing', async () => {
    const connections = [await greeted(), test.connect()];
    test.hub.closeAll();
    for (const { closed } of connections) expect(closed?.kind).toBe('local');
  });
});

describe('requests in flight', () => {
  it('are limited until a session is bound to the connection, then the rest are handled', async () => {
    const connection = await greeted();
    test.answered = new Promise(() => {});
    test.limits.clientLimits = { requestsPerConnection: 20 };
    for (let id = 0; id < 25; id++) connection.receive(status(id));
    await world.run({ forMs: 1 });
    expect(test.messages).toHaveLength(limits.messages.withoutSessionInFlightMax);
    test.messages[0]!.link.beginSession();
    await world.run({ forMs: 1 });
    expect(test.messages).toHaveLength(20);
  });

  it('are overtaken by a heartbeat, but not by a message that only looks like one', async () => {
    const connection = await greeted();
    test.answered = new Promise(() => {});
    test.limits.clientLimits = { requestsPerConnection: 1 };
    connection.receive(status(1));
    await world.run({ forMs: 1 });
    test.messages[0]!.link.beginSession();
    connection.receive('{"t":"heartbeat","t":"status","id":2}');
    connection.receive('{"t":"heartbeat"');
    connection.receive(JSON.stringify({ t: 'heartbeat', session: 'a'.repeat(22), epoch: 1, number: 1 }));
    await world.run({ forMs: 1 });
    expect(test.messages.map(({ message }) => message.t)).toEqual(['status', 'heartbeat']);
  });
});

describe('waiting messages of all clients', () => {
  it('are limited: the connections with the oldest are closed, unless they have few', async () => {
    const { allInboxCharsMax, inboxCharsMax, messageOverheadChars } = limits.memory;
    test.answered = new Promise(() => {});
    const waitingWith = async (text: string): Promise<TestConnection> => {
      const connection = await greeted();
      for (let id = 1; id <= limits.messages.withoutSessionInFlightMax; id++) connection.receive(status(id));
      connection.receive(text);
      return connection;
    };
    const modest = await waitingWith(status(9));
    const long = 'x'.repeat(8 * inboxCharsMax - messageOverheadChars);
    const flood: TestConnection[] = [];
    while (flood.length < allInboxCharsMax / (8 * inboxCharsMax) + 2) flood.push(await waitingWith(long));
    expect(flood.filter(({ closed }) => closed !== undefined)).toEqual(flood.slice(0, 2));
    expect(modest.closed).toBeUndefined();

    // One that has ended with messages waiting is forgotten when they are dropped.
    flood[2]!.end('reset');
    expect(test.ends).toEqual([]);
    await waitingWith(long);
    expect(test.ends).toMatchObject([{ reason: { kind: 'reset' } }]);
  });
});

describe('whatever a client sends', () => {
  const text = fc.oneof(
    anyText(),
    fc.json({ maxDepth: 4 }),
    fc.integer({ min: 1, max: 5_000 }).map((depth) => '['.repeat(depth)),
    fc
      .tuple(
        fc.constantFrom(
          'hello',
          'checkout',
          'checkin',
          'resume',
          'heartbeat',
          'status',
          'admin',
          'goodbye',
          '__proto__',
        ),
        fc.dictionary(
          fc.constantFrom(
            'id',
            'session',
            'seq',
            'epoch',
            'feature',
            'count',
            'waitMs',
            'token',
            'request',
            '__proto__',
          ),
          fc.jsonValue({ maxDepth: 2 }),
        ),
      )
      .map(([t, fields]) => JSON.stringify({ t, ...fields })),
  );

  it('generated input: is understood or answered with a coded error, and never throws', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(text, { maxLength: 15 }), async (texts) => {
        const connection = await greeted();
        const understood = test.messages.length;
        for (const each of texts) connection.receive(each);
        await world.run({ forMs: texts.length * limits.rates.delayMsMax });
        expect(test.messages.length - understood + connection.sent.length).toBe(texts.length);
        for (const message of connection.sent) {
          expect(message).toMatchObject({ t: 'error', code: expect.stringMatching(/^(BAD_MESSAGE|HELLO_EXPECTED)$/) });
        }
      }),
      generatedInput(process.env, 100),
    );
  });
});
