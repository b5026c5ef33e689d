import { expect } from '../suite/expect.ts';
import type { CaseContext } from './case-context.ts';
import type { CapableWorld } from './consensus-world.ts';
import { History } from './history.ts';
import { closedGate, command } from './recording-machine.ts';
import { expectRecovered, expectStable, recoveryPromise } from './recovery.ts';
import { joinAs, recordPromise } from './shared-cases.ts';
import { writeUntilSnapshot } from './snapshot-cases.ts';
import { connectionFaults, longSilence, lostInCall, type StoreFault, storeFaultsFor } from './store-faults.ts';
import { type Life, membersOf, numbered, outcomeOf, type Triad, withLearner } from './triad.ts';

/** Lets `fault` hit one kind of work. The case then checks the recovery. */
type Scenario = (triad: Triad, history: History, fault: StoreFault) => Promise<void>;

const duringWrites: Scenario = async (triad, history, fault) => {
  // A single write has no later one that could carry it along. Several have an order to keep.
  for (const writers of [1, 3]) {
    const leader = await triad.confirmed();
    await fault.inject(triad.world, leader.server, () => {
      for (let writer = 0; writer < writers; writer++) void history.write(leader, writers);
    });
    await expectRecovered(triad, history);
  }
  await expectStable(triad);
};

const duringOneWrite: Scenario = async (triad, history, fault) => {
  const leader = await triad.confirmed();
  await fault.inject(triad.world, leader.server, () => void history.propose(leader));
};

/** Commands of which two sets exceed the limit for commands in flight. */
function overHalfTheLimit({ inFlightBytesMax }: CapableWorld, word: string): Uint8Array[] {
  const size = 100_000;
  return numbered(word, Math.ceil(inFlightBytesMax / size / 2) + 1).map((text) => command(text.padEnd(size)));
}

/** Checks that earlier commands of `life` no longer count against its limit, even if it leads in a later term. */
async function expectRoom(triad: Triad, history: History, life: Life): Promise<void> {
  await expectRecovered(triad, history);
  await triad.outcome((await triad.confirmed()).consensus.transferControl(life.server.id));
  const leader = await triad.confirmed();
  const calls = overHalfTheLimit(triad.world, 'after').map((bytes) => history.propose(leader, bytes));
  expect((await triad.world.run(Promise.all(calls))).includes('BUSY')).toBe(false);
}

const duringLargeWrites: Scenario = async (triad, history, fault) => {
  const leader = await triad.confirmed();
  await fault.inject(triad.world, leader.server, () => {
    for (const bytes of overHalfTheLimit(triad.world, 'during')) void history.propose(leader, bytes);
  });
  await expectRoom(triad, history, leader);
};

/** A server that hears nothing must not fall back to what it knew at its start. */
const keepingKnowledge: Scenario = async (triad, history, fault) => {
  const { world } = triad;
  const leader = await triad.confirmed();
  const learner = triad.without(leader).at(-1)!;
  await world.run(leader.consensus.changeMembers(withLearner(membersOf(leader), learner)));
  await world.run(history.propose(leader));
  await history.verify();
  const members = membersOf(learner);
  const before = learner.consensus.status();
  await fault.inject(world, learner.server, () => {});
  expect(membersOf(learner)).toEqual(members);
  for (const field of ['term', 'commitIndex', 'appliedIndex'] as const)
    expect(learner.consensus.status()[field]).toBeGreaterThanOrEqual(before[field]);
};

const duringRead: Scenario = async (triad, history, fault) => {
  const leader = await triad.confirmed();
  await triad.world.run(history.propose(leader));
  await fault.inject(triad.world, leader.server, () => void history.read(leader));
};

const duringSnapshot: Scenario = async (triad, history, fault) => {
  const leader = await triad.confirmed();
  const gate = closedGate();
  for (const { machine } of triad.up) machine.snapshotGate = gate;
  await writeUntilSnapshot(triad, history, leader, 1);
  await triad.world.pass(triad.world.timing.roundMs / 2);
  await fault.inject(triad.world, leader.server, gate.open);
  await history.answered();
  // The engine takes its next steps, such as dropping the entries that the snapshot covers.
  await triad.world.pass(2 * triad.world.timing.roundMs);
  // Only a server that starts shows whether entries were dropped for a snapshot that was never stored.
  await triad.restart(triad.without(leader)[0]!);
};

