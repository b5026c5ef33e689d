import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import type { CapableWorld, ConsensusCapabilities } from './consensus-world.ts';
import { History } from './history.ts';
import { command } from './recording-machine.ts';
import { type Life, membersOf, outcomeOf, withLearner } from './triad.ts';

/** A way to stop a leader in the middle of a write. */
interface Stall {
  readonly name: string;
  readonly needs: readonly (keyof ConsensusCapabilities)[];
  /** Calls `write`, and stalls the server. Returns the function that ends the stall. */
  begin(world: CapableWorld, server: Life['server'], write: () => void): Promise<() => void>;
}

function pausedAfter(ms: number): Stall {
  return {
    name: `paused after ${ms} ms`,
    needs: ['canPause'],
    async begin(world, server, write) {
      write();
      await world.pass(ms);
      server.pause();
      return () => server.resume();
    },
  };
}

/** Where a cut buffers messages, as TCP does, the pause falls between a request and its answer at any latency. */
const pausedBeforeAnswer: Stall = {
  name: 'paused before an answer',
  needs: ['canPause', 'canCutOff'],
  async begin(world, server, write) {
    server.cutOff('answers');
    write();
    await world.pass(world.timing.roundMs);
    server.pause();
    return () => {
      server.heal();
      server.resume();
    };
  },
};

function delayedAt(request: number): Stall {
  return {
    name: `delayed at request ${request}`,
    needs: ['canDelay'],
    async begin(world, server, write) {
      server.holdRequests();
      write();
      for (let passed = 1; passed < request; passed++) {
        await world.pass(world.timing.roundMs);
        server.releaseRequests();
        server.holdRequests();
      }
      return () => server.releaseRequests();
    },
  };
}

const promise = 'The term is compared in the same atomic step as the write that it permits, not before it.';

/**
 * Cases for a leader that is deposed between two steps of a write. The suite can't see an engine's steps, so it stalls
 * the leader at several moments.
 */
export function fencingCases({ cases: { describe }, capabilities, inTriad, itWith }: CaseContext): void {
  const commandCase = (stall: Stall, log: 'short' | 'compacted'): void =>
    itWith(...stall.needs)(
      `adds no command to a ${log} log if it was ${stall.name}`,
      promise,
      inTriad(async (triad, old) => {
        const { world } = triad;
        const history = new History(triad);
        const others = triad.without(old);
        await world.pass(world.timing.roundMs / 2);
        const endStall = await stall.begin(world, old.server, () => {
          void history.read(old);
          void history.write(old, 3);
        });
        await triad.decided(others);
        if (log === 'compacted') await history.compact(others);
        const next = await triad.confirmed(others);
        await world.run(history.propose(next, command('of the new')));
        const { texts } = (await triad.confirmed(others)).machine;
        endStall();
        await world.run(history.read(old));
        await world.pass(2 * world.timing.roundMs);
        expect(await history.verify()).toEqual(texts);
        // A late write may have damaged what only the next write, or a server that starts, comes across.
        await world.run(history.propose(await triad.confirmed()));
        await triad.restart(old);
        await history.verify();
      }),
    );

  const membersCase = (stall: Stall): void =>
    itWith(...stall.needs)(
      `changes no members if it was ${stall.name}`,
      promise,
      inTriad(async (triad, old) => {
        const { world } = triad;
        const others = triad.without(old);
        const reduced = withLearner(membersOf(old), others.at(-1)!);
        await world.pass(world.timing.roundMs / 2);
        const endStall = await stall.begin(
          world,
          old.server,
          () => void outcomeOf(old.consensus.changeMembers(reduced)),
        );
        const members = membersOf(await triad.confirmed(others));
        endStall();
        await world.pass(2 * world.timing.roundMs);
        await triad.propose(await triad.confirmed(), 'goes on');
        await triad.agreed();
        for (const life of triad.up) expect(membersOf(life)).toEqual(members);
      }),
    );

  describe('a leader that is deposed during a write', () => {
    for (const stall of [pausedAfter(0), pausedAfter(3), pausedBeforeAnswer, ...[1, 2, 3].map(delayedAt)])
      commandCase(stall, 'short');
    // A unique index refuses a late entry only until the entry in its place is compacted.
    for (const stall of [pausedAfter(1), delayedAt(2)]) commandCase(stall, 'compacted');
    // With their own disks, the two remaining voters could elect nobody without the stalled one.
    if (capabilities.isShared) for (const stall of [pausedAfter(0), delayedAt(2)]) membersCase(stall);
  });
}
