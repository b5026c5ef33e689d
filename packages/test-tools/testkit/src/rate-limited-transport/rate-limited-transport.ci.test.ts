import { type Connection, silentLogger, type TransportFactory } from '@lic/interfaces';
import { createMemoryNetwork } from '@lic/replication/internal/in-memory';
import { createVirtualWorld } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { memoryWorld } from '../memory-transport/memory-world.ts';
import { record } from '../transport-suite/recorder.ts';
import { testTransport } from '../transport-suite/transport-suite.ts';
import { rateLimitedTransport } from './rate-limited-transport.ts';

testTransport(
  { describe, it },
  {
    name: 'ten megabytes a second, over memory',
    capabilities: {
      canAbort: true,
      seesOrderlyEnd: true,
      hasPorts: true,
      canHalfOpen: true,
      seesRefusal: true,
      canHangDial: true,
      showsCertificate: false,
    },
    makeWorld() {
      const wrap: Parameters<typeof memoryWorld>[0] = {
        wrap: (factory: TransportFactory, limits) =>
          rateLimitedTransport(factory, { ...limits, bytesPerSecond: 10_000_000 }),
      };
      return Promise.resolve(memoryWorld(wrap));
    },
  },
);

describe('rate-limited transport', () => {
  it('takes as long as its rate requires, and tells its sender how long to wait', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const network = createMemoryNetwork({ world, latency: { minMs: 1, maxMs: 1 } });
    const context = (name: string) => ({ runtime: world.runtime(name), logger: silentLogger });
    const accepted: Connection[] = [];
    await network
      .transport('acceptor')(context('acceptor'))
      .listen('mem://acceptor:1', { onConnection: (one) => accepted.push(one) });
    const slow = rateLimitedTransport(network.transport('dialer'), {
      bytesPerSecond: 10_000,
      highWaterBytes: 5_000,
      lowWaterBytes: 1_000,
    });
    const dial = slow(context('dialer')).dial('mem://acceptor:1');
    await world.run({ forMs: 10 });
    const dialed = await dial;
    const there = record(accepted[0] as Connection);
    const startedAtMs = world.nowMs;
    const answers = Array.from({ length: 20 }, () => dialed.send(new Uint8Array(1_000)));
    // The first frame is sent at once.
    expect(answers).toEqual(Array.from({ length: 20 }, (_, sent) => sent <= 5));
    let drainedAtMs = 0;
    void dialed.drained().then(() => {
      drainedAtMs = world.nowMs;
    });
    await world.run({ until: () => there.frames.length === 20 });
    expect(world.nowMs - startedAtMs).toBeGreaterThan(1_850);
    expect(world.nowMs - startedAtMs).toBeLessThan(1_950);
    expect(drainedAtMs - startedAtMs).toBeGreaterThan(1_750);
    // The other direction is not limited.
    const here = record(dialed);
    for (let sent = 0; sent < 20; sent++) there.connection.send(new Uint8Array(1_000));
    await world.run({ forMs: 2 });
    expect(here.frames.length).toBe(20);
  });
});