/** A failure must not be the end of all snapshots. */
const betweenSnapshots: Scenario = async (triad, history, fault) => {
  await duringSnapshot(triad, history, fault);
  await expectRecovered(triad, history);
  const follower = triad.without(await triad.confirmed())[0]!;
  await triad.kill(follower);
  await history.compact();
  const { machine } = await triad.boot(follower.server);
  await history.verify();
  if (machine.restores === 0) throw new Error('no snapshot is stored any more');
};

const duringStart: Scenario = async (triad, history, fault) => {
  const follower = triad.without(await triad.confirmed())[0]!;
  await triad.kill(follower);
  await history.compact();
  const { consensus, machine, server } = await triad.prepare(follower.server);
  let started = Promise.resolve('not called');
  await fault.inject(triad.world, server, () => {
    started = outcomeOf(consensus.start(machine));
  });
  expect(await triad.world.run(started)).toBe('done');
};

const duringTransfer =
  (victim: 'leader' | 'target'): Scenario =>
  async (triad, history, fault) => {
    const leader = await triad.confirmed();
    const target = triad.without(leader)[0]!;
    await fault.inject(triad.world, { leader, target }[victim].server, () => {
      void history.call(leader, 'a transfer', leader.consensus.transferControl(target.server.id), ['TRANSFER_FAILED']);
      void history.propose(leader);
    });
  };

const duringMemberChange: Scenario = async (triad, history, fault) => {
  const leader = await triad.confirmed();
  const before = membersOf(leader);
  const after = withLearner(before, triad.without(leader).at(-1)!);
  let changed = Promise.resolve('not called');
  await fault.inject(triad.world, leader.server, () => {
    changed = history.call(leader, 'a change of members', leader.consensus.changeMembers(after), ['MEMBERS_REFUSED']);
  });
  await expectRecovered(triad, history);
  const outcome = await changed;
  const next = await triad.confirmed();
  if (outcome !== 'UNKNOWN') expect(membersOf(next)).toEqual(outcome === 'done' ? after : before);
  for (const life of triad.up) expect(membersOf(life)).toEqual(membersOf(next));
  expect(next.consensus.status().isChangingMembers).toBe(false);
};

const atFollower: Scenario = async (triad, history, fault) => {
  const leader = await triad.confirmed();
  const follower = triad.without(leader)[0]!;
  await fault.inject(triad.world, follower.server, () => void history.write(leader, 2));
  await expectRecovered(triad, history);
  // A follower may have lost what only a leader needs.
  const moved = (await triad.confirmed()).consensus.transferControl(follower.server.id);
  expect(await triad.outcome(moved)).toBe('done');
};

/** Several faults in a row also hit the retry, the set-up of the new connection, and the later steps of a write. */
const repeatedly: Scenario = async (triad, history, fault) => {
  const { world } = triad;
  for (const gapMs of [0, 1, 3, 0, 7]) {
    const leader = await triad.decided();
    await fault.inject(world, leader.server, () => void history.write(leader, 3));
    await world.pass(gapMs);
  }
};

const duringElection: Scenario = async (triad, history, fault) => {
  const { world } = triad;
  const old = await triad.confirmed();
  await world.run(history.propose(old));
  await triad.kill(old);
  // The suite can't tell which call is the campaign, so it hits the first ones after each server finds no leader.
  const isLeaderless = ({ consensus }: Life): boolean => consensus.status().leader !== old.server.id;
  for (let remaining = triad.up; remaining.length > 0; ) {
    await world.until(() => remaining.some(isLeaderless));
    const candidate = remaining.find(isLeaderless)!;
    remaining = remaining.filter((life) => life !== candidate);
    await fault.inject(world, candidate.server, () => {});
  }
  await triad.boot(old.server);
};

/** Lets `fault` hit the join that creates the record. Returns false if that join was over before the fault. */
async function duringFirstJoin(world: CapableWorld, fault: StoreFault): Promise<boolean> {
  const first = world.servers[0]!;
  const records: string[] = [];
  let isFaultOver = false;
  // A fault may wait for a call, so the server joins again until the fault has ended.
  const keepJoining = async (): Promise<void> => {
    do records.push(await joinAs(first));
    while (!isFaultOver && records.at(-1) === first.id);
  };
  let joined = Promise.resolve();
  await fault
    .inject(world, first, () => {
      joined = keepJoining();
    })
    .finally(() => {
      isFaultOver = true;
    });
  const wasHit = records.length === 0;
  await world.run(joined);
  records.push(await world.run(joinAs(world.servers[1]!)));
  expect(records).toEqual(records.map(() => first.id));
  return wasHit;
}

