import type { ConfiguredMember } from '@lic/interfaces';
import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { History } from './history.ts';
import { closedGate } from './recording-machine.ts';
import { type Life, membersOf, type Triad, withLearner } from './triad.ts';

const statePromise = 'A snapshot holds the state after exactly the entries up to its index';
const membersPromise =
  'The members outlast compaction: a server that restores a snapshot has those that were in force.';

/** Cases for what a snapshot holds. Only a server that restores a snapshot shows its faults. */
export function snapshotCases({ cases: { describe, it }, inTriad, itWith }: CaseContext): void {
  describe('a snapshot', () => {
    it(
      'matches its index if commands keep arriving when it is due',
      statePromise,
      inTriad(async (triad) => {
        const history = new History(triad);
        for (const writers of [1, 2, 3, 5])
          await withoutFollower(triad, history, (leader) => writeUntilSnapshot(triad, history, leader, writers));
      }),
    );

    it(
      'matches its index if it is due in the middle of a backlog',
      statePromise,
      inTriad(async (triad) => {
        const { world } = triad;
        const history = new History(triad);
        // Each backlog shifts the place of the snapshot by one entry, so it can't always fall on the last one.
        for (let turn = 1; turn <= 3; turn++)
          await withoutFollower(triad, history, async (leader) => {
            const gate = closedGate();
            for (const { machine } of triad.up) Object.assign(machine, { gate, preparesAtOnce: false });
            const answers = Array.from({ length: 2 * world.snapshotEntries - 1 }, () => history.propose(leader));
            await world.pass(world.timing.roundMs);
            for (const { machine } of triad.up) machine.preparesAtOnce = true;
            gate.open();
            await world.run(Promise.all(answers));
          });
      }),
    );

    it(
      'matches its index if commands arrive while its chunks are read',
      statePromise,
      inTriad(async (triad) => {
        const history = new History(triad);
        await withoutFollower(triad, history, async (leader) => {
          const gate = closedGate();
          for (const { machine } of triad.up) machine.snapshotGate = gate;
          await writeUntilSnapshot(triad, history, leader, 1);
          // An engine may hold these back until it has the snapshot.
          const written = history.write(leader, 2);
          await triad.world.pass(2 * triad.world.timing.roundMs);
          gate.open();
          await triad.world.run(written);
        });
      }),
    );

    itWith('canPause')(
      'of a deposed leader does not replace a newer one',
      'A server that missed entries gets them later, or a snapshot if they are compacted.',
      inTriad(async (triad, old) => {
        const history = new History(triad);
        const gate = closedGate();
        old.machine.snapshotGate = gate;
        await writeUntilSnapshot(triad, history, old, 1);
        old.server.pause();
        await history.compact(triad.without(old));
        old.server.resume();
        gate.open();
        await triad.world.pass(2 * triad.world.timing.roundMs);
        await triad.restart(old);
        await history.verify();
      }),
    );

    it(
      'keeps the members for servers that start from it',
      membersPromise,
      inTriad(async (triad, leader) => {
        const history = new History(triad);
        const learner = triad.without(leader).at(-1)!;
        const members = withLearner(membersOf(leader), learner);
        await triad.kill(learner);
        await triad.world.run(leader.consensus.changeMembers(members));
        await history.compact();
        await triad.boot(learner.server);
        await expectMembers(triad, history, members);
        await triad.restart(...triad.up);
        await expectMembers(triad, history, members);
        // These snapshots are written by servers that know the members only from a snapshot.
        await withoutFollower(triad, history, () => history.compact());
        await expectMembers(triad, history, members);
      }),
    );

    it(
      'keeps the members without one that was removed',
      membersPromise,
      inTriad(async (triad, leader) => {
        const history = new History(triad);
        const [follower, removed] = triad.without(leader);
        const members = membersOf(leader).filter(({ id }) => id !== removed!.server.id);
        await history.compact();
        await triad.kill(removed!);
        await triad.world.run(leader.consensus.changeMembers(members));
        await history.compact();
        await triad.restart(follower!);
        await expectMembers(triad, history, members);
      }),
    );

    itWith('canCutOff')(
      'keeps the members for a running server that has missed their change',
      membersPromise,
      inTriad(async (triad, leader) => {
        const history = new History(triad);
        const learner = triad.without(leader).at(-1)!;
        const members = withLearner(membersOf(leader), learner);
        learner.server.cutOff('everything');
        await triad.world.run(leader.consensus.changeMembers(members));
        await history.compact(triad.without(learner));
        learner.server.heal();
        await expectMembers(triad, history, members);
      }),
    );
  });
}

/** Runs `write` while a follower is down, a learner if there is one. Then checks what that server catches up to. */
async function withoutFollower(triad: Triad, history: History, write: (leader: Life) => Promise<void>): Promise<void> {
  const leader = await triad.confirmed();
  const followers = triad.without(leader);
  const follower = followers.find(({ consensus }) => consensus.status().state === 'learner') ?? followers[0]!;
  await triad.kill(follower);
  await write(leader);
  await triad.world.pass(2 * triad.world.timing.roundMs);
  await triad.boot(follower.server);
  await history.verify();
}

/** Keeps the leader busy until a snapshot begins, and no longer: a later snapshot at rest would hide its faults. */
export async function writeUntilSnapshot(triad: Triad, history: History, leader: Life, writers: number): Promise<void> {
  const lives = triad.up;
  const snapshots = (): number => lives.reduce((sum, { machine }) => sum + machine.snapshots, 0);
  const before = snapshots();
  const isBegun = (): boolean => snapshots() > before;
  let finished = 0;
  for (let writer = 0; writer < writers; writer++)
    void history.write(leader, 3 * triad.world.snapshotEntries + 1, () => !isBegun()).then(() => (finished += 1));
  await triad.world.until(() => isBegun() || finished === writers);
}

async function expectMembers(triad: Triad, history: History, members: readonly ConfiguredMember[]): Promise<void> {
  await history.verify();
  // A server that has applied one more command has finished its restore.
  await triad.world.run(history.propose(await triad.decided()));
  await history.verify();
  for (const life of triad.up) expect(membersOf(life)).toEqual(members);
}
