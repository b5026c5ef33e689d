// Messages and servers for tests of the Raft core. Each incarnation is `<id>-1` unless a test names another.
import type { PeerId } from '@lic/interfaces';
import type { Append, AppendReply, PreVote, Round, RoundReply, VoteReply, VoteRequest } from '../core/messages.ts';
import { CoreHarness, type CoreHarnessOptions } from '../harness/core-harness.ts';

/** A server in term 1 with one entry. */
export const at1 = (options: CoreHarnessOptions = {}) => new CoreHarness({ term: 1, log: [1], ...options });

/** A request of `b` that {@link at1} grants. */
export const vote = (fields: Partial<VoteRequest> = {}): VoteRequest => ({
  type: 'vote',
  term: 2,
  lastIndex: 1,
  lastTerm: 1,
  target: 'a-1',
  transfer: false,
  incarnation: 'b-1',
  ...fields,
});

/** A request of `b` that {@link at1} grants. */
export const preVote = (fields: Partial<PreVote> = {}): PreVote => ({
  type: 'preVote',
  term: 2,
  lastIndex: 1,
  lastTerm: 1,
  target: 'a-1',
  position: 1,
  ...fields,
});

/** Grants a request for term 2. */
export const reply = (type: VoteReply['type'], from: PeerId, fields: Partial<VoteReply> = {}): VoteReply => ({
  type,
  term: 1,
  asked: 2,
  granted: true,
  leader: null,
  incarnation: `${from}-1`,
  ...fields,
});

export const append = (fields: Partial<Append> = {}): Append => ({
  type: 'append',
  term: 1,
  prevIndex: 0,
  prevTerm: 0,
  commit: 0,
  probe: false,
  entries: [],
  ...fields,
});

export const ack = (from: PeerId, match: number, term: number): AppendReply => ({
  type: 'appendReply',
  term,
  match,
  incarnation: `${from}-1`,
});

export const round = (fields: Partial<Round> = {}): Round => ({
  type: 'round',
  term: 1,
  round: 1,
  commit: 0,
  acknowledged: [],
  ...fields,
});

/** Acknowledges the latest round of `leader`. */
const roundReply = (from: PeerId, { state }: CoreHarness): RoundReply => ({
  type: 'roundReply',
  term: state.term,
  round: state.round,
  incarnation: `${from}-1`,
});

/** Server `a` as the active leader of term 2, with two entries that `b` has acknowledged. */
export function activeLeader(options: CoreHarnessOptions = {}): CoreHarness {
  const a = new CoreHarness({ term: 2, log: [1], commit: 1, role: 'leader', ...options });
  a.finishWrite();
  a.deliver('b', ack('b', 2, 2));
  a.takeAll();
  return a;
}

/** Advances a leader's time in steps of 50 ms, while `from` answer every round. */
export function answerRounds(leader: CoreHarness, forMs: number, from: readonly PeerId[]): void {
  for (let ms = 0; ms < forMs; ms += 50) {
    leader.advance(50);
    for (const id of from) leader.deliver(id, roundReply(id, leader));
  }
}

/** Delivers a request for a vote or a pre-vote, and returns whether it is granted. */
export function grants(server: CoreHarness, from: PeerId, request: PreVote | VoteRequest): boolean {
  const type = request.type === 'vote' ? 'voteReply' : 'preVoteReply';
  server.take(from, type);
  server.deliver(from, request);
  return server.take(from, type).some((message) => message.type === type && message.granted);
}

/** Advances time until the server next asks `to` for a pre-vote, and returns the wait. Infinity after 5 s. */
export function msUntilPreVote(server: CoreHarness, to: PeerId): number {
  const from = server.now;
  server.take(to, 'preVote');
  while (server.core.wakeAt() <= from + 5_000) {
    server.advance(Math.max(0, server.core.wakeAt() - server.now));
    if (server.take(to, 'preVote').length > 0) return server.now - from;
  }
  return Number.POSITIVE_INFINITY;
}
