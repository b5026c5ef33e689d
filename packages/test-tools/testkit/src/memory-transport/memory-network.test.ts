import { type Connection, errorCode, type Listener, silentLogger, type Transport } from '@lic/interfaces';
import {
  createMemoryNetwork,
  type MemoryNetwork,
  type MemoryNetworkOptions,
  type TransportLimits,
} from '@lic/replication/internal/in-memory';
import { createVirtualWorld, type VirtualRuntime, type VirtualWorld } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { type Recorder, record } from '../transport-suite/recorder.ts';

const limits = { pingAfterMs: 100, silenceMsMax: 300, lingerMsMax: 50, dialMsMax: 1_000 };

type SceneOptions = Partial<Omit<MemoryNetworkOptions, 'world'>> & { readonly seed?: number };

/** Hosts `a` and `b`; `b` listens on port 1. */
class Fixture {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly a: Transport;
  readonly b: Transport;
  readonly runtimes: Record<'a' | 'b', VirtualRuntime>;
  readonly accepted: Recorder[] = [];

  constructor({ seed = 1, latency = { minMs: 10, maxMs: 10 }, ...more }: SceneOptions = {}) {
    this.world = createVirtualWorld({ seed });
    this.network = createMemoryNetwork({ world: this.world, latency, ...more });
    this.runtimes = { a: this.world.runtime('a'), b: this.world.runtime('b') };
    this.a = this.start('a');
    this.b = this.start('b');
  }

  start(host: 'a' | 'b', own: Partial<TransportLimits> = {}): Transport {
    const factory = this.network.transport(host, { ...limits, ...own });
    return factory({ runtime: this.runtimes[host], logger: silentLogger });
  }

  listen(): Promise<Listener> {
    return this.b.listen('mem://b:1', { onConnection: (connection) => this.accepted.push(record(connection)) });
  }

  /** The dial's error code or connection; `pending` if it has not settled after `forMs`. */
  async dial(forMs = 100, transport = this.a): Promise<Connection | string> {
    let outcome: Connection | string = 'pending';
    transport.dial('mem://b:1').then(
      (connection) => {
        outcome = connection;
      },
      (error: unknown) => {
        outcome = errorCode(error);
      },
    );
    await this.world.run({ forMs });
    return outcome;
  }

  async pair(): Promise<{ dialed: Recorder; accepted: Recorder }> {
    const connection = await this.dial();
    if (typeof connection === 'string') throw new Error(connection);
    return { dialed: record(connection), accepted: this.accepted.at(-1) as Recorder };
  }

  async connected(): Promise<{ dialed: Recorder; accepted: Recorder }> {
    await this.listen();
    return this.pair();
  }
}

const kinds = (...recorders: Recorder[]): string[] =>
  recorders.map(({ reasons }) => reasons.map(({ kind }) => kind).join() || 'open');