/** How many calls of a join are hit at most, including those that open its connection. */
const joinCallsMax = 12;

const scenarios = {
  'during writes': duringWrites,
  'during a read barrier': duringRead,
  'during a snapshot': betweenSnapshots,
  'during the start of a server': duringStart,
  'during a leadership transfer': duringTransfer('leader'),
  'during a change of members': duringMemberChange,
};

/** Scenarios that single out a server, or that would take too long with a store that restarts. */
const connectionScenarios = {
  'at a follower': atFollower,
  'at the target of a transfer': duringTransfer('target'),
  'during large writes': duringLargeWrites,
  'several times in a row': repeatedly,
  'during an election': duringElection,
};

/** Scenarios for a failure that an engine can't hide by retrying. */
const silenceScenarios = {
  'with many bytes in flight': duringLargeWrites,
  'with new members in flight': duringMemberChange,
  'at a learner, which keeps what it knows': keepingKnowledge,
};

/** Operations that an engine may split into several requests. */
const multiStepScenarios = { 'a write': duringOneWrite, 'a snapshot': duringSnapshot, 'a start': duringStart };

/** Cases for calls that fail: each kind of fault hits each kind of work. */
export function failureCases({ cases: { describe, it }, capabilities, inTriad, inWorld, itWith }: CaseContext): void {
  const itRecovers = (moment: string, scenario: Scenario, fault: StoreFault): void =>
    itWith(fault.need)(
      moment,
      recoveryPromise,
      inTriad(async (triad) => {
        const history = new History(triad);
        await scenario(triad, history, fault);
        await expectRecovered(triad, history);
      }),
    );

  describe(`the engine recovers from ${longSilence.name}`, () => {
    for (const [moment, scenario] of Object.entries(silenceScenarios)) itRecovers(moment, scenario, longSilence);
  });

  describe('the engine recovers from callers that give up', () => {
    it(
      'and has room for new commands',
      '`BUSY`: certainly not applied; too many proposals are in flight, try again later.',
      inTriad(async (triad, leader) => {
        const history = new History(triad);
        for (const bytes of overHalfTheLimit(triad.world, 'given up')) {
          const caller = new AbortController();
          void history.propose(leader, bytes, { signal: caller.signal });
          caller.abort();
        }
        await expectRoom(triad, history, leader);
      }),
    );
  });

  for (const fault of storeFaultsFor(capabilities))
    describe(`the engine recovers from ${fault.name}`, () => {
      const all = connectionFaults.includes(fault) ? { ...scenarios, ...connectionScenarios } : scenarios;
      for (const [moment, scenario] of Object.entries(all)) itRecovers(moment, scenario, fault);

      if (capabilities.isShared)
        itWith(fault.need)(
          'during a join, and keeps the record',
          recordPromise,
          inWorld(async (world) => {
            for (const server of world.servers.slice(0, 2)) {
              let record = Promise.resolve('not called');
              await fault.inject(world, server, () => {
                record = joinAs(server);
              });
              expect(await world.run(record)).toBe(world.servers[0]!.id);
            }
          }),
        );
    });

  for (const loss of ['request', 'answer'] as const)
    describe(`the engine recovers from a lost ${loss} in a later call`, () => {
      for (const [operation, scenario] of Object.entries(multiStepScenarios))
        itWith('canBreak', 'canDelay')(
          `of ${operation}`,
          recoveryPromise,
          inTriad(async (triad) => {
            const history = new History(triad);
            for (const call of [2, 3, 4]) {
              await scenario(triad, history, lostInCall(loss, call));
              await expectRecovered(triad, history);
            }
          }),
        );

      if (capabilities.isShared)
        itWith('canBreak', 'canDelay')('of a join', recordPromise, async () => {
          // A record is created only once, so each call needs a new world.
          for (let call = 1, wasHit = true; wasHit && call <= joinCallsMax; call++)
            wasHit = await inWorld((world) => duringFirstJoin(world, lostInCall(loss, call)))();
        });
    });
}
