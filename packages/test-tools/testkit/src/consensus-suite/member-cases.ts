import { type ConfiguredMember, sharedIncarnation } from '@lic/interfaces';
import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { membersOf, withLearner } from './triad.ts';

/** Cases for membership changes. */
export function memberCases({ cases: { describe, it }, capabilities, inTriad }: CaseContext): void {
  describe('members', () => {
    it(
      'are the servers that formed the triad, all as voters',
      'The members of the configuration in force.',
      inTriad(async (triad) => {
        await Promise.resolve();
        const ids = triad.world.servers.map(({ id }) => id).sort();
        for (const life of triad.up) {
          expect(membersOf(life).map(({ id, voter }) => [id, voter])).toEqual(ids.map((id) => [id, true]));
          if (capabilities.isShared)
            expect(membersOf(life).every(({ incarnation }) => incarnation === sharedIncarnation)).toBe(true);
        }
      }),
    );

    it(
      'are changed by the leader, and all servers learn of it; the leader stays a voter',
      'This server has to stay a voter; to remove it, transfer leadership first. Resolves once committed.',
      inTriad(async (triad, inControl) => {
        const all = membersOf(inControl);
        const isOwn = ({ id }: ConfiguredMember): boolean => id === inControl.server.id;
        const others = all.filter((member) => !isOwn(member));
        const change = (members: readonly ConfiguredMember[]): Promise<string> =>
          triad.outcome(inControl.consensus.changeMembers(members));
        expect(await change(others)).toBe('MEMBERS_REFUSED');
        // If servers vote on the log, any quorums of the old and the new configuration must overlap.
        if (!capabilities.isShared) expect(await change(all.filter(isOwn))).toBe('MEMBERS_REFUSED');
        const reduced = all.map((member) => (member === others[0] ? { ...member, voter: false } : member));
        expect(await change(reduced)).toBe('done');
        await triad.world.until(() => triad.up.every((life) => sameMembers(membersOf(life), reduced)));
        expect(inControl.consensus.status().isChangingMembers).toBe(false);
        // With two voters both must agree, including the one that is removed.
        expect(await change(all.filter(isOwn))).toBe('done');
      }),
    );

    it(
      'become leader only if they are voters; learners apply the log all the same',
      'A member that is not a voter is a learner: it receives the log, but does not count in a quorum.',
      inTriad(async (triad, inControl) => {
        const [learner, voter] = triad.without(inControl);
        const members = withLearner(membersOf(inControl), learner!);
        await triad.world.run(inControl.consensus.changeMembers(members));
        await triad.world.until(() => learner!.consensus.status().state === 'learner');
        expect(await triad.outcome(inControl.consensus.transferControl(learner!.server.id))).toBe('TRANSFER_FAILED');
        expect(await triad.outcome(inControl.consensus.transferControl(voter!.server.id))).toBe('done');
        await triad.propose(await triad.decided(), 'for all');
        expect(await triad.agreed()).toEqual(['for all']);
        expect(learner!.machine.texts).toEqual(['for all']);
      }),
    );
  });
}

function sameMembers(some: readonly ConfiguredMember[], others: readonly ConfiguredMember[]): boolean {
  const text = (members: readonly ConfiguredMember[]): string =>
    members.map(({ id, incarnation, voter }) => `${id} ${incarnation} ${voter}`).join();
  return text(some) === text(others);
}