describe('memory network: time', () => {
  it("applies the latency in each direction, and a link's own latency where it has one", async () => {
    const fixture = new Fixture();
    await fixture.listen();
    expect(await fixture.dial(19)).toBe('pending');
    await fixture.world.run({ forMs: 81 });
    const { dialed, accepted } = await fixture.pair();
    dialed.connection.send('x');
    await fixture.world.run({ forMs: 9.9 });
    expect(accepted.frames).toEqual([]);
    await fixture.world.run({ forMs: 0.1 });
    expect(accepted.frames).toEqual(['x']);
    fixture.network.setLatency({ minMs: 50, maxMs: 50 }, { from: 'b', to: 'a' });
    accepted.connection.send('y');
    dialed.connection.send('z');
    await fixture.world.run({ forMs: 40 });
    expect([dialed.frames, accepted.frames]).toEqual([[], ['x', 'z']]);
    await fixture.world.run({ forMs: 10 });
    expect(dialed.frames).toEqual(['y']);
  });

  it('keeps order within a connection, and mixes it between connections', async () => {
    const fixture = new Fixture({ latency: { minMs: 1, maxMs: 50 } });
    await fixture.listen();
    const pairs = [await fixture.pair(), await fixture.pair(), await fixture.pair(), await fixture.pair()];
    const arrivals: string[] = [];
    for (const [name, { accepted }] of pairs.entries())
      accepted.connection.onFrame((frame) => arrivals.push(`${name} ${String(frame)}`));
    const sent: string[] = [];
    for (let round = 0; round < 20; round++)
      for (const [name, { dialed }] of pairs.entries()) {
        dialed.connection.send(String(round));
        sent.push(`${name} ${round}`);
      }
    await fixture.world.run({ forMs: 100 });
    for (const name of pairs.keys()) {
      const own = (all: string[]): string[] => all.filter((one) => one.startsWith(`${name} `));
      expect(own(arrivals)).toEqual(own(sent));
    }
    expect(arrivals).not.toEqual(sent);
  });

  it('repeats a run from the same seed, and only from that seed', async () => {
    const story = async (seed: number): Promise<string> => {
      const fixture = new Fixture({ seed, latency: { minMs: 1, maxMs: 30 } });
      fixture.network.setConnectionLoss(0.01);
      await fixture.listen();
      const told: string[] = [];
      for (let turn = 0; turn < 10; turn++) {
        const { dialed, accepted } = await fixture.pair();
        accepted.connection.onFrame((frame) => told.push(`${fixture.world.nowMs} ${String(frame)}`));
        accepted.connection.onClose(({ kind }) => told.push(`${fixture.world.nowMs} ${kind}`));
        for (let number = 0; number < 20; number++) dialed.connection.send(`${turn}.${number}`);
        if (turn % 3 === 0) dialed.connection.abort();
      }
      await fixture.world.run({ forMs: 1_000 });
      return told.join('\n');
    };
    expect(await story(1)).toBe(await story(1));
    expect(await story(1)).not.toBe(await story(2));
  });
});

describe('memory network: blocked links', () => {
  it('holds the frames of one direction until it is healed, in order; the other direction continues', async () => {
    const fixture = new Fixture();
    const { dialed, accepted } = await fixture.connected();
    dialed.connection.send('under way');
    fixture.network.block('a', 'b');
    dialed.connection.send('held');
    accepted.connection.send('passes');
    await fixture.world.run({ forMs: 150 });
    expect([dialed.frames, accepted.frames]).toEqual([['passes'], []]);
    fixture.network.heal('a', 'b');
    await fixture.world.run({ forMs: 9 });
    expect(accepted.frames).toEqual([]);
    await fixture.world.run({ forMs: 1 });
    expect(accepted.frames).toEqual(['under way', 'held']);
    await fixture.world.run({ forMs: 2_000 });
    expect(kinds(dialed, accepted)).toEqual(['open', 'open']);
  });

  it('times connections out if the block lasts, at each side that receives nothing', async () => {
    const fixture = new Fixture();
    const { dialed, accepted } = await fixture.connected();
    await fixture.world.run({ forMs: 1_000 });
    fixture.network.partition(['a'], ['b', 'c']);
    dialed.connection.send('lost');
    // The last frame from the other side arrived at most one probe interval ago.
    await fixture.world.run({ forMs: 150 });
    expect(kinds(dialed, accepted)).toEqual(['open', 'open']);
    await fixture.world.run({ forMs: 250 });
    expect(kinds(dialed, accepted)).toEqual(['timeout', 'timeout']);
    fixture.network.heal();
    await fixture.world.run({ forMs: 100 });
    expect(accepted.frames).toEqual([]);
    expect(fixture.network.connectionCount()).toBe(0);
  });

  it('times out only the side that receives nothing, which resets the other', async () => {
    const fixture = new Fixture();
    const { dialed, accepted } = await fixture.connected();
    fixture.network.block('*', 'b');
    await fixture.world.run({ forMs: 600 });
    expect(kinds(dialed, accepted)).toEqual(['reset', 'timeout']);
  });

  it('keeps a dial hanging until it is healed, given up, or too late', async () => {
    const fixture = new Fixture();
    await fixture.listen();
    fixture.network.block('b', '*');
    expect(await fixture.dial(900)).toBe('pending');
    expect(await fixture.dial(1_100)).toBe('DIAL_TIMEOUT');
    const controller = new AbortController();
    const dial = fixture.a.dial('mem://b:1', { signal: controller.signal }).catch((error: unknown) => error);
    await fixture.world.run({ forMs: 50 });
    controller.abort('enough');
    expect(await dial).toBe('enough');
    fixture.network.heal('b', '*');
    await fixture.world.run({ forMs: 100 });
    // The dialer resets the connection that was accepted after it gave up.
    expect(kinds(...fixture.accepted)).toEqual(['timeout', 'timeout', 'reset']);
    expect(fixture.network.connectionCount()).toBe(0);
    expect(typeof (await fixture.dial())).toBe('object');
  });

  it('resets blocked connections on request, at both ends at once', async () => {
    const fixture = new Fixture();
    const { dialed, accepted } = await fixture.connected();
    fixture.network.partition(['a'], ['b']);
    fixture.network.resetAll('a', 'b');
    await fixture.world.settle();
    expect(kinds(dialed, accepted)).toEqual(['reset', 'reset']);
    const unharmed = await new Fixture().connected();
    fixture.network.resetAll('c');
    expect(kinds(unharmed.dialed)).toEqual(['open']);
  });
});

