import type { ConsensusStatus } from '@lic/interfaces';
import { noticeLine } from '@lic/protocol/internal';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { Json, PeerCalls } from '../peers/peer-calls.ts';
import { keepingLogger } from '../peers/peer-triad.test.fixture.ts';
import { usualFacts } from '../replica/server-facts.test.fixture.ts';
import type { ServerFacts } from '../replica/server-facts.ts';
import { PeerRoster } from '../roster/peer-roster.ts';
import { StateHashMonitor } from './state-hash-monitor.ts';

const timing = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };
const ids = ['a', 'b', 'c'] as const;
type Id = (typeof ids)[number];

/** Three servers with their monitors and instant calls. `a` is the leader. */
class Trio {
  readonly world = createVirtualWorld({ seed: 1 });
  readonly hashes: Record<Id, string> = { a: 'x', b: 'x', c: 'x' };
  readonly away = new Set<Id>();
  readonly events: string[] = [];
  readonly monitors: Record<Id, StateHashMonitor>;
  readonly loggers = { a: keepingLogger(), b: keepingLogger(), c: keepingLogger() };
  appliedIndex = 5;
  leader: Id = 'a';
  comparisons = 0;

  constructor(canReplayState = false) {
    const handlers = new Map<string, Parameters<PeerCalls['handle']>[1]>();
    const monitor = (self: Id): StateHashMonitor => {
      const calls: PeerCalls = {
        handle: (method, handler) => void handlers.set(`${self} ${method}`, handler),
        call: async (peer, method, params) => {
          if (this.away.has(peer as Id)) throw new Error('away');
          if (method !== 'status.facts')
            return ((await handlers.get(`${peer} ${method}`)?.(params as Json, self)) ?? null) as Json;
          this.comparisons += peer === 'b' ? 1 : 0;
          return this.#facts(peer as Id);
        },
      };
      const roster = new PeerRoster(() => {});
      roster.seeded(
        ids.map((id, at) => ({ id, name: `server-${id}`, rank: at + 1, addresses: [] })),
        0,
      );
      return new StateHashMonitor({
        logRules: { canReplayState },
        runtime: this.world.runtime(self),
        logger: this.loggers[self],
        consensus: {
          status: () =>
            ({
              state: this.leader === self ? 'in-control' : 'standby',
              appliedIndex: this.appliedIndex,
              peers: [1, 2],
            }) as unknown as ConsensusStatus,
        },
        failback: {
          yieldLeadership: async () => {
            if (this.leader !== self) return true;
            this.events.push(`${self} hands over`);
            this.leader = 'b';
            return true;
          },
        },
        calls,
        self,
        roster,
        facts: async () => this.#facts(self),
        timing,
        onOdd: (why) => this.events.push(`${self} is odd: ${why.slice(0, 18)}`),
      });
    };
    this.monitors = { a: monitor('a'), b: monitor('b'), c: monitor('c') };
    for (const id of ids) this.monitors[id].start();
  }

  #facts(id: Id): ServerFacts {
    const state = this.leader === id ? 'in-control' : 'standby';
    return { ...usualFacts(state), lastApplied: this.appliedIndex, stateHash: this.hashes[id] };
  }

  halted(): string {
    return ids.filter((id) => this.monitors[id].isHalted).join('');
  }

  run(forMs: number): Promise<unknown> {
    return this.world.run({ forMs });
  }
}

describe('states', () => {
  it('are compared every ten seconds if changed, and immediately after many entries', async () => {
    const trio = new Trio();
    await trio.run(1_000);
    expect(trio.comparisons).toBe(1);
    await trio.run(30_000);
    expect(trio.comparisons).toBe(1);
    trio.appliedIndex++;
    await trio.run(1_000);
    expect(trio.comparisons).toBe(2);
    trio.appliedIndex++;
    await trio.run(9_000);
    expect(trio.comparisons).toBe(2);
    await trio.run(1_000);
    expect(trio.comparisons).toBe(3);
    trio.appliedIndex += 1_024;
    await trio.run(500);
    expect(trio.comparisons).toBe(4);
  });

  it('that match cause no action', async () => {
    const trio = new Trio();
    await trio.run(1_000);
    expect([trio.events, trio.halted()]).toEqual([[], '']);
  });

  it('if a standby differs, it is notified, confirms and reports it; the others continue', async () => {
    const trio = new Trio();
    trio.hashes.c = 'z';
    await trio.run(1_000);
    expect(trio.events).toEqual(['c is odd: STATE HASH DIFFERS']);
    expect(trio.halted()).toBe('c');
    expect(trio.loggers.a.lines).toContainEqual(
      expect.objectContaining({ level: 'error', fields: expect.objectContaining({ servers: ['server-c'] }) }),
    );
    expect(trio.loggers.c.lines.some(({ level }) => level === 'error')).toBe(true);
  });

  it('if the leader differs, it hands over first', async () => {
    const trio = new Trio();
    trio.hashes.a = 'z';
    await trio.run(1_000);
    expect(trio.events).toEqual(['a hands over', 'a is odd: STATE HASH DIFFERS']);
  });

  it('if two servers differ, both stop until a third shows which is right', { tags: 'slow' }, async () => {
    const trio = new Trio();
    trio.away.add('c');
    trio.hashes.b = 'z';
    await trio.run(1_000);
    expect(trio.halted()).toBe('ab');
    expect(trio.monitors.a.notices().map(noticeLine)).toEqual([expect.stringContaining('STATE_DIFFERS')]);
    expect(trio.events).toEqual([]);
    await trio.run(60_000);
    expect(trio.halted()).toBe('ab');
    trio.away.delete('c');
    await trio.run(1_000);
    expect(trio.events).toEqual(['b is odd: STATE HASH DIFFERS']);
    expect(trio.halted()).toBe('b');
    expect(trio.monitors.a.notices()).toEqual([]);
  });

  it('if two servers with a shared log differ, both rebuild from the log', async () => {
    const trio = new Trio(true);
    trio.away.add('c');
    trio.hashes.b = 'z';
    await trio.run(1_000);
    expect(trio.events).toEqual(['b is odd: STATE HASH DIFFERS', 'a hands over', 'a is odd: STATE HASH DIFFERS']);
  });

  it('that differ only for a moment are ignored', async () => {
    const trio = new Trio();
    trio.hashes.c = 'z';
    trio.world.schedule(150, () => {
      trio.hashes.c = 'x';
    });
    await trio.run(5_000);
    expect([trio.events, trio.halted()]).toEqual([[], '']);
  });
});
