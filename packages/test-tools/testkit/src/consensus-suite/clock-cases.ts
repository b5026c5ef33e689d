import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { idleChanges } from './recovery.ts';
import { type Life, Triad } from './triad.ts';

const clockPromise =
  "The servers' wall clocks may differ and jump, which neither deposes a leader nor delays a failover.";

/** Longer than any world waits, so the cases need no limit of their own for a failover. */
const dayMs = 24 * 3_600_000;

/** Cases for wall clocks that are wrong. An engine must measure time with the monotonic clock, or leave it to its store. */
export function clockCases({ cases: { describe }, capabilities, inTriad, inWorld, itWith }: CaseContext): void {
  describe('a wall clock', () => {
    itWith('canStepWall')(
      'that jumps forward or back deposes no leader',
      clockPromise,
      inTriad(async (triad, leader) => {
        for (const byMs of [-dayMs, 2 * dayMs]) {
          const jump = (): void => {
            leader.server.stepWall(byMs);
            for (const { server } of triad.without(leader)) server.stepWall(-byMs);
          };
          expect(await idleChanges(triad, 3, jump)).toEqual([]);
        }
        await triad.propose(leader, 'after the jumps');
        expect(await triad.agreed()).toEqual(['after the jumps']);
      }),
    );

    itWith('canStepWall')(
      'that is ahead at the leader delays no failover',
      clockPromise,
      inWorld(async (world) => {
        const ahead = world.servers[0]!;
        ahead.stepWall(dayMs);
        const triad = new Triad(world);
        const first = await triad.bootAll();
        await world.run(first.consensus.transferControl(ahead.id));
        const old = await triad.confirmed();
        await triad.propose(old, 'of the old');
        // The peers notice a killed process without any timeout.
        if (capabilities.canCutOff) old.server.cutOff('everything');
        else await triad.kill(old);
        await expectFailover(triad, old, "the failed leader's wall clock was a day ahead");
      }),
    );

    itWith('canStepWall', 'canCutOff')(
      'that jumps back while the leader is cut off delays no failover',
      clockPromise,
      inTriad(async (triad, old) => {
        const { world } = triad;
        await triad.propose(old, 'of the old');
        old.server.cutOff('everything');
        // The followers first see the leader's last sign of life.
        await world.pass(2 * world.timing.roundMs);
        for (const server of world.servers) server.stepWall(-dayMs);
        await expectFailover(triad, old, 'the wall clocks jumped back by a day');
        expect(['NO_QUORUM', 'NOT_IN_CONTROL'].includes(await triad.outcome(old.consensus.readBarrier()))).toBe(true);
        await world.until(() => old.consensus.status().state === 'isolated');
      }),
    );
  });
}

async function expectFailover(triad: Triad, old: Life, situation: string): Promise<void> {
  const next = await triad.decided(triad.without(old)).catch((cause: unknown) => {
    throw new Error(`no other server became leader after ${situation}`, { cause });
  });
  await triad.propose(next, 'of the new');
  expect(next.machine.texts).toEqual(['of the old', 'of the new']);
}
