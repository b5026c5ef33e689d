import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { idleChanges } from './recovery.ts';
import { type Life, Triad } from './triad.ts';

const clockPromise =
  "The servers' wall clocks may differ and jump, which neither deposes a leader nor delays a failover.";

/** Longer than any world waits, so the cases need no limit of their own for a failover. */
const dayMs = 24 * 3_600_000;

/** On a busy machine, a sound engine may lose its leadership after a jump, but not after each one. */
const deposingJumpsMax = 3;

/** Cases for wall clocks that are wrong. An engine must measure time with the monotonic clock, or leave it to its store. */
export function clockCases({ cases: { describe }, capabilities, inTriad, inWorld, itWith }: CaseContext): void {
  describe('a wall clock', () => {
    itWith('canStepWall')(
      'that jumps forward or back deposes no leader',
      clockPromise,
      inTriad(async (triad) => {
        for (const byMs of [-dayMs, dayMs]) {
          for (let jump = 1; ; jump++) {
            const changes = await changesAfterJump(triad, byMs);
            if (changes.length === 0) break;
            if (jump === deposingJumpsMax)
              throw new Error(`${jump} jumps in a row deposed the leader: ${changes.join(', ')}`);
          }
        }
        await triad.propose(await triad.confirmed(), 'after the jumps');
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

/** Moves the leader's clock by `byMs` and the others' the opposite way, for a while. Returns the changes of leadership. */
async function changesAfterJump(triad: Triad, byMs: number): Promise<readonly string[]> {
  const leader = await triad.confirmed();
  const step = (ms: number): void => {
    for (const life of triad.up) life.server.stepWall(life === leader ? ms : -ms);
  };
  const changes = await idleChanges(triad, 3, () => step(byMs));
  step(-byMs);
  return changes;
}

async function expectFailover(triad: Triad, old: Life, situation: string): Promise<void> {
  const next = await triad.decided(triad.without(old)).catch((cause: unknown) => {
    throw new Error(`no other server became leader after ${situation}`, { cause });
  });
  await triad.propose(next, 'of the new');
  expect(next.machine.texts).toEqual(['of the old', 'of the new']);
}
