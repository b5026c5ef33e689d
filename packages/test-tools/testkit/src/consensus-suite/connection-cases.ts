import type { CaseContext } from './case-context.ts';
import type { CapableWorld } from './consensus-world.ts';
import { History } from './history.ts';
import { command } from './recording-machine.ts';
import { joinAs } from './shared-cases.ts';
import { outcomeOf, Triad } from './triad.ts';

const closedPromise = 'No connection that the engine has opened stays open.';

/** How many election timeouts the other end may take to notice that a connection is closed. */
const closeTimeoutsMax = 3;

/** Cases for leaked connections, which keep a process from exiting and use up the store's limit. */
export function connectionCases({ cases: { describe }, capabilities, inWorld, itWith }: CaseContext): void {
  describe('no connection stays open', () => {
    itWith('canCountConnections')(
      'after the stop of a leader or a follower',
      closedPromise,
      inWorld(async (world) => {
        if (capabilities.isShared) await world.run(Promise.all(world.servers.map((server) => joinAs(server))));
        const triad = new Triad(world);
        const history = new History(triad);
        const first = await triad.bootAll();
        if (capabilities.canBreak) {
          const broken = first.server.breakConnection('afterCall');
          await world.run(Promise.all([broken, history.propose(first)]));
        }
        await history.compact();
        void history.propose(await triad.confirmed());
        await world.run(Promise.all(triad.up.map(({ consensus }) => consensus.stop())));
        await expectClosed(world);
      }),
    );

    itWith('canCountConnections')(
      'after a stop before or right after the start',
      closedPromise,
      inWorld(async (world) => {
        const triad = new Triad(world);
        const unstarted = await triad.prepare(world.servers[0]!);
        await world.run(unstarted.consensus.stop());
        const { consensus, machine } = await triad.prepare(world.servers[1]!);
        await world.run(consensus.start(machine).then(() => consensus.stop()));
        await expectClosed(world);
      }),
    );

    if (!capabilities.isShared) return;
    itWith('canCountConnections', 'canCutOff')(
      'after an aborted join',
      "If it aborts, the promise rejects with its reason, and the call's connections are closed.",
      inWorld(async (world) => {
        const server = world.servers[0]!;
        server.cutOff('everything');
        const caller = new AbortController();
        const joined = outcomeOf(server.join({ proposal: command('x'), signal: caller.signal, onWaiting() {} }));
        await world.pass(2 * world.timing.roundMs);
        caller.abort();
        await world.run(joined);
        server.heal();
        await expectClosed(world);
      }),
    );
  });
}

async function expectClosed(world: CapableWorld): Promise<void> {
  const { roundMs, electionTimeoutMaxMs } = world.timing;
  // A connection that was being opened, or that a forgotten timer opens, needs a moment to appear.
  await world.pass(4 * roundMs);
  for (const server of world.servers) {
    for (let waitedMs = 0; ; waitedMs += roundMs) {
      const count = await world.run(Promise.resolve(server.countConnections()));
      if (count === 0) break;
      if (waitedMs >= closeTimeoutsMax * electionTimeoutMaxMs)
        throw new Error(`connections of ${server.id} that are still open after ${waitedMs} ms: ${count}`);
      await world.pass(roundMs);
    }
  }
}
