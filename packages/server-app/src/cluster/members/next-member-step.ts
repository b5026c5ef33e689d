import type { ConfiguredMember, PeerId } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';

/** The progress of another server, as the leader knows it. */
export interface AnsweredPeer {
  readonly id: PeerId;
  /** The incarnation with which it has answered; empty if it has not. */
  readonly incarnation: string;
  /** It answers, and lacks only what is being replicated. */
  readonly isCaughtUp: boolean;
}

/** The facts by which the leader chooses the next step. */
export interface MemberFacts {
  readonly self: PeerId;
  /** The committed configuration. */
  readonly members: readonly ConfiguredMember[];
  /** The keys of the applied license's servers. */
  readonly servers: readonly PeerId[];
  readonly peers: readonly AnsweredPeer[];
}

/**
 * One step from the active configuration towards the applied license:
 *
 * - `readmit`: a voter with a lost disk counts again, with the incarnation of its new directory.
 * - `learn`: a new server becomes a learner.
 * - `remove`: a voter that the license no longer names loses its vote.
 * - `admit`: a learner becomes a voter.
 * - `forget`: a learner that the license no longer names is removed.
 * - `follow`: with a shared log, the servers of the license are the candidates for leadership.
 * - `handOver`: this server is to be removed, and transfers leadership first. The configuration stays.
 */
export type MemberStep =
  | {
      readonly kind: 'readmit' | 'learn' | 'remove' | 'admit' | 'forget' | 'follow';
      readonly server: PeerId;
      readonly members: readonly ConfiguredMember[];
    }
  | { readonly kind: 'handOver'; readonly server: PeerId };

/**
 * The next step; null if none is due or possible (guarantee M4 Members and M3 Lost disks). A new
 * server catches up as a learner, then the old one is removed, then the new one gets its vote. Each step changes one
 * voter at most, and is only taken while the servers that have to acknowledge it answer.
 */
export function nextMemberStep(facts: MemberFacts): MemberStep | null {
  return (
    readmit(facts, (id) => facts.servers.includes(id)) ??
    forget(facts) ??
    learn(facts) ??
    admit(facts) ??
    remove(facts) ??
    readmit(facts, () => true)
  );
}

/** Both other servers have to acknowledge a readmission: the readmitted server does not count (I8). */
function readmit(facts: MemberFacts, isMeant: (id: PeerId) => boolean): MemberStep | null {
  const { self, members } = facts;
  const voters = members.filter(({ voter }) => voter);
  for (const { id, incarnation } of voters) {
    const peer = answered(facts, id);
    if (id === self || !isMeant(id) || peer?.isCaughtUp !== true || peer.incarnation === incarnation) continue;
    if (voters.some((other) => other.id !== id && !isHere(facts, other))) continue;
    const renewed = { id, incarnation: peer.incarnation, voter: true };
    return { kind: 'readmit', server: id, members: members.map((member) => (member.id === id ? renewed : member)) };
  }
  return null;
}

function forget({ members, servers }: MemberFacts): MemberStep | null {
  const left = members.find(({ id, voter }) => !voter && !servers.includes(id));
  if (left === undefined) return null;
  return { kind: 'forget', server: left.id, members: members.filter(({ id }) => id !== left.id) };
}

/** A learner does not count, so its incarnation may be unknown until it answers. */
function learn({ members, servers }: MemberFacts): MemberStep | null {
  const server = servers.find((key) => members.every(({ id }) => id !== key));
  if (server === undefined) return null;
  const learner = { id: server, incarnation: absentIncarnation, voter: false };
  return { kind: 'learn', server, members: [...members, learner] };
}

/**
 * Admits a learner if there are fewer voters than licensed servers, or if the only voter is being replaced and needs a
 * successor.
 */
function admit(facts: MemberFacts): MemberStep | null {
  const { members, servers } = facts;
  const voters = members.filter(({ voter }) => voter);
  const isReplacingOnly = voters.length === 1 && !servers.includes(voters[0]?.id ?? '');
  if (voters.length >= servers.length && !isReplacingOnly) return null;
  const server = readyLearner(facts);
  const peer = server === undefined ? undefined : answered(facts, server);
  if (server === undefined || peer === undefined) return null;
  const admitted = { id: server, incarnation: peer.incarnation, voter: true };
  const next = members.map((member) => (member.id === server ? admitted : member));
  return hasQuorum(facts, members) && hasQuorum(facts, next) ? { kind: 'admit', server, members: next } : null;
}

function remove(facts: MemberFacts): MemberStep | null {
  const { self, members, servers } = facts;
  const voters = members.filter(({ voter }) => voter);
  const old = voters.find(({ id }) => !servers.includes(id));
  if (old === undefined || voters.length === 1 || voters.length < servers.length) return null;
  // A voter is not removed before its successor is ready.
  const isReplaced = voters.filter(({ id }) => servers.includes(id)).length === servers.length;
  if (!isReplaced && readyLearner(facts) === undefined) return null;
  const next = members.filter(({ id }) => id !== old.id);
  const rest = voters.filter(({ id }) => id !== old.id);
  if (old.id === self) return rest.some((voter) => isHere(facts, voter)) ? { kind: 'handOver', server: self } : null;
  return hasQuorum(facts, next) && hasQuorum(facts, members) ? { kind: 'remove', server: old.id, members: next } : null;
}

function readyLearner(facts: MemberFacts): PeerId | undefined {
  return facts.members.find(
    ({ id, voter }) => !voter && facts.servers.includes(id) && answered(facts, id)?.isCaughtUp === true,
  )?.id;
}

function answered({ peers }: MemberFacts, id: PeerId): AnsweredPeer | undefined {
  const peer = peers.find((each) => each.id === id);
  return peer === undefined || peer.incarnation === '' ? undefined : peer;
}

/** Whether a voter answers with the configured incarnation. */
function isHere(facts: MemberFacts, { id, incarnation }: ConfiguredMember): boolean {
  if (id === facts.self) return true;
  const peer = answered(facts, id);
  return peer?.isCaughtUp === true && peer.incarnation === incarnation;
}

function hasQuorum(facts: MemberFacts, members: readonly ConfiguredMember[]): boolean {
  const voters = members.filter(({ voter }) => voter);
  return voters.filter((voter) => isHere(facts, voter)).length > voters.length / 2;
}
