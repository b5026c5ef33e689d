import type { PeerId } from '@lic/interfaces';
import { graceEnd, leaderExpiresAt, leaderSilentAt, restartTimer, restartTimerShort } from './election-timer.ts';
import { isAboveFloors, meetsFloors } from './floors.ts';
import { invariant } from './invariant.ts';
import { isUpToDate, lastIndex, lastTerm } from './log.ts';
import { configuration, isVoter, quorumSize } from './membership.ts';
import type { PreVote, TimeoutNow, VoteReply, VoteRequest } from './messages.ts';
import { linkTo, send, sendAfterWrite } from './outbox.ts';
import { becomeFollower, becomeLeader, endFastRetries, isMuted, setLeader } from './roles.ts';
import { maybePassRollbackCheck, noteAcknowledged, sendRollbackChecks } from './rollback-check.ts';
import type { Raft, RaftState } from './state.ts';

/**
 * The interval at which a follower that has lost its link to the leader repeats a rejected pre-vote
 * (guarantee F3 Detecting a loss).
 */
export const preVoteRetryMs = 20;

/** Whether one write has taken longer than the maximum election timeout. */
export function isDiskStalled(raft: Raft): boolean {
  const { state } = raft;
  return state.write !== null && state.now - state.write.at > raft.config.timing.electionTimeoutMaxMs;
}

/**
 * Whether this server may vote, and could make a vote durable now. Raft assumes that a disk forgets no vote, but one
 * that was restored from a copy does. `isProved` says that the rollback check has found no such loss.
 */
function canVote(raft: Raft): boolean {
  return raft.state.isProved && !isMuted(raft.state) && raft.state.disk === 'well' && !isDiskStalled(raft);
}

/**
 * Whether this server may campaign at all (etcd: `promotable`). A server that is not `electable` may too, but it waits
 * longer.
 */
function canCampaign(raft: Raft): boolean {
  const { state, config } = raft;
  return canVote(raft) && isVoter(state, config.self.id, config.self.incarnation);
}

/**
 * Whether this server has cast a vote that is not on disk yet. Until it is, the server neither begins nor supports
 * another election: on slow disks, each election would end the one before it.
 */
function isStoringVote({ term, votedFor, saved }: RaftState): boolean {
  return votedFor !== null && (saved.term !== term || saved.votedFor !== votedFor);
}

/** When this server campaigns. A server that is not electable waits until no other server seems to win. */
export function electionAt(raft: Raft): number {
  const { state } = raft;
  if (!canCampaign(raft) || isStoringVote(state)) return Number.POSITIVE_INFINITY;
  const timer = Math.max(state.timerFrom, graceEnd(state) - raft.config.timing.electionTimeoutMinMs) + state.timeoutMs;
  if (state.electable) return Math.min(timer, state.now < state.urgentUntil ? state.askAt : Number.POSITIVE_INFINITY);
  if (state.leader !== null) return Number.POSITIVE_INFINITY;
  return Math.max(timer, state.leaderlessSince + raft.config.timing.electionTimeoutMaxMs);
}

/**
 * Whether a message from the leader arrived within the minimum election timeout (etcd: `inLease`). If so, neither
 * pre-votes nor votes are granted (thesis 4.2.3).
 */
function hasRecentLeader(raft: Raft): boolean {
  const { state } = raft;
  if (state.role === 'leader' || state.now < graceEnd(state)) return true;
  return state.leader !== null && state.now < leaderSilentAt(raft);
}

/**
 * When a follower treats its leader's silence like a closed link. It needs no random wait: the other follower grants
 * the pre-vote only once it misses the leader too, and precedence prevents a split vote.
 */
export function leaderMissedAt(raft: Raft): number {
  const { state } = raft;
  const hasHeardLeader = state.leader !== null && state.heardAt > Number.NEGATIVE_INFINITY;
  if (!hasHeardLeader || !state.electable || !canCampaign(raft)) return Number.POSITIVE_INFINITY;
  return Math.max(leaderSilentAt(raft), graceEnd(state));
}