describe('memory network: half-open connections', () => {
  it('report nothing, and each end finds out by itself; new connections work', async () => {
    const fixture = new Fixture();
    const { dialed, accepted } = await fixture.connected();
    fixture.network.halfOpen('a', 'b');
    dialed.connection.send('into the void');
    const second = await fixture.pair();
    second.dialed.connection.send('fine');
    await fixture.world.run({ forMs: 500 });
    expect(kinds(dialed, accepted)).toEqual(['timeout', 'timeout']);
    expect(accepted.frames).toEqual([]);
    expect(second.accepted.frames).toEqual(['fine']);
    expect(kinds(second.dialed, second.accepted)).toEqual(['open', 'open']);
  });
});

describe('memory network: replaced connections', () => {
  it('delivers frames of the old connection after the first frame of the new one, and reports that', async () => {
    const late: boolean[] = [];
    const fixture = new Fixture({ onArrival: (_from, _to, isLate) => late.push(isLate) });
    const old = await fixture.connected();
    const reset = fixture.network.lag('a', 'b', 200);
    old.dialed.connection.send('old');
    reset();
    const renewed = await fixture.pair();
    renewed.dialed.connection.send('new');
    await fixture.world.run({ forMs: 50 });
    expect(kinds(old.dialed, old.accepted)).toEqual(['reset', 'open']);
    expect([renewed.accepted.frames, old.accepted.frames]).toEqual([['new'], []]);
    await fixture.world.run({ forMs: 200 });
    expect(old.accepted.frames).toEqual(['old']);
    expect(kinds(old.accepted, renewed.accepted)).toEqual(['reset', 'open']);
    expect(late).toEqual([false, true]);
  });
});

