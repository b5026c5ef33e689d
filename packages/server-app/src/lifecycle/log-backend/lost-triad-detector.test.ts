import type { ConsensusStatus } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it, vi } from 'vitest';
import { hasLostTriad, LostTriadDetector, type LostTriadFacts } from './lost-triad-detector.ts';
import { isRolledBack } from './rolled-back.ts';

const status: ConsensusStatus = {
  state: 'learner',
  term: 0,
  leader: null,
  commitIndex: 0,
  appliedIndex: 0,
  lastIndex: 0,
  peers: [],
  members: [{ id: 'a', incarnation: 'a1', voter: true }],
  isChangingMembers: false,
  trouble: null,
};
const self = { id: 'b', incarnation: 'b1' };
const lost: LostTriadFacts = { self, status, refusals: [{ code: 'PEER_SAYS_OTHER_INSTANCE' }] };
const named = (incarnation: string) => ({ ...status, members: [{ ...self, incarnation, voter: true }] });

describe('a new directory has lost its triad', () => {
  it.each<[string, Partial<LostTriadFacts>, boolean]>([
    ['where a peer reports another instance', {}, true],
    ['where it refuses the peer as another instance', { refusals: [{ code: 'OTHER_INSTANCE' }] }, true],
    ['where it is named under another incarnation', { status: named('b0') }, true],
    ['not where it is refused for other reasons', { refusals: [{ code: 'UNKNOWN_KEY' }] }, false],
    ['not where it has something of it', { status: { ...status, lastIndex: 1 } }, false],
    ['not where it knows a leader', { status: { ...status, leader: 'a' } }, false],
    ['not where it is counted on', { status: named('b1') }, false],
  ])('%s', (_what, changes, isLost) => {
    expect(hasLostTriad({ ...lost, ...changes })).toBe(isLost);
  });

  it('not while an operator has tied it to its instance', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const onLost = vi.fn();
    new LostTriadDetector({
      runtime: world.runtime('b'),
      roundMs: 100,
      facts: () => lost,
      isTied: () => true,
      onLost,
    }).start();
    await world.run({ forMs: 10_000 });
    expect(onLost).not.toHaveBeenCalled();
  });

  it('and is notified once, and not after it was stopped', async () => {
    const world = createVirtualWorld({ seed: 1 });
    let losses = 0;
    let refusals: LostTriadFacts['refusals'] = [];
    const facts = () => ({ ...lost, refusals });
    const parts = { runtime: world.runtime('b'), roundMs: 100, facts, onLost: () => void losses++ };
    const watch = new LostTriadDetector(parts);
    watch.start();
    await world.run({ forMs: 10_000 });
    expect(losses).toBe(0);
    refusals = lost.refusals;
    await world.run({ forMs: 10_000 });
    expect(losses).toBe(1);
    watch.stop();
    const stopped = new LostTriadDetector(parts);
    stopped.start();
    stopped.stop();
    await world.run({ forMs: 10_000 });
    expect(losses).toBe(1);
  });
});

it.each<[string, Partial<ConsensusStatus>, boolean]>([
  ['it is counted on, and takes no part', {}, true],
  ['not where all is well', { trouble: null }, false],
  ['not where it is damaged: nobody counts on what it is now', { members: named('b0').members }, false],
  ['not where its disk has failed', { state: 'isolated' }, false],
])('a directory is rolled back where %s', (_when, changes, expected) => {
  expect(isRolledBack({ ...named('b1'), trouble: 'older', ...changes }, self)).toBe(expected);
});
