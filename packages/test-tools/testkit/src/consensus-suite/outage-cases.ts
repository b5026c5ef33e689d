import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { History } from './history.ts';
import { expectReconnected, expectRecovered, expectStable, recoveryPromise } from './recovery.ts';
import { joinAs } from './shared-cases.ts';
import { longOutageMsOf, whileDown } from './store-faults.ts';
import { membersOf, withLearner } from './triad.ts';

/** Cases for a shared service that is down. */
export function outageCases({ cases: { describe }, inTriad, inWorld, itWith }: CaseContext): void {
  describe('a store that is down', () => {
    itWith('canRestart')(
      'for longer than any lease isolates all servers, which continue when it is back',
      'No outage is too long for that: terms, members and entries never expire.',
      inTriad(async (triad, leader) => {
        const { world } = triad;
        const history = new History(triad);
        // A term that begins again at 1 shows only after a second election.
        await world.run(leader.consensus.transferControl(triad.without(leader)[0]!.server.id));
        await history.compact();
        await history.verify();
        const old = await triad.confirmed();
        let record = Promise.resolve('not called');
        await whileDown(world, 'stopStore', async () => {
          record = joinAs(old.server);
          const calls = [history.propose(old), history.call(old, 'a read barrier', old.consensus.readBarrier())];
          await world.pass(longOutageMsOf(world));
          await history.answered();
          expect((await Promise.all(calls)).includes('done')).toBe(false);
          for (const { consensus } of triad.up) expect(consensus.status().state).toBe('isolated');
          expect(await world.run(history.propose(old))).toBe('NO_QUORUM');
        });
        await expectReconnected(triad);
        expect(await world.run(record)).toBe(old.server.id);
        await expectRecovered(triad, history);
        await expectStable(triad);
        await triad.restart(triad.without(await triad.confirmed())[0]!);
        await history.verify();
      }),
    );

    itWith('canRestart')(
      'does not keep servers from stopping and starting',
      recoveryPromise,
      inTriad(async (triad, leader) => {
        const { world } = triad;
        const history = new History(triad);
        await world.run(history.write(leader, 2));
        await whileDown(world, 'stopStore', async () => {
          void history.propose(leader);
          expect(await triad.outcome(leader.consensus.stop())).toBe('done');
          await history.answered();
          await triad.restart(leader, triad.without(leader)[0]!);
          await world.pass(3 * world.timing.roundMs);
        });
        await expectRecovered(triad, history);
      }),
    );

    itWith('canRestart')(
      'makes a server that joins wait, and say why',
      "Waits while the service can't be reached, and reports that.",
      inWorld(async (world) => {
        const server = world.servers[0]!;
        let isWaiting = false;
        let outcome: string | undefined;
        await whileDown(world, 'stopStore', async () => {
          void joinAs(server, () => (isWaiting = true)).then((text) => (outcome = text));
          await world.until(() => isWaiting || outcome !== undefined);
          expect(outcome).toBe(undefined);
        });
        await world.until(() => outcome !== undefined);
        expect(outcome).toBe(server.id);
      }),
    );

    itWith('canCrash')(
      'after a crash together with all servers still has the log, the members and the term',
      'An answered command is never lost, even if all servers lose power at once.',
      inTriad(async (triad, first) => {
        const { world } = triad;
        const history = new History(triad);
        const members = withLearner(membersOf(first), triad.without(first).at(-1)!);
        await world.run(first.consensus.changeMembers(members));
        await history.compact();
        // The crash follows the last answer immediately, before a store that saves periodically has done so.
        await world.run(history.write(await triad.confirmed(), 2));
        await whileDown(world, 'crashStore', () => triad.kill(...triad.up));
        for (const server of world.servers) await triad.boot(server);
        await expectRecovered(triad, history);
        for (const life of triad.up) expect(membersOf(life)).toEqual(members);
      }),
    );
  });
}
