import { ed25519Scheme } from '@lic/core';
import { noticeLine } from '@lic/protocol/internal';
import { createMemoryNetwork, createVirtualWorld, type MemoryNetwork, type VirtualWorld } from '@lic/testkit';
import { beforeAll, describe, expect, it } from 'vitest';
import { createPeerCalls } from '../peers/peer-calls.ts';
import { makeMembers, startPeers, type TestMembers, type TestServer } from '../peers/peer-triad.test.fixture.ts';
import { DuplicateIdentityDetector } from './duplicate-identity-detector.ts';

let members: TestMembers;
beforeAll(async () => {
  members = await makeMembers(ed25519Scheme);
});

interface Watched extends TestServer {
  readonly watch: DuplicateIdentityDetector;
  readonly bootId: string;
  /** The reported conflicts, and whether this process was kept. */
  readonly events: string[];
}

/** Servers with their detectors, each process on its own host. */
class Detectors {
  readonly world: VirtualWorld = createVirtualWorld({ seed: 1 });
  readonly network: MemoryNetwork = createMemoryNetwork({ world: this.world, latency: { minMs: 0.1, maxMs: 0.5 } });
  #starts = 0;

  /** Starts a process of a member. One on another host than the member's is a clone. */
  async start(name: string, host = name): Promise<Watched> {
    const runtime = this.world.runtime(`${host}${this.#starts}`);
    const bootId = `boot-${host}-${this.#starts++}`;
    const endpoints = members.endpoints.map((each) =>
      each.name === name ? { ...each, addresses: [`mem://${host}:1`] } : each,
    );
    const server = await startPeers({
      scheme: ed25519Scheme,
      members: { ...members, endpoints },
      at: members.endpoints.findIndex((each) => each.name === name),
      runtime,
      bootId,
      transport: this.network.transport(host),
    });
    const events: string[] = [];
    const watch = new DuplicateIdentityDetector({
      runtime,
      logger: server.logger,
      peers: server.peers,
      calls: createPeerCalls(server.peers, { runtime }),
      bootId,
      roster: { nameOf: (peer) => members.endpoints.find(({ id }) => id === peer)?.name ?? '' },
      timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
      onConflict: (why) => events.push(why),
      onKept: () => events.push('kept'),
    });
    watch.start();
    return { ...server, watch, bootId, events };
  }

  /** Two processes of `c`: `a` reaches only the one, `b` only the other. */
  async startClones(): Promise<{ a: Watched; b: Watched; c: Watched; clone: Watched }> {
    this.network.partition(['c'], ['b']);
    this.network.partition(['x'], ['a']);
    const [a, b, c] = [await this.start('a'), await this.start('b'), await this.start('c')];
    const clone = await this.start('c', 'x');
    await this.until(() => a.links.has('c') && clone.links.has('b'));
    return { a, b, c, clone };
  }

  run(forMs: number): Promise<unknown> {
    return this.world.run({ forMs });
  }

  async until(done: () => boolean, limitMs = 5_000): Promise<void> {
    if (!(await this.world.run({ forMs: limitMs, until: done }))) throw new Error(`not within ${limitMs} ms`);
  }

  async during<Value>(promise: Promise<Value>): Promise<Value> {
    promise.catch(() => {});
    await this.run(5_000);
    return promise;
  }
}

const idOf = (name: string): string => members.endpoints.find((each) => each.name === name)?.id ?? '';

