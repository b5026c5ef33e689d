import type { ConfiguredMember } from '@lic/interfaces';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { type TestServer, TestTriad } from '../testing/test-triad.ts';

const seeds = Number(process.env.RAFT_RUNS ?? 12);
const first = Number(process.env.RAFT_RUN ?? 1);
const options = { snapshotEntries: 30, keepEntries: 8 };

/** One run: faults of all kinds between proposals, at most one server down at a time, then no more faults. */
class Run {
  readonly #random;
  readonly #triad: TestTriad;
  readonly #acknowledged: string[] = [];
  readonly #endStall = new Map<TestServer, () => void>();
  #proposals = 0;
  #heal: (() => Promise<void> | void)[] = [];

  constructor(triad: TestTriad, seed: number) {
    this.#triad = triad;
    this.#random = seededRandom(`run/${seed}`);
  }

  async go(steps = 80): Promise<void> {
    for (let step = 0; step < steps; step += 1) {
      this.#propose();
      this.#keepMembers();
      if (this.#random.chance(0.4)) await this.#fault();
      if (this.#random.chance(0.3)) await this.#heal.splice(this.#random.between(0, this.#heal.length), 1)[0]?.();
      await this.#triad.run(this.#random.between(1, 400));
      this.#check();
    }
    for (const heal of this.#heal.splice(0)) await heal();
    await this.#triad.run(15_000);
    await this.#triad.decided(10_000);
    for (let next = this.#nextMembers(); next !== null; next = this.#nextMembers()) {
      await this.#triad.changeMembers(next, 30_000);
    }
    const leader = await this.#triad.decided(10_000);
    expect(leader.consensus.status().members.length).toBe(3);
    await this.#triad.propose(leader, 'last');
    await this.#triad.until(() => this.#triad.servers.every(({ machine }) => machine.list.at(-1) === 'last'));
    this.#check();
    const list = new Set(leader.machine.list);
    expect(list.size).toBe(leader.machine.list.length);
    for (const command of this.#acknowledged) expect(list).toContain(command);
  }

  get #up(): TestServer[] {
    return this.#triad.servers.filter((server) => server.isUp);
  }

  /** The next change towards all servers being voters with their current incarnations. Null if none is needed. */
  #nextMembers(): readonly ConfiguredMember[] | null {
    const { members, isChangingMembers } = this.#triad.leader!.consensus.status();
    for (const { id, member } of this.#triad.servers) {
      const known = members.find((each) => each.id === id);
      if (known === undefined) return [...members, { ...member, voter: false }];
      if (known.voter && known.incarnation === member.incarnation) continue;
      return members.map((each) => (each.id === id ? { ...member, voter: true } : each));
    }
    return isChangingMembers ? members : null;
  }

  #keepMembers(): void {
    const { leader } = this.#triad;
    const next = leader === undefined ? null : this.#nextMembers();
    if (next !== null) leader!.consensus.changeMembers(next).catch(() => {});
  }

  #propose(): void {
    const server = this.#triad.leader ?? this.#random.pick(this.#up);
    for (let each = this.#random.between(1, 12); each > 0; each -= 1) {
      this.#proposals += 1;
      const command = `${this.#random.chance(0.1) ? 'slow:' : ''}${this.#proposals}`;
      server.consensus.propose(Buffer.from(command)).then(
        () => this.#acknowledged.push(command),
        () => {},
      );
    }
  }

  async #fault(): Promise<void> {
    const { hub, servers } = this.#triad;
    const server = this.#random.pick(this.#up);
    const other = this.#random.pick(servers.filter((each) => each !== server));
    switch (this.#random.between(0, 10)) {
      case 0: {
        if (this.#up.length < servers.length) return;
        this.#triad.kill(server);
        this.#heal.push(() => {
          // No process opens its store on a disk that hangs.
          this.#endStall.get(server)?.();
          return this.#triad.boot(server);
        });
        return;
      }
      case 1: {
        hub.close(server.id, other.id);
        this.#heal.push(() => hub.open(server.id, other.id));
        return;
      }
      case 2: {
        hub.silence(server.id, other.id);
        this.#heal.push(() => hub.unsilence(server.id, other.id));
        return;
      }
      case 3: {
        const endStall = server.disk.stall();
        this.#endStall.set(server, endStall);
        this.#heal.push(endStall);
        return;
      }
      case 4: {
        server.disk.isFull = true;
        this.#heal.push(() => {
          server.disk.isFull = false;
        });
        return;
      }
      case 5: {
        server.runtime.pause();
        this.#heal.push(() => server.runtime.resume());
        return;
      }
      case 7: {
        server.consensus.suspend('told to');
        this.#heal.push(() => server.consensus.suspend(null));
        return;
      }
      case 8: {
        // A disk may be lost only after the last lost one has been resynced.
        const { leader } = this.#triad;
        if (this.#up.length < servers.length || leader === undefined || this.#nextMembers() !== null) return;
        const { term } = leader.consensus.status();
        if (servers.some((each) => each.consensus.status().term > term)) return;
        this.#triad.kill(server);
        this.#triad.empty(server);
        await this.#triad.boot(server);
        return;
      }
      case 9: {
        const { leader } = this.#triad;
        if (leader === undefined || leader === server || this.#nextMembers() !== null) return;
        const rest = leader.consensus.status().members.filter(({ id }) => id !== server.id);
        leader.consensus.changeMembers(rest).catch(() => {});
        return;
      }
      case 6: {
        // Replacing a link loses its messages in flight.
        hub.open(server.id, other.id);
        return;
      }
      default: {
        this.#triad.leader?.consensus.transferControl(other.id).catch(() => {});
      }
    }
  }

  /** All state machines have applied the same commands in the same order, as far as they have come. */
  #check(): void {
    const lists = this.#triad.servers.map(({ machine }) => machine.list).sort((a, b) => b.length - a.length);
    for (const list of lists) expect(list).toEqual(lists[0]!.slice(0, list.length));
  }
}

describe('servers under random faults', () => {
  it(
    `never disagree, lose nothing that was acknowledged, apply nothing twice, and recover (${seeds} runs)`,
    async () => {
      for (let seed = first; seed < first + seeds; seed += 1) {
        const triad = await TestTriad.start(`run ${seed}`, options);
        try {
          await new Run(triad, seed).go();
        } catch (error) {
          throw new Error(`run ${seed} failed; repeat it with RAFT_RUN=${seed} RAFT_RUNS=1`, { cause: error });
        }
      }
    },
    60_000 + 10_000 * seeds,
  );

  it('have the same events and commands again with the same seed', async () => {
    const play = async (seed: number) => {
      const triad = await TestTriad.start(`run ${seed}`, options);
      await new Run(triad, seed).go(20);
      const { world, servers } = triad;
      return [world.nowMs, world.events, ...servers.map(({ events, machine }) => [events, machine.list])];
    };
    const outcome = await play(1);
    expect(await play(1)).toEqual(outcome);
    expect(await play(2)).not.toEqual(outcome);
  });
});