/** Handles a tick of a follower or candidate. */
export function tickElection(raft: Raft): void {
  const { state } = raft;
  if (state.now >= leaderMissedAt(raft)) beginFastRetries(raft);
  if (state.now > leaderExpiresAt(raft)) setLeader(state, null);
  const isRollbackCheckUnanswered = state.toAsk.size > 0;
  if (isRollbackCheckUnanswered && state.now >= state.askedWitnessesAt + raft.config.timing.electionTimeoutMinMs)
    sendRollbackChecks(raft);
  maybePassRollbackCheck(raft);
  if (state.now < electionAt(raft)) return;
  state.askAt = Number.POSITIVE_INFINITY;
  if (state.now >= state.timerFrom + state.timeoutMs) restartTimer(raft);
  preCampaign(raft);
}

/**
 * Handles the loss of the link to the leader: starts the PreVote phase immediately (guarantee F3
 * Detecting a loss).
 */
export function forgetLeader(raft: Raft, peer: PeerId): void {
  const { state } = raft;
  if (state.role === 'leader' || state.leader !== peer) return;
  setLeader(state, null);
  beginFastRetries(raft);
  tickElection(raft);
}

/**
 * Makes a pre-vote due without a wait for the election timer. A silent leader stays known, so that one late round
 * disturbs no client of this server.
 */
function beginFastRetries(raft: Raft): void {
  const { state } = raft;
  state.heardAt = Number.NEGATIVE_INFINITY;
  state.urgentUntil = state.now + raft.config.timing.electionTimeoutMaxMs;
  state.askAt = grantRefused(raft) ? state.now + preVoteRetryMs : state.now;
}

function forEachOtherVoter(raft: Raft, ask: (id: PeerId, incarnation: string) => void): void {
  for (const member of configuration(raft.state).members) {
    if (!member.voter || member.id === raft.config.self.id) continue;
    const link = linkTo(raft.state, member.id);
    link.askedAt ??= raft.state.now;
    ask(member.id, member.incarnation);
  }
}

function preCampaign(raft: Raft): void {
  const { state, config } = raft;
  state.role = 'preCandidate';
  state.precedenceUntil ??= state.now + config.timing.electionTimeoutMinMs;
  state.votes.clear();
  state.votes.set(config.self.id, true);
  if (quorumSize(state) === 1) {
    campaign(raft, false);
    return;
  }
  forEachOtherVoter(raft, (id, target) => sendPreVote(raft, id, target));
}

function sendPreVote(raft: Raft, to: PeerId, target: string): void {
  const { state } = raft;
  const end = { lastIndex: lastIndex(state.log), lastTerm: lastTerm(state.log) };
  send(raft, to, { type: 'preVote', term: state.term + 1, ...end, target, position: state.position });
}

/** Becomes a candidate. The vote requests are sent once this server's own vote and all its entries are on disk. */
function campaign(raft: Raft, transfer: boolean): void {
  const { state, config } = raft;
  becomeFollower(raft, state.term + 1, null);
  state.role = 'candidate';
  state.votedFor = config.self.id;
  state.transferCampaign = transfer;
  endFastRetries(state);
  restartTimer(raft);
  const end = { lastIndex: lastIndex(state.log), lastTerm: lastTerm(state.log) };
  forEachOtherVoter(raft, (id, target) => {
    sendAfterWrite(raft, id, {
      type: 'vote',
      term: state.term,
      ...end,
      target,
      transfer,
      incarnation: config.self.incarnation,
    });
  });
}

/** Counts this server's own vote if it is on disk. */
export function countOwnVote(raft: Raft): void {
  const { state, config } = raft;
  if (state.role !== 'candidate' || state.saved.term !== state.term || state.saved.votedFor !== config.self.id) return;
  if (!isVoter(state, config.self.id, config.self.incarnation)) return;
  state.votes.set(config.self.id, true);
  tallyVotes(raft);
}

function grantedVotes(state: RaftState): number {
  return [...state.votes.values()].filter((granted) => granted).length;
}

/** Counts the votes that are granted or may still be. No answer comes over a link that is down. */
function possibleVotes({ state, config }: Raft): number {
  const mayAnswer = (id: PeerId): boolean => id === config.self.id || linkTo(state, id).up;
  return configuration(state).members.filter(({ id, voter }) => voter && (state.votes.get(id) ?? mayAnswer(id))).length;
}

