import type { PeerId } from '@lic/interfaces';
import { lastIndex } from './log.ts';
import type { Message } from './messages.ts';
import type { LinkState, Raft, RaftState } from './state.ts';

/** The state of the link to `peer`, which counts as up at first. */
export function linkTo(state: RaftState, peer: PeerId): LinkState {
  let link = state.links.get(peer);
  if (link === undefined) {
    link = { up: true, congested: false, askedAt: null, incarnation: null };
    state.links.set(peer, link);
  }
  return link;
}

/** Sends immediately, if the link is up. */
export function send(raft: Raft, to: PeerId, message: Message): void {
  if (linkTo(raft.state, to).up) raft.state.outbox.push({ to, message });
}

/** Whether there is unstable state that has not been passed to the store yet. */
export function isDirty(state: RaftState): boolean {
  const vote = state.write?.vote ?? state.saved;
  return (
    state.term !== vote.term ||
    state.votedFor !== vote.votedFor ||
    state.log.resetTo !== null ||
    state.log.savedTo < lastIndex(state.log)
  );
}

/** Sends once the current state is on disk: for votes, and requests for them. */
export function sendAfterWrite(raft: Raft, to: PeerId, message: Message): void {
  const { state } = raft;
  if (isDirty(state)) state.held.push({ after: state.writeId + 1, out: { to, message } });
  else if (state.write !== null) state.held.push({ after: state.write.id, out: { to, message } });
  else send(raft, to, message);
}

/** Sends the messages that waited for writes up to `id`. */
export function releaseHeld(raft: Raft, id: number): void {
  const { held } = raft.state;
  while (held.length > 0 && held[0]!.after <= id) {
    const { out } = held.shift()!;
    send(raft, out.to, out.message);
  }
}
