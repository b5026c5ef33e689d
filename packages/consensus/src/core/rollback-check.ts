import type { ConfiguredMember, PeerId } from '@lic/interfaces';
import { absentIncarnation } from '@lic/interfaces/internal';
import { termAt } from './log.ts';
import { configuration, quorumSize } from './membership.ts';
import type { Acknowledged, WitnessAnswer, WitnessQuestion } from './messages.ts';
import { linkTo, send } from './outbox.ts';
import { mute } from './roles.ts';
import type { Raft, StoredLog } from './state.ts';

/** Remembers the newest acknowledgement of a member's newest incarnation. */
export function noteAcknowledged(raft: Raft, about: Acknowledged): void {
  const { witnessed } = raft.state;
  if (about.id === raft.config.self.id) return;
  const known = witnessed.get(about.id);
  const isNewer =
    known === undefined ||
    known.incarnation !== about.incarnation ||
    about.term > known.term ||
    (about.term === known.term && about.index > known.index);
  if (isNewer) witnessed.set(about.id, about);
}

/** Each member's acknowledgement, this leader's included. Sent with each round. */
export function acknowledgedByAll(raft: Raft): Acknowledged[] {
  const { state, config } = raft;
  const { durableTo } = state.log;
  const all = [
    { ...config.self, term: state.term, index: durableTo, entryTerm: Math.max(0, termAt(state.log, durableTo)) },
  ];
  for (const [id, { incarnation, match }] of state.peers) {
    // Only replies to appends prove what is on disk; replies to rounds do not.
    if (match === 0) continue;
    all.push({ id, incarnation, term: state.term, index: match, entryTerm: Math.max(0, termAt(state.log, match)) });
  }
  return all;
}

/** Tells a starting server what it has acknowledged before. */
export function onWitnessQuestion(raft: Raft, from: PeerId, message: WitnessQuestion): void {
  const known = raft.state.witnessed.get(from);
  send(raft, from, {
    type: 'witnessAnswer',
    term: raft.state.term,
    known: known?.incarnation === message.incarnation ? known : null,
  });
}

/**
 * Handles a peer's answer to the rollback check. If the disk lacks something that the peer saw acknowledged, it was
 * restored from an older copy, and the server mutes itself (I8).
 */
export function onWitnessAnswer(raft: Raft, from: PeerId, message: WitnessAnswer): void {
  const { state } = raft;
  if (message.known !== null && isRolledBack(raft, message.known)) mute(raft, 'rolledBack');
  state.toAsk.delete(from);
  maybePassRollbackCheck(raft);
}

/**
 * Whether the disk lacks something that this server has acknowledged. Within a term, acknowledged entries are never
 * removed.
 */
function isRolledBack(raft: Raft, known: Acknowledged): boolean {
  const { state, config } = raft;
  if (known.id !== config.self.id || known.incarnation !== config.self.incarnation) return false;
  if (known.term < state.provedTerm) return isMissing(state.stored, known);
  // The acknowledgement may be from this process, which still has everything that it acknowledged after its rollback
  // check.
  const onDisk = Math.max(state.log.durableTo, state.snapshot?.index ?? 0);
  return known.term > state.term || (known.term === state.term && known.index > onDisk);
}

/** Whether `known` contradicts the stored log. */
function isMissing(stored: StoredLog, known: Acknowledged): boolean {
  if (known.term !== stored.term) return known.term > stored.term;
  if (known.index > stored.last) return true;
  const term = stored.terms.findLast((each) => each.from <= known.index)?.term;
  return term !== undefined && known.entryTerm > 0 && term !== known.entryTerm;
}

/** The members that may know what this server has acknowledged: the other voters. */
export function otherVoters(members: readonly ConfiguredMember[], self: PeerId): PeerId[] {
  const found: PeerId[] = [];
  for (const { id, incarnation, voter } of members) {
    if (voter && id !== self && incarnation !== absentIncarnation) found.push(id);
  }
  return found;
}

/**
 * Adds new voters to a rollback check that has not passed yet. Removed voters are still asked, since a leader of an
 * earlier term may have removed the only voter that knows more.
 */
export function extendRollbackCheck({ config, state }: Raft, members: readonly ConfiguredMember[]): void {
  if (state.isProved) return;
  const before = otherVoters(configuration(state).members, config.self.id);
  for (const id of otherVoters(members, config.self.id)) if (!before.includes(id)) state.toAsk.add(id);
}

/** Asks the reachable peers that have not answered yet. */
export function sendRollbackChecks(raft: Raft): void {
  const { state, config } = raft;
  state.askedWitnessesAt = state.now;
  for (const id of state.toAsk) {
    if (linkTo(state, id).up)
      send(raft, id, { type: 'witnessQuestion', term: state.term, incarnation: config.self.incarnation });
  }
}

/**
 * Passes the rollback check once all peers have answered, or once enough for a quorum have answered and the wait for
 * the others is over. The server may then vote and acknowledge.
 */
export function maybePassRollbackCheck(raft: Raft): void {
  const { state, config } = raft;
  if (state.isProved) return;
  const known = otherVoters(configuration(state).members, config.self.id);
  const answered = known.filter((id) => !state.toAsk.has(id)).length;
  const isEnough = answered >= quorumSize(state) - 1 && state.now >= state.provingUntil;
  if (state.toAsk.size > 0 && !isEnough) return;
  state.isProved = true;
  state.provedTerm = state.term;
}