function tallyVotes(raft: Raft): void {
  const { state } = raft;
  const quorum = quorumSize(state);
  if (grantedVotes(state) >= quorum) {
    if (!isAboveFloors(state)) return;
    if (state.role === 'preCandidate') campaign(raft, false);
    else becomeLeader(raft);
    return;
  }
  if (state.role === 'candidate' && possibleVotes(raft) < quorum) {
    // A split vote: the better rank tries again first, without waiting a whole timeout.
    becomeFollower(raft, state.term, null);
    restartTimerShort(raft);
  }
}

/** Replies to a pre-vote. Resets no timer. */
export function onPreVote(raft: Raft, from: PeerId, message: PreVote): void {
  const { state } = raft;
  const granted = answerPreVote(raft, from, message);
  if (granted && state.role === 'preCandidate' && message.position < state.position) deferToBetterRank(raft);
  if (!granted && state.leader !== null) noteRefused(raft, from, message);
  if (hasPrecedence(raft, message)) countCrossingPreVote(raft, from, message);
  // The sender has lost the leader by now, so it can grant what it has rejected or missed before.
  if (hasPrecedence(raft, message))
    forEachOtherVoter(raft, (id, target) => {
      if (id === from) sendPreVote(raft, id, target);
    });
}

/**
 * Counts the pre-vote request of a worse rank as its grant, which saves up to half a round trip: the sender has lost the
 * leader too, and has the same log and term. Unlike a grant, the request does not prove that this server's messages
 * arrive, or that the sender's floors accept it. So it counts only during the fast retries, which the first campaign
 * ends: a server that can't win raises the term at most once for each loss of a leader.
 */
function countCrossingPreVote(raft: Raft, from: PeerId, message: PreVote): void {
  const { state, config } = raft;
  const isSameElection = message.term === state.term + 1 && message.target === config.self.incarnation;
  const isFromVoter = configuration(state).members.some(({ id, voter }) => voter && id === from);
  if (state.now >= state.urgentUntil || !isSameElection || !isFromVoter) return;
  state.votes.set(from, true);
  tallyVotes(raft);
}

/**
 * Whether this pre-candidate goes before another one, which has a worse rank and the same log. If their requests cross
 * and both are granted, both servers campaign and split the vote, and no fixed wait prevents that on every network.
 * Precedence ends after one election timeout, because this server may be unable to win.
 */
function hasPrecedence(raft: Raft, message: PreVote): boolean {
  const { state } = raft;
  const mayWin = state.role === 'preCandidate' && state.electable && canCampaign(raft);
  const isBetter = state.position < message.position && hasSameLogEnd(state, message);
  const isBehind = message.term > state.term + 1;
  return mayWin && isBetter && !isBehind && state.now < (state.precedenceUntil ?? Number.NEGATIVE_INFINITY);
}

function hasSameLogEnd({ log }: RaftState, message: PreVote): boolean {
  return message.lastIndex === lastIndex(log) && message.lastTerm === lastTerm(log);
}

/** Sends the reply to a pre-vote, and returns whether it was granted. */
function answerPreVote(raft: Raft, from: PeerId, message: PreVote): boolean {
  const { state, config } = raft;
  const inLease = hasRecentLeader(raft);
  const granted =
    canVote(raft) &&
    !inLease &&
    !isStoringVote(state) &&
    message.target === config.self.incarnation &&
    message.term > state.term &&
    isUpToDate(state.log, message) &&
    meetsFloors(state, message) &&
    !hasPrecedence(raft, message);
  const leader = !granted && inLease ? state.leader : null;
  const { incarnation } = config.self;
  send(raft, from, { type: 'preVoteReply', term: state.term, asked: message.term, granted, leader, incarnation });
  return granted;
}

/** Remembers the best-ranked pre-vote that was rejected, for as long as its sender may still be campaigning. */
function noteRefused(raft: Raft, from: PeerId, message: PreVote): void {
  const { state } = raft;
  const { refused } = state;
  const isBetter =
    refused === null || refused.from === from || !isFresh(raft) || message.position < refused.message.position;
  if (isBetter) state.refused = { from, message, at: state.now };
}

/** Whether the sender of the rejected pre-vote may still be campaigning. It asks again only once in a round trip. */
function isFresh({ state, config }: Raft): boolean {
  return state.refused !== null && state.now - state.refused.at <= config.timing.electionTimeoutMinMs;
}

