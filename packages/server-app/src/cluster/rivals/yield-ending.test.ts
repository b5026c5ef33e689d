import { LedgerFixture } from '@lic/core/internal/testing';
import { type ConsensusStatus, errorCode, silentLogger } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { consensusIn } from '../replica/server-status.test.fixture.ts';
import { YieldEnding } from './yield-ending.ts';

const commitMs = 2_000;

/** The leader `self` of an instance that yields to `first` and `second`. The configuration has admitted both. */
function setUp({ roundMs = 100 } = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('leader');
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const [self = '', first = '', second = ''] = fixture.ledger.license()!.servers.map(({ key }) => key);
  const yieldTo = (...servers: string[]) =>
    fixture.run({ kind: 'yield', on: true, rival: { instance: 'other', servers, leaseExtensionMs: 0, waitMsMin: 0 } });
  const admitted = { incarnation: 'new', voter: true };
  const facts = {
    isLeader: true,
    grantingMs: -Infinity,
    failures: 0,
    recoveries: 0,
    licensed: [self, first, second],
    members: [self, first, second].map((id) => ({ id, ...admitted })),
  };
  const peers = [first, second].map((id) => ({ id, incarnation: 'new' })) as unknown as ConsensusStatus['peers'];
  const isYielding = (): boolean => fixture.ledger.summary().isYielding;
  const ending = new YieldEnding({
    runtime,
    self,
    logger: silentLogger,
    timing: { roundMs, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
    ledger: fixture.ledger,
    roster: { isServer: (id) => facts.licensed.includes(id) },
    consensus: { status: () => ({ ...consensusIn('in-control').status(), members: facts.members, peers }) },
    rivals: {
      get isLeader() {
        return facts.isLeader;
      },
      get isYielding() {
        return isYielding();
      },
      hasSeenGranting: (sinceMs) => facts.grantingMs >= sinceMs,
    },
    async recover() {
      facts.recoveries++;
      await sleep(runtime, commitMs);
      if (facts.failures-- > 0) throw new Error('The log is busy.');
      fixture.run({ kind: 'recover', endsYielding: true });
    },
  });
  ending.start();
  return {
    ...{ facts, first, second, self, fixture, yieldTo, isYielding },
    pass: (forMs = 20_000) => world.run({ forMs }),
    meet(): void {
      facts.grantingMs = runtime.monotonic();
    },
    rejoin(...servers: string[]): void {
      for (const by of servers)
        fixture.run({
          kind: 'act',
          by,
          verb: 'rejoin',
          role: 'admin',
          about: '',
          own: { server: by, id: by },
          doneMs: 1,
        });
    },
    /** Resolves to the code of the refusal, or to whether the instance yields when the answer is given. */
    confirm: () => ending.confirm().then(isYielding, errorCode),
  };
}

type Scene = ReturnType<typeof setUp>;

describe('the last rejoin', () => {
  it('ends the yielding with one recovery, which is repeated only after a failure', async () => {
    const { facts, first, second, yieldTo, rejoin, pass, isYielding } = setUp();
    facts.failures = 1;
    yieldTo(first, second);
    rejoin(first);
    await pass();
    expect(facts.recoveries).toBe(0);
    rejoin(second);
    await pass();
    expect([isYielding(), facts.recoveries]).toEqual([false, 2]);
  });

  const member = ({ facts, second }: Scene) => facts.members.find(({ id }) => id === second)!;

  it.each<[string, (scene: Scene) => unknown]>([
    ['on a standby', ({ facts }) => Object.assign(facts, { isLeader: false })],
    ['while the server is a learner', (scene) => Object.assign(member(scene), { voter: false })],
    ['while its former directory has the vote', (scene) => Object.assign(member(scene), { incarnation: 'old' })],
    ['before the server is a member', ({ facts }) => facts.members.pop()],
  ])('ends nothing %s', async (_, change) => {
    const scene = setUp();
    scene.yieldTo(scene.first, scene.second);
    scene.rejoin(scene.first, scene.second);
    change(scene);
    await scene.pass();
    expect(scene.isYielding()).toBe(true);
  });

  it('counts if the server has become the leader, or was replaced since', async () => {
    const { facts, self, second, yieldTo, rejoin, pass, isYielding } = setUp();
    yieldTo(self, second);
    rejoin(self, second);
    facts.members.pop();
    facts.licensed.pop();
    await pass();
    expect(isYielding()).toBe(false);
  });

  it('waits while yet another instance grants', async () => {
    const { facts, first, yieldTo, rejoin, meet, pass } = setUp();
    yieldTo(first);
    rejoin(first);
    meet();
    await pass(2_900);
    expect(facts.recoveries).toBe(0);
    await pass(1_000);
    expect(facts.recoveries).toBe(1);
  });

  it('is unknown to a log that has no rival', async () => {
    const { yieldTo, pass, isYielding } = setUp();
    yieldTo();
    await pass();
    expect(isYielding()).toBe(true);
  });
});

describe('the confirmation', () => {
  it.each([
    [100, 2_900, 'RECOVER_NOT_POSSIBLE'],
    [100, 3_100, false],
    [1_000, 5_900, 'RECOVER_NOT_POSSIBLE'],
    [1_000, 6_100, false],
  ])('with rounds of %i ms, and a rival that answers after %i ms: %s', async (roundMs, afterMs, outcome) => {
    const { first, yieldTo, meet, pass, confirm } = setUp({ roundMs });
    yieldTo(first);
    meet();
    await pass(1);
    const answer = confirm();
    await pass(afterMs);
    meet();
    await pass();
    expect(await answer).toBe(outcome);
  });

  it('is refused if the instance does not yield when it arrives, or no longer does after the search', async () => {
    const { facts, first, fixture, yieldTo, pass, confirm } = setUp();
    const early = confirm();
    yieldTo(first);
    await pass();
    const late = confirm();
    fixture.run({ kind: 'recover', endsYielding: true });
    await pass();
    expect([await early, await late, facts.recoveries]).toEqual(['RECOVER_NOT_NEEDED', 'RECOVER_NOT_NEEDED', 0]);
  });
});
