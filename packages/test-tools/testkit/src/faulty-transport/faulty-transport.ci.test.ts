import { type Connection, silentLogger, type TransportFactory } from '@lic/interfaces';
import { createMemoryNetwork } from '@lic/replication/internal/in-memory';
import { createVirtualWorld, type VirtualWorld } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { memoryWorld } from '../memory-transport/memory-world.ts';
import { type Recorder, record } from '../transport-suite/recorder.ts';
import { testTransport } from '../transport-suite/transport-suite.ts';
import { createFaultControls, type FaultControls } from './fault-controls.ts';
import { faultyTransport } from './faulty-transport.ts';

testTransport(
  { describe, it },
  {
    name: 'faulty, without faults, over memory',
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
      const wrap = (factory: TransportFactory): TransportFactory => faultyTransport(factory, createFaultControls());
      return Promise.resolve(memoryWorld({ wrap }));
    },
  },
);

interface Fixture {
  readonly world: VirtualWorld;
  /** The controls of the dialing side. */
  readonly controls: FaultControls;
  readonly dialed: Recorder;
  readonly accepted: Recorder;
}

/** Two ends 1 ms apart, the dialing one with faults. */
async function fixture(): Promise<Fixture> {
  const world = createVirtualWorld({ seed: 1 });
  const network = createMemoryNetwork({ world, latency: { minMs: 1, maxMs: 1 } });
  const controls = createFaultControls();
  const context = (name: string) => ({ runtime: world.runtime(name), logger: silentLogger });
  const accepted: Connection[] = [];
  const acceptor = network.transport('acceptor')(context('acceptor'));
  const listener = await acceptor.listen('mem://acceptor:1', { onConnection: (one) => accepted.push(one) });
  const dial = faultyTransport(network.transport('dialer'), controls)(context('dialer')).dial(listener.address);
  await world.run({ forMs: 10 });
  return { world, controls, dialed: record(await dial), accepted: record(accepted[0] as Connection) };
}

describe('faulty transport', () => {
  it('delays sent and received frames in order, and the close after them', async () => {
    const { world, controls, dialed, accepted } = await fixture();
    controls.setDelay('outbound', 100);
    controls.setDelay('inbound', 50);
    dialed.connection.send('a');
    controls.setDelay('outbound', 0);
    dialed.connection.send('b');
    await world.run({ forMs: 100 });
    expect(accepted.frames).toEqual([]);
    await world.run({ forMs: 1 });
    expect(accepted.frames).toEqual(['a', 'b']);
    accepted.connection.send('answer');
    accepted.connection.close();
    await world.run({ forMs: 50 });
    expect(dialed.frames.length + dialed.reasons.length).toBe(0);
    await world.run({ forMs: 1 });
    expect(dialed.frames).toEqual(['answer']);
    expect(dialed.reasons.map(({ kind }) => kind)).toEqual(['orderly']);
  });

  it('holds one direction while the other continues, and releases it in order', async () => {
    const { world, controls, dialed, accepted } = await fixture();
    controls.hold('inbound');
    accepted.connection.send('held');
    dialed.connection.send('passes');
    await world.run({ forMs: 1 });
    accepted.connection.close();
    await world.run({ forMs: 5_000 });
    expect(accepted.frames).toEqual(['passes']);
    expect(dialed.frames.length + dialed.reasons.length).toBe(0);
    controls.release('inbound');
    await world.settle();
    expect(dialed.frames).toEqual(['held']);
    expect(dialed.reasons.map(({ kind }) => kind)).toEqual(['orderly']);

    const second = await fixture();
    second.controls.hold('outbound');
    second.dialed.connection.send('held');
    await second.world.run({ forMs: 100 });
    expect(second.accepted.frames).toEqual([]);
    second.controls.release('outbound');
    await second.world.run({ forMs: 1 });
    expect(second.accepted.frames).toEqual(['held']);
  });

  it('closes at once on a local close, whatever is held', async () => {
    const { world, controls, dialed } = await fixture();
    controls.hold('inbound');
    controls.hold('outbound');
    dialed.connection.send('never arrives');
    dialed.connection.abort();
    await world.settle();
    expect(dialed.reasons.map(({ kind }) => kind)).toEqual(['local']);
    expect(controls.connectionCount).toBe(0);
  });

  it('drops connections: both sides see a reset, and what was held is lost', async () => {
    const { world, controls, dialed, accepted } = await fixture();
    controls.hold('outbound');
    dialed.connection.send('lost');
    expect(controls.dropConnections()).toBe(1);
    await world.run({ forMs: 10 });
    expect([...dialed.reasons, ...accepted.reasons].map(({ kind }) => kind)).toEqual(['reset', 'reset']);
    expect(accepted.frames).toEqual([]);
    expect(dialed.connection.send('late')).toBe(false);
    expect(controls.connectionCount).toBe(0);
  });
});
