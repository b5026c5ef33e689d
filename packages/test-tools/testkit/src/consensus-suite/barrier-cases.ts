import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { closedGate, command } from './recording-machine.ts';
import { begin, numbered, outcomeOf } from './triad.ts';

/** Cases for read barriers, which make reads linearizable. */
export function barrierCases({ cases: { describe, it }, capabilities, inTriad }: CaseContext): void {
  describe('a read barrier', () => {
    it(
      'resolves once everything that was committed before the call is applied',
      'the machine has applied all that was committed then',
      inTriad(async (triad, inControl) => {
        const gate = closedGate();
        inControl.machine.gate = gate;
        const texts = numbered('command', 5);
        const answers = begin(inControl, texts);
        // The others have applied them, so they are committed.
        await triad.world.until(() =>
          triad.without(inControl).every(({ machine }) => machine.texts.length === texts.length),
        );
        const read = inControl.consensus.readBarrier().then(() => inControl.machine.texts);
        await triad.world.pass(2 * triad.world.timing.roundMs);
        gate.open();
        expect(await triad.world.run(read)).toEqual(texts);
        await triad.world.run(answers);
      }),
    );

    if (capabilities.canPause)
      it(
        'is not confirmed by responses to messages that were sent before the call',
        'a peer round that *began after* this call',
        inTriad(async (triad, old) => {
          // The responses to these are in flight when the process is paused, and arrive first when it resumes.
          void outcomeOf(old.consensus.readBarrier());
          void outcomeOf(old.consensus.propose(command('under way')));
          await triad.world.pass(0);
          old.server.pause();
          const next = await triad.decided(triad.without(old));
          await triad.propose(next, 'news');
          old.server.resume();
          const read = old.consensus.readBarrier().then(
            () => old.machine.texts.includes('news'),
            () => 'refused',
          );
          expect([true, 'refused'].includes(await triad.world.run(read))).toBe(true);
        }),
      );
  });
}
