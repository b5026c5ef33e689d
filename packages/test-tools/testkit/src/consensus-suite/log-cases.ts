import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { History } from './history.ts';
import { closedGate, command, everyByte, textOf } from './recording-machine.ts';
import { begin, deposedCodes, numbered } from './triad.ts';

/** Cases for replication: every server applies each command once, in order. */
export function logCases({ cases: { describe, it }, inTriad, itWith }: CaseContext): void {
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

    it(
      'keeps every byte of a command, also for a server that restarts',
      'Commands and snapshots are arbitrary bytes, and come back unchanged.',
      inTriad(async (triad, inControl) => {
        const commands = [
          everyByte.slice(),
          // A view of a larger buffer.
          everyByte.slice().subarray(120, 140),
          Uint8Array.of(0, 0xff, 0),
          // Valid text that decoding, normalizing, trimming or unescaping would change.
          command('\ufeff e\u0301 \u{1f511} \'"\\\r\n '),
          command('\\x41'),
          Uint8Array.from({ length: 70_001 }, (_, at) => at % 251),
        ];
        const texts = commands.map(textOf);
        await triad.world.run(Promise.all(commands.map((bytes) => inControl.consensus.propose(bytes))));
        await triad.restart(triad.without(inControl)[0]!);
        await triad.world.until(() => triad.up.every(({ machine }) => machine.applied.length >= texts.length));
        for (const { machine } of triad.up) expect(machine.texts).toEqual(texts);
      }),
    );

    itWith('canCutOff')(
      'has a command once, even if the leader missed the acknowledgement',
      'Replicates a command and applies it: on every server, in the same order, once.',
      inTriad(async (triad) => {
        const history = new History(triad);
        for (let turn = 1; turn <= 3; turn++) {
          const inControl = await triad.confirmed();
          inControl.server.cutOff('answers');
          const outcomes = numbered(`turn ${turn}, command`, 5).map((text) =>
            history.propose(inControl, command(text)),
          );
          // Long enough for the leader to resend. It may also give up.
          await triad.world.pass(triad.world.timing.electionTimeoutMinMs * 0.8);
          inControl.server.heal();
          const codes = await triad.world.run(Promise.all(outcomes));
          expect(codes.filter((code) => code !== 'done' && !deposedCodes.includes(code))).toEqual([]);
        }
        await history.verify();
      }),
    );
  });
}
