import type { LogEntry, Member, SnapshotMeta, Vote } from '@lic/interfaces';
import { encodeConfiguration } from '../wire/configuration.ts';
import { currentVote, type RaftStart, storedConfigurations, storedLog } from './initial-state.ts';
import { lastIndex } from './log.ts';

/** The writes of `lic recover` before the server takes part again. */
export interface RecoveryWrite {
  /** The snapshot to pass to `LogStore.resetTo` before the rest is written, if the log does not follow it. */
  readonly reset: SnapshotMeta | null;
  readonly vote: Vote;
  readonly entry: LogEntry;
}

/**
 * Makes `self` the only member, in a new term in which it has voted for itself, so that no other server can lead that
 * term. Uncommitted entries stay, and are committed with the new configuration. Returns null if that was done already.
 */
export function recoveryWrite(
  self: Member,
  start: Pick<RaftStart, 'vote' | 'snapshot' | 'entries' | 'members'>,
): RecoveryWrite | null {
  const only = { ...self, voter: true };
  const { members } = storedConfigurations(start).at(-1)!;
  const [member] = members;
  if (members.length === 1 && member!.id === self.id && member!.incarnation === self.incarnation && member!.voter)
    return null;
  const log = storedLog(start);
  const term = currentVote(start.vote, log).term + 1;
  return {
    reset: log.resetTo,
    vote: { term, votedFor: self.id },
    entry: { index: lastIndex(log) + 1, term, kind: 'config', data: encodeConfiguration([only]) },
  };
}