/**
 * Grants a pre-vote that was rejected because this server had not lost the leader yet, if its sender has the better
 * rank or the longer log. Otherwise this server would campaign first, and either win against the better rank or lose
 * for its shorter log. Returns whether it was granted; this server then waits a moment.
 */
function grantRefused(raft: Raft): boolean {
  const { state } = raft;
  const { refused } = state;
  const isWaiting = refused !== null && isFresh(raft);
  state.refused = null;
  if (!isWaiting) return false;
  const { from, message } = refused;
  const isAhead = !hasSameLogEnd(state, message) && isUpToDate(state.log, message);
  return (message.position < state.position || isAhead || !state.electable) && answerPreVote(raft, from, message);
}

/**
 * Waits a moment for a better-ranked server. On a slow network the wait ends too early, and that server's precedence
 * prevents a split vote.
 */
function deferToBetterRank(raft: Raft): void {
  const { state } = raft;
  state.role = 'follower';
  state.votes.clear();
  if (state.now < state.urgentUntil) state.askAt = state.now + preVoteRetryMs;
}

/** Replies to a vote request. A granted vote is sent only after it is on disk. Rank does not matter. */
export function onVote(raft: Raft, from: PeerId, message: VoteRequest): void {
  const { state, config } = raft;
  const inLease = hasRecentLeader(raft) && !message.transfer;
  noteTerm(raft, from, message.incarnation, message.term);
  if (!inLease && message.term > state.term) becomeFollower(raft, message.term, null);
  const granted =
    !inLease &&
    canVote(raft) &&
    message.target === config.self.incarnation &&
    message.term === state.term &&
    (state.votedFor === from || (state.votedFor === null && state.leader === null)) &&
    isUpToDate(state.log, message) &&
    meetsFloors(state, message);
  const reply: VoteReply = {
    type: 'voteReply',
    term: state.term,
    asked: message.term,
    granted,
    leader: inLease ? state.leader : null,
    incarnation: config.self.incarnation,
  };
  if (!granted) {
    // A rival in the same term may split the vote, so the long wait for a slow voter ends.
    if (state.role === 'candidate' && message.term === state.term) restartTimer(raft);
    send(raft, from, reply);
    return;
  }
  invariant(state.votedFor === null || state.votedFor === from, `a second vote in term ${state.term}, for ${from}`);
  if (state.role === 'preCandidate') becomeFollower(raft, state.term, state.leader);
  state.votedFor = from;
  restartTimer(raft);
  endFastRetries(state);
  sendAfterWrite(raft, from, reply);
}

export function onVoteReply(raft: Raft, from: PeerId, message: VoteReply): void {
  const { state } = raft;
  linkTo(state, from).incarnation = message.incarnation;
  if (message.type === 'voteReply' && message.granted) noteTerm(raft, from, message.incarnation, message.term);
  if (message.term > state.term) becomeFollower(raft, message.term, null);
  learnLeader(raft, message);
  const asking = message.type === 'preVoteReply' ? 'preCandidate' : 'candidate';
  const asked = message.type === 'preVoteReply' ? state.term + 1 : state.term;
  if (state.role !== asking || message.asked !== asked || !isVoter(state, from, message.incarnation)) return;
  state.votes.set(from, message.granted);
  tallyVotes(raft);
}

/** Records that a peer has `term` on disk, which its vote or its vote request in that term proves. */
function noteTerm(raft: Raft, id: PeerId, incarnation: string, term: number): void {
  noteAcknowledged(raft, { id, incarnation, term, index: 0, entryTerm: 0 });
}

/**
 * Learns the leader from a rejection, so that clients can be redirected. Retries soon if this server's own link to the
 * leader broke.
 */
function learnLeader(raft: Raft, message: VoteReply): void {
  const { state } = raft;
  if (message.leader === null || state.role === 'leader') return;
  if (message.term === state.term && message.leader !== raft.config.self.id) setLeader(state, message.leader);
  if (state.now < state.urgentUntil) state.askAt = state.now + preVoteRetryMs;
}

/** Campaigns immediately, because the leader transfers leadership to this server. */
export function onTimeoutNow(raft: Raft, from: PeerId, message: TimeoutNow): void {
  const { state } = raft;
  if (message.term !== state.term || state.role !== 'follower' || state.leader !== from) return;
  if (state.electable && canCampaign(raft)) campaign(raft, true);
}