describe('memory network: processes', () => {
  it.each([
    ['reset', 10, 'reset'],
    ['orderly', 10, 'orderly'],
    ['silence', 500, 'timeout'],
  ] as const)('that are killed are seen as %s after the latency', async (seenAs, afterMs, kind) => {
    const fixture = new Fixture();
    const { dialed, accepted } = await fixture.connected();
    accepted.connection.onClose(() => expect.unreachable());
    fixture.network.killHost('b', { seenAs });
    dialed.connection.send('to nobody');
    expect(accepted.connection.send('from nobody')).toBe(false);
    await fixture.world.run({ forMs: afterMs - 1 });
    if (seenAs !== 'silence') expect(kinds(dialed)).toEqual(['open']);
    await fixture.world.run({ forMs: 1 });
    expect(kinds(dialed, accepted)).toEqual([kind, 'open']);
    expect(accepted.frames).toEqual([]);
    expect(fixture.network.connectionCount()).toBe(0);
  });

  it('that are killed listen and dial no more, until the next is started there', async () => {
    const fixture = new Fixture();
    await fixture.connected();
    fixture.network.killHost('b');
    expect(await fixture.dial()).toBe('DIAL_REFUSED');
    await expect(fixture.b.listen('mem://b:2', { onConnection: () => {} })).rejects.toThrow(/killed/);
    expect(await fixture.dial(5_000, fixture.b)).toBe('pending');
    const next = fixture.start('b');
    const accepted: Connection[] = [];
    await next.listen('mem://b:1', { onConnection: (connection) => accepted.push(connection) });
    expect(typeof (await fixture.dial())).toBe('object');
    expect(accepted.length).toBe(1);
  });

  it('that are killed while a dial is in flight leave nothing to the other', async () => {
    const fixture = new Fixture();
    await fixture.listen();
    void fixture.a.dial('mem://b:1').then(() => expect.unreachable());
    await fixture.world.run({ forMs: 15 });
    fixture.network.killHost('a');
    await fixture.world.run({ forMs: 100 });
    expect(kinds(...fixture.accepted)).toEqual(['reset']);
    expect(fixture.network.connectionCount()).toBe(0);
  });

  it('that are paused get the frames that arrived meanwhile, in order, and do not time out early', async () => {
    const fixture = new Fixture();
    const { dialed, accepted } = await fixture.connected();
    fixture.runtimes.b.pause();
    for (const frame of ['one', 'two', 'three']) {
      dialed.connection.send(frame);
      await fixture.world.run({ forMs: 40 });
    }
    expect(accepted.frames).toEqual([]);
    fixture.runtimes.b.resume();
    dialed.connection.send('four');
    await fixture.world.run({ forMs: 20 });
    expect(accepted.frames).toEqual(['one', 'two', 'three', 'four']);
    fixture.runtimes.b.pause();
    await fixture.world.run({ forMs: 1_000 });
    expect(kinds(dialed)).toEqual(['timeout']);
    fixture.runtimes.b.resume();
    await fixture.world.run({ forMs: 50 });
    expect(kinds(accepted)).toEqual(['reset']);
  });
});

describe('memory network: losses', () => {
  it('loses whole connections, never single frames', async () => {
    const fixture = new Fixture();
    await fixture.listen();
    fixture.network.setConnectionLoss(0.05);
    let lost = 0;
    for (let turn = 0; turn < 40; turn++) {
      const { dialed, accepted } = await fixture.pair();
      const sent: string[] = [];
      for (let number = 0; number < 10; number++) {
        sent.push(`${turn}.${number}`);
        dialed.connection.send(`${turn}.${number}`);
        await fixture.world.run({ forMs: 5 });
      }
      await fixture.world.run({ forMs: 20 });
      expect(accepted.frames).toEqual(sent.slice(0, accepted.frames.length));
      if (accepted.frames.length === sent.length) continue;
      lost++;
      expect(kinds(dialed, accepted)).toEqual(['reset', 'reset']);
    }
    expect(lost).toBeGreaterThan(5);
    expect(lost).toBeLessThan(35);
  });

  it('lets an abort drop a tail of the frames in flight, and none from the middle', async () => {
    const lengths = new Set<number>();
    for (let seed = 1; seed <= 20; seed++) {
      const fixture = new Fixture({ seed });
      const { dialed, accepted } = await fixture.connected();
      for (let number = 0; number < 5; number++) dialed.connection.send(String(number));
      dialed.connection.abort();
      await fixture.world.run({ forMs: 50 });
      expect(accepted.frames).toEqual(['0', '1', '2', '3', '4'].slice(0, accepted.frames.length));
      expect(kinds(accepted)).toEqual(['reset']);
      lengths.add(accepted.frames.length);
    }
    expect(lengths.size).toBeGreaterThan(3);
  });
});