describe('two processes of one server, each linked to another peer', () => {
  it('are both notified within seconds, with both boot ids, and the conflict persists', async () => {
    const detectors = new Detectors();
    const { a, b, c, clone } = await detectors.startClones();
    await detectors.until(() => c.events.length > 0 && clone.events.length > 0, 3_000);
    for (const process of [c, clone])
      expect(process.events).toEqual([expect.stringMatching(/^IDENTITY_IN_USE: .* of c .*boot-c-2 and boot-x-3/)]);
    for (const server of [a, b]) {
      expect(server.events).toEqual([]);
      expect(server.watch.notices().map(noticeLine)).toEqual([expect.stringContaining('boot-c-2 and boot-x-3')]);
    }
    await detectors.run(10_000);
    // The conflict is reported once, and stays when one process ends: an operator decides.
    detectors.network.killHost('x');
    await detectors.run(10_000);
    expect(c.events).toHaveLength(1);
  });

  it.each(['at itself', 'at another server'])(
    'the one that an operator names (%s) continues; the other gets no link',
    { tags: 'slow' },
    async (where) => {
      const detectors = new Detectors();
      const { a, b, c, clone } = await detectors.startClones();
      await detectors.until(() => c.events.length > 0 && clone.events.length > 0, 3_000);
      await detectors.during(where === 'at itself' ? c.watch.keep(c.id) : b.watch.keep(idOf('c'), c.bootId));
      expect(c.events.at(-1)).toBe('kept');
      detectors.network.heal();
      await detectors.until(() => c.links.has('b') && a.links.has('c'), 5_000);
      await detectors.run(10_000);
      expect(b.peers.bootIdOf(idOf('c'))).toBe(c.bootId);
      expect([...clone.links.keys()]).toEqual([]);
      expect(clone.peers.identityInUse).toBe(true);
      expect(clone.events).toHaveLength(1);
      for (const server of [a, b]) expect(server.watch.notices()).toEqual([]);
      expect(b.peers.refusals()).toMatchObject([
        { code: 'IDENTITY_IN_USE', message: expect.stringContaining('operator') },
      ]);
      // After it has ended, a new process of that server is accepted.
      detectors.network.killHost('x');
      detectors.network.killHost('c');
      const again = await detectors.start('c');
      await detectors.until(() => again.links.size === 2);
      expect(again.events).toEqual([]);
    },
  );

  it('a process that no other server links to cannot choose itself', async () => {
    const detectors = new Detectors();
    const { c } = await detectors.startClones();
    detectors.network.partition(['c'], ['a', 'b']);
    await detectors.run(3_000);
    await expect(detectors.during(c.watch.keep(c.id))).rejects.toMatchObject({ code: 'KEEP_FAILED' });
  });
});

describe('a server that is restarted', () => {
  it('is not a duplicate, however its old process was seen to end', { tags: 'slow' }, async () => {
    for (const seenAs of ['reset', 'silence'] as const) {
      const detectors = new Detectors();
      const [a, b] = [await detectors.start('a'), await detectors.start('b')];
      await detectors.start('c');
      await detectors.run(2_000);
      detectors.network.killHost('c', { seenAs });
      const again = await detectors.start('c');
      await detectors.run(20_000);
      expect(again.links.size).toBe(2);
      expect(again.events).toEqual([]);
      for (const server of [a, b]) expect(server.watch.notices()).toEqual([]);
    }
  });

  // Either may report first: each does on a change, and every five seconds.
  it.each([2_000, 5_300, 5_500, 6_400])(
    "is not a duplicate while one peer has not noticed the old process's end (after %d ms)",
    async (afterMs) => {
      const detectors = new Detectors();
      detectors.network.partition(['x'], ['a']);
      const [a, b] = [await detectors.start('a'), await detectors.start('b')];
      const old = await detectors.start('c');
      await detectors.run(afterMs);
      // The machine is replaced by one that `a` can't reach, and `a` does not notice the old one's end.
      detectors.network.killHost('c', { seenAs: 'silence' });
      const again = await detectors.start('c', 'x');
      await detectors.until(() => again.links.has('b'));
      expect(a.peers.bootIdOf(idOf('c'))).toBe(old.bootId);
      await detectors.run(5_000);
      expect(again.events).toEqual([]);
      for (const server of [a, b]) expect(server.watch.notices()).toEqual([]);
      expect(a.peers.bootIdOf(idOf('c'))).toBe(null);
    },
  );
});
