import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { command } from './recording-machine.ts';
import { idleChanges, idlePromise } from './recovery.ts';
import { begin, numbered, outcomeOf } from './triad.ts';

/** Cases for leadership transfer. */
export function transferCases({ cases: { describe, it }, inTriad }: CaseContext): void {
  describe('a leadership transfer', () => {
    it(
      'makes the named server the leader, is announced first, and leaves no proposal in doubt',
      'Transfers leadership to `to` (thesis 3.10): holds proposals back, sends it the whole log, and tells it to campaign.',
      inTriad(async (triad, old) => {
        const next = triad.without(old).at(-1)!;
        const before = numbered('before', 10);
        const answers = begin(old, before);
        const moved = outcomeOf(old.consensus.transferControl(next.server.id));
        const during = outcomeOf(old.consensus.propose(command('during')));
        expect(await triad.world.run(moved)).toBe('done');
        await triad.world.run(answers);
        expect(await triad.world.run(during)).toBe('NOT_IN_CONTROL');
        expect((await triad.decided()).server.id).toBe(next.server.id);
        expect(old.events.filter((event) => !event.startsWith('applied'))).toEqual([
          `gained ${triad.gains[0]?.term}`,
          `transferring ${next.server.id}`,
          `lost ${triad.gains[0]?.term}`,
        ]);
        expect(await triad.agreed()).toEqual(before);
      }),
    );

    it(
      'fails with TRANSFER_FAILED if the target does not take over: the leader stays, and held proposals continue',
      'Throws `TRANSFER_FAILED` while another transfer is in progress, or after one election timeout; this server is still the leader then, and the proposals continue.',
      inTriad(async (triad, inControl) => {
        const [lost, other] = triad.without(inControl);
        await triad.kill(lost!);
        const moved = outcomeOf(inControl.consensus.transferControl(lost!.server.id));
        const held = begin(inControl, ['held back']);
        expect(await triad.outcome(inControl.consensus.transferControl(other!.server.id))).toBe('TRANSFER_FAILED');
        await triad.world.run(held);
        expect(await triad.world.run(moved)).toBe('TRANSFER_FAILED');
        expect(triad.gains.length).toBe(1);
        expect(await triad.agreed()).toEqual(['held back']);
      }),
    );

    it(
      'that has failed does not take effect when its target is back',
      idlePromise,
      inTriad(async (triad, leader) => {
        const target = triad.without(leader)[0]!;
        await triad.kill(target);
        expect(await triad.outcome(leader.consensus.transferControl(target.server.id))).toBe('TRANSFER_FAILED');
        await triad.boot(target.server);
        expect(await idleChanges(triad, 1.5)).toEqual([]);
        expect(triad.gains.length).toBe(1);
      }),
    );

    it(
      'to the leader itself succeeds at once',
      'at once if `to` is this server',
      inTriad(async (triad, { consensus, server, events }) => {
        expect(await triad.outcome(consensus.transferControl(server.id))).toBe('done');
        expect(events).toEqual([`gained ${triad.gains[0]?.term}`]);
      }),
    );
  });

  describe('a server that is not electable', () => {
    it(
      'campaigns only if no other server becomes leader',
      'With `false` this server starts no election (drained, clock alarm, stopping) unless nobody else can win.',
      inTriad(async (triad, inControl) => {
        const [drained, other] = triad.without(inControl);
        drained!.consensus.setElectable(false);
        await triad.kill(inControl);
        expect((await triad.decided()).server.id).toBe(other!.server.id);
        const back = await triad.boot(inControl.server);
        back.consensus.setElectable(false);
        await triad.agreed();
        await triad.kill(other!);
        await triad.decided();
      }),
    );
  });

  describe('a suspended server', () => {
    it(
      'gives up leadership, says why it is fenced, and applies nothing until the suspension ends',
      'While a reason is set, this server does not vote, acknowledge or apply, and its state is `fenced` with that reason. A leader transfers leadership first.',
      inTriad(async (triad, old) => {
        await triad.propose(old, 'before');
        old.consensus.suspend('its state is odd');
        const { state, trouble } = old.consensus.status();
        expect([state, trouble]).toEqual(['fenced', 'its state is odd']);
        expect(await triad.outcome(old.consensus.propose(command('not taken')))).toBe('NOT_IN_CONTROL');
        const next = await triad.decided(triad.without(old));
        await triad.propose(next, 'meanwhile');
        await triad.world.pass(triad.world.timing.electionTimeoutMaxMs);
        expect(old.machine.texts).toEqual(['before']);
        old.consensus.suspend(null);
        expect(await triad.agreed()).toEqual(['before', 'meanwhile']);
        expect(old.consensus.status().trouble).toBe(null);
      }),
    );
  });

  describe('a server that can not prepare a command', () => {
    it(
      'stops before that command, is fenced and says why; the others continue',
      'If it rejects, this server stops before that index: it is `fenced`, and reports why.',
      inTriad(async (triad, inControl) => {
        const refuser = triad.without(inControl)[0]!;
        for (const { machine } of [refuser, inControl]) machine.refuses = 'unheard of';
        await triad.propose(inControl, 'before');
        expect(await triad.outcome(inControl.consensus.propose(command('unheard of')))).toBe('UNKNOWN');
        await triad.world.until(() => refuser.consensus.status().state === 'fenced');
        for (const { consensus, machine } of [refuser, inControl]) {
          expect(machine.texts).toEqual(['before']);
          expect((consensus.status().trouble ?? '').includes('unheard of is refused')).toBe(true);
          // The method is optional, and may say that it can't tell. It must not leave the command out.
          const unapplied = consensus.unappliedCommands?.() ?? [command('unheard of')];
          expect(unapplied.map((bytes) => new TextDecoder().decode(bytes))).toEqual(['unheard of']);
        }
      }),
    );
  });
}