describe('a process whose transport costs CPU time', () => {
  const costs = { acceptMs: 100, frameMs: 10, kibibyteMs: 1 };

  it('accepts one connection after the other, and each side is told once that is done', async () => {
    const { world, network, runtimes } = new Fixture();
    const context = (runtime: VirtualRuntime) => ({ runtime, logger: silentLogger });
    const acceptedMs: number[] = [];
    const dialedMs: number[] = [];
    void network
      .transport(
        'b',
        limits,
        costs,
      )(context(runtimes.b))
      .listen('mem://b:1', {
        onConnection: () => acceptedMs.push(runtimes.b.monotonic()),
      });
    const dialer = network.transport('a', limits)(context(runtimes.a));
    for (let dials = 0; dials < 3; dials++) void dialer.dial('mem://b:1').then(() => dialedMs.push(world.nowMs));
    await world.run({ forMs: 1_000 });
    expect(dialedMs).toEqual([120, 220, 320]);
    expect(acceptedMs).toEqual([110, 210, 310]);
  });

  it('answers late by the cost of all earlier frames', async () => {
    const { world, network, runtimes } = new Fixture();
    const context = (runtime: VirtualRuntime) => ({ runtime, logger: silentLogger });
    void network
      .transport('b', limits, { ...costs, acceptMs: 0 })(context(runtimes.b))
      .listen('mem://b:1', {
        onConnection: (connection) => connection.onFrame((frame) => void connection.send(frame)),
      });
    const connection = await new Promise<Connection>((resolve) => {
      void network.transport('a', limits)(context(runtimes.a)).dial('mem://b:1').then(resolve);
      void world.run({ forMs: 100 });
    });
    await world.settle();
    const answeredMs: number[] = [];
    const sentMs = world.nowMs;
    connection.onFrame(() => void answeredMs.push(world.nowMs - sentMs));
    for (const text of ['', 'x'.repeat(1_024), '']) connection.send(text);
    await world.run({ forMs: 1_000 });
    expect(answeredMs).toEqual([30, 42, 52]);
  });

  it('yields between two handshakes, accepts peers first, and skips closed connections', async () => {
    const { world, network, runtimes } = new Fixture();
    const context = (runtime: VirtualRuntime) => ({ runtime, logger: silentLogger });
    const accepted: string[] = [];
    const onConnection = ({ remote }: Connection) =>
      void accepted.push(`${/\/\/(\w+)/.exec(remote.address)?.[1]} at ${runtimes.b.monotonic()}`);
    void network.transport('b', limits, costs)(context(runtimes.b)).listen('mem://b:1', { onConnection });
    const peer = network.transport('peer')(context(world.runtime('peer')));
    void peer.listen('mem://peer:1', { onConnection });
    const dialer = network.transport('a', limits)(context(runtimes.a));
    const impatient = network.transport('impatient', { ...limits, dialMsMax: 50, silenceMsMax: 50 })(
      context(world.runtime('impatient')),
    );
    // The kernel accepts each dial at once, however long its handshake waits.
    const kernelMs: number[] = [];
    const onAccepted = () => void kernelMs.push(world.nowMs);
    for (const party of [dialer, dialer, impatient, peer]) party.dial('mem://b:1', { onAccepted }).catch(() => {});
    const timersMs: number[] = [];
    for (const delayMs of [50, 150]) runtimes.b.setTimer(delayMs, () => void timersMs.push(world.nowMs));
    await world.run({ forMs: 1_000 });
    expect(accepted).toEqual(['a at 110', 'peer at 210', 'a at 310']);
    expect(timersMs).toEqual([110, 210]);
    expect(kernelMs).toEqual([20, 20, 20, 20]);
  });
});
