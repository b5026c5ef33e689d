import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { History } from './history.ts';
import { closedGate, command } from './recording-machine.ts';
import { idleChanges, idlePromise } from './recovery.ts';
import { deposedCodes, numbered, outcomeOf, summaryOf, withLearner } from './triad.ts';

/** Cases for leadership: each term has at most one leader. */
export function leaderCases({ cases: { describe, it }, inTriad, itWith }: CaseContext): void {
  describe('leadership', () => {
    it(
      'belongs to one server per term, and terms increase',
      'Each term has at most one leader, and terms rise.',
      inTriad(async (triad, first) => {
        let inControl = first;
        for (let turn = 1; turn <= 3; turn++) {
          await triad.kill(inControl);
          await triad.decided();
          await triad.boot(inControl.server);
          inControl = await triad.decided();
          await triad.propose(inControl, `turn ${turn}`);
        }
        await triad.kill(...triad.up);
        for (const server of triad.world.servers) await triad.boot(server);
        await triad.decided();
        const terms = triad.gains.map(({ term }) => term);
        expect(terms.length).toBeGreaterThanOrEqual(5);
        expect(terms).toEqual([...new Set(terms)].sort((a, b) => a - b));
      }),
    );

    it(
      'stays with an idle leader',
      idlePromise,
      inTriad(async (triad, leader) => {
        await triad.propose(leader, 'the last for a while');
        expect(await idleChanges(triad, 4)).toEqual([]);
      }),
    );

    it(
      'is reported only once all earlier entries are applied',
      'This server won `term`, committed its first entry in it and applied everything before it: it may grant.',
      inTriad(async (triad, inControl) => {
        const gate = closedGate();
        for (const { machine } of triad.without(inControl)) machine.gate = gate;
        await triad.proposeAll(inControl, numbered('command', 5));
        await triad.kill(inControl);
        await triad.world.pass(3 * triad.world.timing.electionTimeoutMaxMs);
        expect(triad.gains.length).toBe(1);
        gate.open();
        await triad.decided();
        expect(triad.gains.at(-1)?.applied).toBe(5);
      }),
    );

    it(
      'shows in every status: the leader, its term, and the progress of each follower',
      'On a leader: what it knows of each other member. Empty on other servers.',
      inTriad(async (triad, inControl) => {
        await triad.proposeAll(inControl, numbered('command', 5));
        await triad.agreed();
        const { term, lastIndex } = inControl.consensus.status();
        for (const { consensus } of triad.without(inControl)) {
          const { state, leader, peers, ...status } = consensus.status();
          expect([state, leader, status.term, peers]).toEqual(['standby', inControl.server.id, term, []]);
        }
        const others = triad.without(inControl).map(({ server }) => server.id);
        const peers = () => inControl.consensus.status().peers;
        await triad.world.until(() => peers().every(({ active, matchIndex }) => active && matchIndex >= lastIndex));
        expect(
          peers()
            .map(({ id }) => id)
            .sort(),
        ).toEqual(others.sort());
        const [lost] = triad.without(inControl);
        await triad.kill(lost!);
        await triad.world.until(() => peers().some(({ id, active }) => id === lost!.server.id && !active));
      }),
    );

    it(
      'is reported by onChange at every server, and so are the members',
      'the known leader, the state, the trouble, the members, or whether the members are committed.',
      inTriad(async (triad, inControl) => {
        const areTold = (): boolean =>
          triad.up.every(({ changes, consensus }) => changes.at(-1) === summaryOf(consensus.status()));
        await triad.world.until(areTold);
        const { members } = inControl.consensus.status();
        const [learner] = triad.without(inControl);
        const reduced = withLearner(members, learner!);
        await triad.world.run(inControl.consensus.changeMembers(reduced));
        await triad.world.until(() => triad.up.every(({ changes }) => changes.at(-1)?.endsWith(' 2 voters')));
        await triad.world.run(inControl.consensus.transferControl(triad.without(inControl, learner!)[0]!.server.id));
        await triad.decided();
        await triad.world.until(areTold);
      }),
    );

    itWith('canCutOff')(
      'is lost by a server that is cut off: it commits and confirms nothing more, and fails with NO_QUORUM',
      'A server that was cut off or paused while another became leader commits and confirms nothing more, whatever it believes (I1).',
      inTriad(async (triad, old) => {
        old.server.cutOff('everything');
        const proposal = outcomeOf(old.consensus.propose(command('of the old')));
        const barrier = outcomeOf(old.consensus.readBarrier());
        const next = await triad.decided(triad.without(old));
        await triad.propose(next, 'of the new');
        // An engine may know that it has never sent the command.
        expect(deposedCodes.includes(await triad.world.run(proposal))).toBe(true);
        expect(['NO_QUORUM', 'NOT_IN_CONTROL'].includes(await triad.world.run(barrier))).toBe(true);
        await triad.world.until(() => old.consensus.status().state === 'isolated');
        expect(old.events.at(-1)).toBe(`lost ${triad.gains[0]?.term}`);
        expect(await triad.outcome(old.consensus.propose(command('later')))).toBe('NO_QUORUM');
        expect(await triad.outcome(old.consensus.readBarrier())).toBe('NO_QUORUM');
        old.server.heal();
        expect(await triad.agreed()).toEqual(['of the new']);
      }),
    );

    itWith('canCutOff')(
      'is given up by a server that can send but not receive',
      'A server that was cut off or paused while another became leader commits and confirms nothing more, whatever it believes (I1).',
      inTriad(async (triad, old) => {
        const history = new History(triad);
        await triad.world.pass(triad.world.timing.roundMs / 2);
        old.server.cutOff('answers');
        const inDoubt = history.propose(old, command('in doubt'));
        const next = await triad.decided(triad.without(old));
        expect(await triad.world.run(history.propose(next, command('goes on')))).toBe('done');
        await triad.world.until(() => old.consensus.status().state !== 'in-control');
        old.server.heal();
        await triad.world.run(inDoubt);
        expect((await history.verify()).at(-1)).toBe('goes on');
      }),
    );

    itWith('canPause')(
      'is useless to a server that was paused while another was elected',
      'A server that was cut off or paused while another became leader commits and confirms nothing more, whatever it believes (I1).',
      inTriad(async (triad, old) => {
        old.server.pause();
        const next = await triad.decided(triad.without(old));
        await triad.propose(next, 'of the new');
        old.server.resume();
        // The old leader has received nothing yet, so it believes that it is still the leader.
        const proposal = outcomeOf(old.consensus.propose(command('of the old')));
        expect(deposedCodes.includes(await triad.world.run(proposal))).toBe(true);
        expect(await triad.agreed()).toEqual(['of the new']);
      }),
    );
  });
}
