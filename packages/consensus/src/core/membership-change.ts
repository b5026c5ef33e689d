import type { ConfiguredMember, PeerId } from '@lic/interfaces';
import { encodeConfiguration, membersMax } from '../wire/configuration.ts';
import { appendEntry, lastIndex } from './log.ts';
import { adoptConfiguration, configuration, isChanging } from './membership.ts';
import { alignProgress } from './progress.ts';
import type { Progress, Raft } from './state.ts';

/** The result of a requested configuration change. */
export type MembersAnswer =
  /** Accepted: the entry at this index has the configuration. */
  | { readonly index: number }
  /** Refused, with the reason as the end of a sentence. */
  | { readonly refused: string }
  /** Only the active leader changes the configuration. */
  | 'not-in-control';

/**
 * Appends a configuration change, which takes effect immediately (thesis 4.1). The same rules readmit a server that has
 * lost its disk (packages/consensus/README.md, Members).
 */
export function changeMembers(raft: Raft, members: readonly ConfiguredMember[]): MembersAnswer {
  const { state } = raft;
  if (state.role !== 'leader' || state.controlTerm !== state.term) return 'not-in-control';
  const current = configuration(state);
  if (isSame(current.members, members)) return { index: current.index };
  const refused = whyRefused(raft, members);
  if (refused !== null) return { refused };
  const index = lastIndex(state.log) + 1;
  appendEntry(state.log, { index, term: state.term, kind: 'config', data: encodeConfiguration(members) });
  adoptConfiguration(state, { index, members: members.map((member) => ({ ...member })) });
  alignProgress(raft);
  return { index };
}

function isSame(a: readonly ConfiguredMember[], b: readonly ConfiguredMember[]): boolean {
  const isIn = (list: readonly ConfiguredMember[], { id, incarnation, voter }: ConfiguredMember) =>
    list.some((each) => each.id === id && each.incarnation === incarnation && each.voter === voter);
  return a.length === b.length && a.every((member) => isIn(b, member)) && b.every((member) => isIn(a, member));
}

function whyRefused(raft: Raft, members: readonly ConfiguredMember[]): string | null {
  const { state, config } = raft;
  if (isChanging(state)) return `the previous change (entry ${configuration(state).index}) is not committed yet`;
  if (state.transfer !== null) return `control is being handed to ${state.transfer.to}`;
  if (members.length > membersMax) return `there would be ${members.length} members; the limit is ${membersMax}`;
  if (new Set(members.map(({ id }) => id)).size < members.length) return 'a member is listed twice';
  const before = voters(configuration(state).members);
  const after = voters(members);
  const isIn = (list: readonly ConfiguredMember[], { id, incarnation }: ConfiguredMember) =>
    list.some((each) => each.id === id && each.incarnation === incarnation);
  if (!isIn(after, { ...config.self, voter: true })) return 'this server would lose its vote; hand control over first';
  const removed = before.filter((member) => !isIn(after, member));
  const added = after.filter((member) => !isIn(before, member));
  const isOneStep =
    removed.length + added.length <= 1 ||
    (removed.length === 1 && added.length === 1 && removed[0]!.id === added[0]!.id);
  if (!isOneStep) return 'more than one voter would differ; change one at a time';
  const [newcomer] = added;
  if (newcomer === undefined) return null;
  const others = before.filter(({ id }) => id !== newcomer.id && id !== config.self.id);
  return whyNotPromotable(raft, newcomer) ?? (removed.length === 0 ? null : whyNotReadmitted(raft, newcomer, others));
}

function voters(members: readonly ConfiguredMember[]): ConfiguredMember[] {
  return members.filter((member) => member.voter);
}

/** Why a server can't become a voter yet; null if it can. */
function whyNotPromotable(raft: Raft, { id, incarnation }: ConfiguredMember): string | null {
  const { state, config } = raft;
  const progress = state.peers.get(id);
  if (progress === undefined) return `${id} is not a member yet; add it as a learner first`;
  if (progress.incarnation !== incarnation || state.now - progress.answeredAt > config.timing.electionTimeoutMaxMs)
    return `${id} is not responding with incarnation ${incarnation}`;
  // The server must have at least the term's first entry: a server that has acknowledged nothing in this term may not
  // have passed its rollback check.
  const needed = Math.max(state.roundCommit, state.termStart);
  if (progress.match < needed) return `${id} is not caught up: it has the log up to ${progress.match} of ${needed}`;
  return null;
}

/**
 * Why a new incarnation can't replace the old one yet; null if it can. Every other voter must have acknowledged a round
 * that began after the new incarnation's first reply. Each of these voters was still in this term then, so none of them
 * has, or ever gets, a vote of the old incarnation for a later term (I8).
 */
function whyNotReadmitted(raft: Raft, newcomer: ConfiguredMember, others: readonly ConfiguredMember[]): string | null {
  const { heardRound } = raft.state.peers.get(newcomer.id)!;
  const hasAnswered = (progress: Progress | undefined, incarnation: string) =>
    progress !== undefined && progress.incarnation === incarnation && progress.round > heardRound;
  const missing: PeerId[] = [];
  for (const { id, incarnation } of others) if (!hasAnswered(raft.state.peers.get(id), incarnation)) missing.push(id);
  if (missing.length === 0) return null;
  return `${missing.join(' and ')} must respond again, because ${newcomer.id} rejoined with incarnation ${newcomer.incarnation}`;
}
