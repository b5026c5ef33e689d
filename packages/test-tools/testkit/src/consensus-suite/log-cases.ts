import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { closedGate } from './recording-machine.ts';
import { begin, numbered } from './triad.ts';

/** Cases for replication: every server applies each command once, in order. */
export function logCases({ cases: { describe, it }, capabilities, inTriad }: CaseContext): void {
  describe('the log', () => {
    it(
      'is applied in the order of the proposals, with the same hash on every server',
      'Replicates a command and applies it: on every server, in the same order, once.',
      inTriad(async (triad, inControl) => {
        const texts = numbered('command', 50);
        await triad.proposeAll(inControl, texts);
        await triad.agreed();
        for (const { machine } of triad.up) {
          expect(machine.texts).toEqual(texts);
          expect(machine.hash()).toBe(inControl.machine.hash());
        }
      }),
    );

    it(
      "answers a proposal with its own command's index and result",
      'The result of Consensus.propose: the command is committed and applied here.',
      inTriad(async (triad, inControl) => {
        const texts = numbered('command', 20);
        const answers = await triad.proposeAll(inControl, texts);
        expect(answers.map(({ result }) => result)).toEqual(texts.map((text, at) => `${at + 1}: ${text}`));
        expect(answers.map(({ index }) => index)).toEqual(inControl.machine.applied.map(({ index }) => index));
      }),
    );

    it(
      'is applied in rising order, each command after its preparation',
      'Called and awaited in log order, before `apply` of the same command.',
      inTriad(async (triad, inControl) => {
        const gate = closedGate();
        for (const { machine } of triad.up) machine.gate = gate;
        const answers = begin(inControl, numbered('command', 20));
        await triad.world.pass(triad.world.timing.roundMs);
        gate.open();
        await triad.world.run(answers);
        await triad.agreed();
        for (const { machine } of triad.up) expect(machine.faults).toEqual([]);
      }),
    );

    it(
      'is reported entry by entry: onApplied, on every server',
      'After each applied command, on every server, in log order.',
      inTriad(async (triad, inControl) => {
        // Few enough that no server catches up by a snapshot.
        await triad.proposeAll(inControl, numbered('command', 5));
        await triad.agreed();
        for (const { events, machine } of triad.up)
          expect(events.filter((event) => event.startsWith('applied'))).toEqual(
            machine.applied.map(({ index }) => `applied ${index}`),
          );
      }),
    );

    if (capabilities.canCutOff)
      it(
        'has a command once, even if the leader missed the acknowledgement',
        'Replicates a command and applies it: on every server, in the same order, once.',
        inTriad(async (triad, inControl) => {
          const { timing } = triad.world;
          for (let turn = 1; turn <= 3; turn++) {
            inControl.server.cutOff('answers');
            const answers = begin(inControl, numbered(`turn ${turn}, command`, 5));
            // Long enough for the leader to resend, too short for it to lose leadership.
            await triad.world.pass(timing.electionTimeoutMinMs * 0.8);
            inControl.server.heal();
            await triad.world.run(answers);
          }
          const texts = [1, 2, 3].flatMap((turn) => numbered(`turn ${turn}, command`, 5));
          expect(await triad.agreed()).toEqual(texts);
        }),
      );
  });
}
