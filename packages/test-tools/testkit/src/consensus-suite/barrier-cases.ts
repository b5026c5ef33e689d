import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { closedGate, command } from './recording-machine.ts';
import { begin, type Life, numbered, outcomeOf, type Triad } from './triad.ts';

const roundKinds = ['write', 'read', 'idle'] as const;

/** Cases for read barriers, which make reads linearizable. */
export function barrierCases({ cases: { describe, it }, inTriad, itWith }: CaseContext): void {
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

    itWith('canPause')(
      'is not confirmed by responses to messages that were sent before the call',
      'a peer round that *began after* this call',
      inTriad(async (triad, old) => {
        // The responses to these are in flight when the process is paused, and arrive first when it resumes.
        void outcomeOf(old.consensus.readBarrier());
        void outcomeOf(old.consensus.propose(command('in flight')));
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

    itWith('canCutOff')(
      'is not confirmed by an earlier round that has ended',
      'a peer round that *began after* this call',
      inTriad(async (triad) => {
        const { world } = triad;
        const idle = await triad.confirmed();
        idle.server.cutOff('everything');
        await expectUnconfirmed(triad, idle, () => idle.server.heal());
        // Now the earlier calls have had their round, but still wait for the machine.
        const busy = await triad.confirmed();
        const gate = closedGate();
        busy.machine.gate = gate;
        beginRound(busy, 'write');
        await world.pass(2 * world.timing.roundMs);
        busy.server.cutOff('everything');
        gate.open();
        await expectUnconfirmed(triad, busy, () => busy.server.heal());
      }),
    );

    // The pause is too short to end a lease, so an engine's check of its clock can't hide the fault.
    itWith('canPause', 'canCutOff')(
      'is not confirmed by an earlier round that is answered during a short pause',
      'a peer round that *began after* this call',
      inTriad(async (triad) => {
        const { world } = triad;
        const { roundMs } = world.timing;
        // An engine begins its round at once, or one interval after the start or the end of the last one.
        const nextRound = [roundMs - 1, roundMs + 1];
        const moments = { write: [0, 1, 3], read: [0, ...nextRound], idle: nextRound };
        for (const kind of roundKinds)
          for (const afterMs of moments[kind]) {
            const leader = await triad.confirmed();
            beginRound(leader, kind);
            await world.pass(afterMs);
            leader.server.pause();
            await world.pass(roundMs / 2);
            leader.server.resume();
            leader.server.cutOff('everything');
            await expectUnconfirmed(triad, leader, () => leader.server.heal());
          }
      }),
    );

    itWith('canDelay')(
      'is not confirmed by an earlier round that was delayed',
      'a peer round that *began after* this call',
      inTriad(async (triad) => {
        for (const kind of roundKinds)
          for (const requests of [1, 2]) {
            const leader = await triad.confirmed();
            leader.server.holdRequests();
            beginRound(leader, kind);
            for (let passed = 0; passed < requests; passed++) {
              await triad.world.pass(1.2 * triad.world.timing.roundMs);
              leader.server.releaseRequests();
              leader.server.holdRequests();
            }
            await expectUnconfirmed(triad, leader, () => leader.server.releaseRequests());
          }
      }),
    );

    itWith('canDelay')(
      'does not take the place of a read that has left the round in flight',
      'a peer round that *began after* this call',
      inTriad(async (triad, leader) => {
        const { world } = triad;
        const gate = closedGate();
        leader.machine.gate = gate;
        beginRound(leader, 'write');
        await world.pass(2 * world.timing.roundMs);
        // The first read is confirmed, and still waits for the machine when the next round begins.
        leader.server.holdRequests();
        await world.pass(1.2 * world.timing.roundMs);
        gate.open();
        await world.pass(0);
        leader.server.releaseRequests();
        leader.server.holdRequests();
        await expectUnconfirmed(triad, leader, () => leader.server.releaseRequests());
      }),
    );
  });
}

/** Gives a leader's next round its work: a write and a read, a read, or nothing. */
function beginRound({ consensus }: Life, kind: (typeof roundKinds)[number]): void {
  if (kind === 'write') void outcomeOf(consensus.propose(command('earlier')));
  if (kind !== 'idle') void outcomeOf(consensus.readBarrier());
}

/** Calls a read barrier at a leader whose requests reach nobody, so it must not resolve before `reconnect`. */
async function expectUnconfirmed({ world }: Triad, { consensus }: Life, reconnect: () => void): Promise<void> {
  let outcome = 'pending';
  const read = outcomeOf(consensus.readBarrier()).then((code) => (outcome = code));
  await world.pass(world.timing.roundMs);
  const isConfirmed = outcome === 'done';
  reconnect();
  if (isConfirmed) throw new Error('a read was confirmed, although no request has left the server since the call');
  await world.run(read);
}
