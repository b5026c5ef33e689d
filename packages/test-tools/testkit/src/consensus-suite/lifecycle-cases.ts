import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { command } from './recording-machine.ts';
import { outcomeOf, Triad } from './triad.ts';

/** Cases for starting and stopping an engine. */
export function lifecycleCases({ cases: { describe, it }, capabilities, inTriad, inWorld }: CaseContext): void {
  describe('an engine', () => {
    it(
      'starts while no other server runs',
      'even if neither another server nor a shared service can be reached',
      inWorld(async (world) => {
        const triad = new Triad(world);
        const [alone] = world.servers;
        if (capabilities.canCutOff) alone!.cutOff('everything');
        const { consensus } = await triad.boot(alone!);
        await world.until(() => capabilities.canCutOff === false || consensus.status().state === 'isolated');
        expect(triad.gains).toEqual([]);
      }),
    );

    it(
      'can be stopped repeatedly, fails pending proposals as unknown, and accepts no more',
      'Pending calls fail with `UNKNOWN` or `REJECTED`, later ones with `REJECTED`.',
      inTriad(async (triad, inControl) => {
        const { consensus, events } = inControl;
        const [term] = triad.gains.map((gain) => gain.term);
        const waiting = [consensus.propose(command('x')), consensus.readBarrier()].map(outcomeOf);
        await triad.world.run(Promise.all([consensus.stop(), consensus.stop()]));
        await triad.world.run(consensus.stop());
        for (const code of await triad.world.run(Promise.all(waiting)))
          expect(['UNKNOWN', 'REJECTED'].includes(code)).toBe(true);
        expect(events.filter((event) => event === `lost ${term}`).length).toBe(1);
        expect(await triad.outcome(consensus.propose(command('y')))).toBe('REJECTED');
        expect(await triad.outcome(consensus.readBarrier())).toBe('REJECTED');
        await triad.kill(inControl);
        await triad.propose(await triad.decided(), 'goes on');
        expect(events.at(-1)).toBe(`lost ${term}`);
      }),
    );

    it(
      'can be stopped without a start',
      'Stops taking part and closes the store. Idempotent.',
      inWorld(async (world) => {
        const { consensus } = await new Triad(world).prepare(world.servers[0]!);
        expect(await world.run(outcomeOf(consensus.stop()))).toBe('done');
      }),
    );
  });
}
