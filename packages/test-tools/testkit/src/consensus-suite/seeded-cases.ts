import { type SeededRandom, seededRandom } from '@lic/runtime/internal/virtual';
import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import { History } from './history.ts';
import { expectRecovered, expectStable } from './recovery.ts';
import { longOutage, type StoreFault, storeFaultsFor } from './store-faults.ts';
import { type Life, membersOf, type Triad } from './triad.ts';

const seeds = [1, 2, 3];

/** Disturbs a busy triad, and ends the disturbance. */
type Fault = (triad: Triad, history: History, leader: Life, random: SeededRandom) => Promise<void>;

const restartLeader: Fault = (triad, _history, leader) => triad.restart(leader);

const restartFollower: Fault = (triad, _history, leader) => triad.restart(triad.without(leader)[0]!);

const pauseLeader: Fault = async (triad, history, leader) => {
  const others = triad.without(leader);
  leader.server.pause();
  await triad.world.run(history.write(await triad.confirmed(others), 2));
  const { texts } = (await triad.confirmed(others)).machine;
  leader.server.resume();
  await triad.world.run(history.read(leader));
  expect(await history.verify()).toEqual(texts);
};

const pauseFollower: Fault = async (triad, history, leader) => {
  const follower = triad.without(leader)[0]!;
  follower.server.pause();
  await history.compact(triad.without(follower));
  follower.server.resume();
};

/** Lets `fault` hit the leader or a follower. Sometimes a server is killed before the engine has recovered. */
function failingStore(fault: StoreFault): Fault {
  return async (triad, history, leader, random) => {
    const anyServer = (): Life => triad.up[random.between(0, triad.up.length - 1)]!;
    const { server } = random.chance(0.5) ? leader : anyServer();
    await fault.inject(triad.world, server, () => {
      void history.write(leader, 3);
      void history.read(leader);
    });
    if (random.chance(0.3)) await triad.restart(anyServer());
    await expectRecovered(triad, history);
  };
}

/** Cases that mix what the others try one by one. A seed decides the commands, and the faults' order and moments. */
export function seededCases({ cases: { describe, it }, capabilities, inTriad }: CaseContext): void {
  const storeFaults = storeFaultsFor(capabilities).filter(({ need }) => capabilities[need] === true);
  const pauses = capabilities.canPause ? [pauseLeader, pauseFollower] : [];
  const faults = [restartLeader, restartFollower, ...pauses, ...storeFaults.map(failingStore)];
  // A long outage is slow on real time, so only the last seed has one.
  const slowFaults = capabilities.isShared && capabilities.canRestart === true ? [failingStore(longOutage)] : [];
  const kinds = `restarts${pauses.length > 0 ? ' and pauses' : ''}${storeFaults.length > 0 ? ' and failed calls' : ''}`;
  describe('concurrent binary commands and reads', () => {
    for (const seed of seeds)
      it(
        `agree with one log through snapshots and ${kinds}, seed ${seed}`,
        'Replicates a command and applies it: on every server, in the same order, once.',
        inTriad(async (triad, first) => {
          const random = seededRandom(seed);
          const history = new History(triad);
          const members = membersOf(first);
          const remaining = [...faults, ...(seed === seeds.at(-1) ? slowFaults : [])];
          while (remaining.length > 0) {
            const [fault] = remaining.splice(random.between(0, remaining.length - 1), 1);
            const leader = await triad.confirmed();
            await load(triad, history, leader, random.fork(`load ${remaining.length}`));
            await fault!(triad, history, leader, random.fork(`fault ${remaining.length}`));
            await history.verify();
          }
          await expectRecovered(triad, history);
          await expectStable(triad);
          await triad.restart(...triad.up);
          await history.verify();
          for (const life of triad.up) expect(membersOf(life)).toEqual(members);
        }),
      );
  });
}

/** Runs several clients for more than one snapshot's entries, and returns while their last calls are in flight. */
async function load({ world }: Triad, history: History, leader: Life, random: SeededRandom): Promise<void> {
  let left = random.between(world.snapshotEntries + 2, 3 * world.snapshotEntries);
  const client = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      if (random.chance(0.3)) void history.read(leader);
      await history.propose(leader, random.bytes(random.between(8, 3_000)));
    }
  };
  const clients = Array.from({ length: random.between(2, 5) }, client);
  await world.run(Promise.race(clients));
  void history.propose(leader);
  await world.pass(random.between(0, 3));
}
