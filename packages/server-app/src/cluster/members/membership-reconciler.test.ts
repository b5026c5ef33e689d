import type { License } from '@lic/core';
import { type ConfiguredMember, type ConsensusStatus, LicError } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { keepingLogger } from '../peers/peer-triad.test.fixture.ts';
import { PeerRoster } from '../roster/peer-roster.ts';
import { MembershipReconciler } from './membership-reconciler.ts';
import { nextMemberStep } from './next-member-step.ts';

const timing = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };
const voter = (id: string, incarnation = `${id}1`): ConfiguredMember => ({ id, incarnation, voter: true });
const refused = new LicError('MEMBERS_REFUSED', 'Not yet.', { retryable: true });

/** A reconciler at server `a` of three, on a fake consensus. */
function setUp() {
  const world = createVirtualWorld({ seed: 1 });
  const roster = new PeerRoster(() => {});
  const servers = ['a', 'b', 'c'].map((id, at) => ({ id, name: `server-${id}`, rank: at + 1, addresses: [] }));
  roster.seeded(servers, 0);
  const logger = keepingLogger();
  const state = {
    world,
    logger,
    license: { servers: servers.map(({ id }) => ({ key: id })) } as unknown as License | null,
    status: {
      state: 'in-control',
      members: [voter('a'), voter('b'), voter('c')],
      isChangingMembers: false,
      appliedIndex: 5,
      commitIndex: 5_000,
      peers: [
        { id: 'b', incarnation: 'b1', matchIndex: 5_000, active: true },
        { id: 'c', incarnation: 'c2', matchIndex: 5_000, active: true },
      ],
    } as unknown as ConsensusStatus,
    /** The requested changes with their times, ms. */
    asked: [] as [number, readonly ConfiguredMember[]][],
    answer: async (_members: readonly ConfiguredMember[]): Promise<void> => {},
    handovers: 0,
    reconciler: undefined as MembershipReconciler | undefined,
  };
  state.reconciler = new MembershipReconciler({
    nextStep: nextMemberStep,
    runtime: world.runtime('a'),
    logger,
    ledger: { license: () => state.license },
    consensus: {
      status: () => state.status,
      changeMembers: (members) => {
        state.asked.push([world.nowMs, members]);
        return state.answer(members);
      },
    },
    failback: {
      yieldLeadership: async () => {
        state.handovers++;
        return false;
      },
    },
    self: 'a',
    roster,
    timing,
  });
  state.reconciler.start();
  return state;
}

describe('the reconciler of members', () => {
  let state: ReturnType<typeof setUp>;
  beforeEach(() => {
    state = setUp();
  });
  afterEach(() => state.reconciler?.stop());
  const run = (forMs: number): Promise<unknown> => state.world.run({ forMs });

  it('takes the next step within a round, and logs it', async () => {
    state.answer = async (members) => {
      state.status = { ...state.status, members };
    };
    await run(300);
    expect(state.asked.map(([, members]) => members)).toEqual([[voter('a'), voter('b'), voter('c', 'c2')]]);
    expect(state.logger.lines).toEqual([
      expect.objectContaining({
        message: expect.stringContaining('can vote again'),
        fields: expect.objectContaining({ server: 'server-c' }),
      }),
    ]);
  });

  it.each<[string, { readonly status?: Partial<ConsensusStatus>; readonly license?: null; readonly peers?: object }]>([
    ['is not the leader', { status: { state: 'standby' } }],
    ['has a change that is not committed', { status: { isChangingMembers: true } }],
    ['has no license yet', { license: null }],
    ['has peers that lack more than what is in progress', { peers: { matchIndex: 3_999 } }],
    ['has peers that do not answer now', { peers: { active: false } }],
  ])('does nothing while it %s', async (_what, { status, license, peers }) => {
    const changed = state.status.peers.map((peer) => ({ ...peer, ...peers }));
    state.status = { ...state.status, peers: changed, ...status };
    if (license === null) state.license = null;
    await run(1_000);
    expect(state.asked).toEqual([]);
  });

  it('proposes one change at a time', async () => {
    state.answer = () => new Promise(() => {});
    await run(1_000);
    expect(state.asked).toHaveLength(1);
  });

  it('retries with growing pauses after a refusal, and logs it once', async () => {
    state.answer = () => Promise.reject(refused);
    await run(10_000);
    const times = state.asked.map(([atMs]) => atMs);
    expect(times.slice(0, 6)).toEqual([100, 200, 400, 800, 1_600, 3_200]);
    expect(times.length).toBeLessThan(11);
    expect(state.logger.lines.filter(({ level }) => level === 'info')).toHaveLength(1);
    // A success resets the pause.
    state.answer = async () => {};
    const before = state.asked.length;
    await run(2_000);
    expect(state.asked.length).toBeGreaterThan(before + 2);
  });

  it('hands over if it is to be removed itself', async () => {
    state.license = { servers: ['b', 'c'].map((key) => ({ key })) } as unknown as License;
    state.status = {
      ...state.status,
      peers: state.status.peers.map((peer) => ({ ...peer, incarnation: `${peer.id}1` })),
    };
    await run(150);
    expect(state.handovers).toBe(1);
    expect(state.asked).toEqual([]);
    await run(1_000);
    expect(state.handovers).toBeLessThan(6);
  });
});
