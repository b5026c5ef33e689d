import type { ConsensusTiming } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import type { CoreHarness } from '../harness/core-harness.ts';
import { activeLeader, at1, grants, msUntilPreVote, preVote, round } from '../testing/core-messages.ts';

const plain: ConsensusTiming = { roundMs: 400, electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 4_000 };
const timing: ConsensusTiming = { ...plain, heartbeat: { intervalMs: 100, timeoutMs: 500 } };

/** Server `b`, which has just heard from its leader `a`. */
function follower(heartbeatMs: number | undefined, own: ConsensusTiming = timing): CoreHarness {
  const b = at1({ id: 'b', leader: 'a', timing: own });
  b.step({ kind: 'peerTiming', peer: 'a', heartbeatMs });
  b.deliver('a', round());
  return b;
}

it.each([
  [100, timing],
  [400, plain],
])('a leader sends a heartbeat every %i ms', (intervalMs, own) => {
  const a = activeLeader({ timing: own });
  a.advance(intervalMs - 1);
  expect(a.take('b', 'round')).toHaveLength(0);
  a.advance(1);
  expect(a.take('b', 'round')).toHaveLength(1);
});

describe.each([
  ['announces 100 ms', 500, 100, timing],
  ['announces 400 ms', 1_000, 400, timing],
  ['announces nothing, as 1.1.0', 1_000, undefined, timing],
  ['announces 100 ms to a server without short heartbeats', 1_000, 100, plain],
])('a silent leader that %s gets %i ms', (_, waitMs, heartbeatMs, own) => {
  it('until its follower asks for pre-votes', () => {
    expect(msUntilPreVote(follower(heartbeatMs, own), 'c')).toBe(waitMs);
  });

  it('until its follower grants one', () => {
    const b = follower(heartbeatMs, own);
    const request = preVote({ target: 'b-1', position: 0 });
    b.advance(waitMs - 1);
    expect(grants(b, 'c', request)).toBe(false);
    b.advance(1);
    expect(grants(b, 'c', request)).toBe(true);
  });
});

it("the wait follows the current leader's latest announcement", () => {
  const b = follower(100);
  b.step({ kind: 'peerTiming', peer: 'c', heartbeatMs: 100 });
  b.step({ kind: 'peerTiming', peer: 'a', heartbeatMs: undefined });
  expect(msUntilPreVote(b, 'c')).toBe(1_000);
  b.deliver('c', round({ term: 2 }));
  expect(msUntilPreVote(b, 'a')).toBe(500);
});

it('a command that blocks for longer than a heartbeat interval suspends the timeout', () => {
  const b = follower(100);
  b.step({ kind: 'stalled', forMs: 400 });
  expect(msUntilPreVote(b, 'c')).toBe(4_400);
});
