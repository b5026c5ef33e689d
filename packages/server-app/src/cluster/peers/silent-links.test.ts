import { ed25519Scheme } from '@lic/core';
import type { Connection, Frame, Runtime, TransportFactory } from '@lic/interfaces';
import { createMemoryNetwork, createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { makeMembers, startPeers } from './peer-triad.test.fixture.ts';

type Change = (connection: Connection, runtime: Runtime) => Connection;

function changing(factory: TransportFactory, change: Change): TransportFactory {
  return (context) => {
    const inner = factory(context);
    return {
      ...inner,
      dial: async (address, options) => change(await inner.dial(address, options), context.runtime),
      listen: (address, { onConnection }) =>
        inner.listen(address, { onConnection: (one) => onConnection(change(one, context.runtime)) }),
    };
  };
}

/** Lets a connection receive 32 KiB a second. */
function throttled(counting: 'counts bytes' | 'counts no bytes'): Change {
  return (connection, runtime) => {
    const onFrame = connection.onFrame.bind(connection);
    let busyUntilMs = 0;
    let receiver: (frame: Frame) => void;
    connection.onFrame = (next) => {
      receiver = next;
      onFrame((frame) => {
        busyUntilMs = Math.max(busyUntilMs, runtime.monotonic()) + frame.length / 32;
        runtime.setTimer(busyUntilMs - runtime.monotonic(), () => receiver(frame));
      });
    };
    const get = () => (counting === 'counts bytes' ? 32 * Math.min(busyUntilMs, runtime.monotonic()) : undefined);
    return Object.defineProperty(connection, 'heardBytes', { get, set: () => {} });
  };
}

/** Two linked servers, of which `a` chooses among links. */
async function pair(change: Change = (connection) => connection, watchMs = 500) {
  const world = createVirtualWorld({ seed: 1 });
  const network = createMemoryNetwork({ world, latency: { minMs: 5, maxMs: 5 } });
  const members = await makeMembers(ed25519Scheme, 2);
  const start = async (host: string, at: number) => {
    const runtime = world.runtime(host);
    const transport = changing(network.transport(host), change);
    const server = await startPeers({ scheme: ed25519Scheme, members, at, runtime, transport, watchMs });
    return { ...server, runtime, transport: transport({ runtime, logger: server.logger }) };
  };
  const servers = { a: await start('a', 0), b: await start('b', 1) };
  const run = (forMs: number) => world.run({ forMs });
  await run(3_000);
  const ends = () => [...servers.a.events, ...servers.b.events].filter((event) => /^(end|lost) /.test(event));
  return { network, servers, run, ends };
}

describe.each([
  ['a', 'b'],
  ['b', 'a'],
] as const)('from %s to %s', (from, to) => {
  it.each(['both', 'one-way'] as const)('a link that dies silently (%s) is replaced within 2 s', async (ways) => {
    const { network, servers, run, ends } = await pair();
    network.halfOpen(from, to, ways);
    await run(2_000);
    servers[from].say(to, 'hello');
    await run(10);
    expect(servers[to].events.at(-1)).toBe(`${from} says hello`);
    expect(ends()).toEqual(['end b replaced', 'end a replaced']);
  });

  it.each(['counts bytes', 'counts no bytes'] as const)(
    'a slow link keeps carrying the chunks of a snapshot, on a transport that %s',
    async (counting) => {
      const { servers, run, ends } = await pair(throttled(counting));
      for (let chunk = 0; chunk < 3; chunk++) {
        servers[from].say(to, 'x'.repeat(256 * 1024));
        await run(8_500);
      }
      expect(ends()).toEqual([]);
      expect(servers[to].events.filter((event) => event.includes('says')).length).toBe(3);
    },
  );

  it('a link that dies after large frames have arrived is replaced as quickly', async () => {
    const { network, servers, run, ends } = await pair();
    servers[from].say(to, 'x'.repeat(64 * 1024));
    servers[to].say(from, 'x'.repeat(64 * 1024));
    await run(600);
    network.halfOpen(from, to);
    await run(2_000);
    expect(ends()).toEqual(['end b replaced', 'end a replaced']);
  });

  it("a link that dies is replaced within a checkout's wait, however long the election timeout is", async () => {
    const { network, run, ends } = await pair(undefined, 60_000);
    network.halfOpen(from, to);
    await run(7_000);
    expect(ends()).toEqual(['end b replaced', 'end a replaced']);
  });

  it('a link outlasts a pause of the peer', async () => {
    const { servers, run, ends } = await pair();
    servers[to].runtime.pause();
    await run(6_000);
    expect(servers[from].peers.failureOf(servers[to].id)?.reason).toBe('silent');
    servers[to].runtime.resume();
    await run(5_000);
    expect(ends()).toEqual([]);
    expect(servers[from].peers.failureOf(servers[to].id)).toBeUndefined();
    expect(servers[from].openConnections()).toBe(1);
  });

  it.each([
    ['no', 'arrived'],
    ['outgoing', 'lost'],
    ['incoming', 'lost'],
  ])('a probe that loses %s large messages says "%s", and leaves the link alone', async (way, largeMessage) => {
    const { network, servers, run, ends } = await pair();
    if (way === 'outgoing') network.dropLargeFrames(from, to, 9_000);
    if (way === 'incoming') network.dropLargeFrames(to, from, 9_000);
    const { transport, peers } = servers[from];
    const reading = transport.dial(`mem://${to}:1`).then((connection) => peers.probePath(servers[to].id, connection));
    await run(6_000);
    expect(await reading).toEqual({ roundTripMs: expect.closeTo(10), largeMessage });
    expect(ends()).toEqual([]);
    expect(servers[to].peers.refusals()).toEqual([]);
    expect(servers[to].openConnections()).toBe(1);
  });
});
