import type { LogEntry, Member, SnapshotMeta, Vote } from '@lic/interfaces';
import { decodeConfiguration } from '../wire/configuration.ts';
import { restartTimerShort } from './election-timer.ts';
import { violated } from './invariant.ts';
import { lastIndex, lastTerm } from './log.ts';
import { configuration } from './membership.ts';
import { maybePassRollbackCheck, otherVoters } from './rollback-check.ts';
import type { Configuration, RaftConfig, RaftLog, RaftState, StoredLog } from './state.ts';

/** The initial state of a core. */
export interface RaftStart {
  readonly vote: Vote;
  readonly snapshot?: SnapshotMeta | undefined;
  readonly entries: readonly LogEntry[];
  readonly members: readonly Member[];
  /** The start time, in monotonic milliseconds. */
  readonly now: number;
  /** Seed of the random parts of election timeouts. */
  readonly seed: number;
  /** This server's position among the members by rank, from 0. */
  readonly position: number;
}

/** The log as stored. Entries that do not follow the snapshot are dropped, also from the store. */
export function storedLog(start: Pick<RaftStart, 'snapshot' | 'entries'>): RaftLog {
  const { snapshot, entries } = start;
  const first = entries[0];
  const log = { savedTo: 0, durableTo: 0, resetTo: null, resets: 0 };
  if (first === undefined && snapshot === undefined) return { ...log, baseIndex: 0, baseTerm: 0, entries: [] };
  const end = entries.length === 0 ? 0 : entries[entries.length - 1]!.index;
  if (snapshot === undefined)
    return { ...log, baseIndex: 0, baseTerm: 0, entries: [...entries], savedTo: end, durableTo: end };
  const atSnapshot = entries.find((entry) => entry.index === snapshot.index);
  const follows = first?.index === snapshot.index + 1 || atSnapshot?.term === snapshot.term;
  if (!follows) {
    const resetTo = first === undefined ? null : snapshot;
    const savedTo = snapshot.index;
    const durableTo = resetTo === null ? savedTo : 0;
    return { ...log, baseIndex: snapshot.index, baseTerm: snapshot.term, entries: [], savedTo, durableTo, resetTo };
  }
  const kept = { ...log, savedTo: end, durableTo: end };
  if (first!.index > snapshot.index)
    return { ...kept, baseIndex: snapshot.index, baseTerm: snapshot.term, entries: [...entries] };
  if (first!.index === 1) return { ...kept, baseIndex: 0, baseTerm: 0, entries: [...entries] };
  // The term before the first entry is unknown, so the first entry becomes the base.
  return { ...kept, baseIndex: first!.index, baseTerm: first!.term, entries: entries.slice(1) };
}

/**
 * Asserts that the stored entries have no gap, that their terms never decrease, and that no entry's term is above the
 * stored term, which is written first.
 */
function assertStored({ vote, entries }: RaftStart, log: RaftLog): void {
  for (let at = 1; at < entries.length; at += 1) {
    const [before, entry] = [entries[at - 1]!, entries[at]!];
    if (entry.index !== before.index + 1) violated(`on disk entry ${entry.index} follows entry ${before.index}`);
    if (entry.term < before.term)
      violated(`on disk entry ${entry.index} of term ${entry.term} follows one of ${before.term}`);
  }
  const newest = log.entries.at(-1)?.term ?? 0;
  if (newest > vote.term)
    violated(`the log on disk contains entries of term ${newest}, but the stored term is ${vote.term}`);
}

/**
 * The term and vote to start with. A snapshot may reach the disk before its term does; the server then starts in the
 * snapshot's term, in which it has not voted.
 */
export function currentVote(vote: Vote, log: RaftLog): Vote {
  return lastTerm(log) > vote.term ? { term: lastTerm(log), votedFor: null } : { ...vote };
}

/** Summarizes the stored log for the rollback check, because the log may change before all peers have answered. */
function describeStored(start: RaftStart, log: RaftLog): StoredLog {
  const terms: { from: number; term: number }[] = [{ from: log.baseIndex, term: log.baseTerm }];
  for (const { index, term } of log.entries) if (term !== terms.at(-1)!.term) terms.push({ from: index, term });
  const { term } = currentVote(start.vote, log);
  return { term, last: Math.max(lastIndex(log), start.snapshot?.index ?? 0), terms };
}

/** The configurations in the stored log, except those of entries that {@link storedLog} drops. */
export function storedConfigurations(start: Pick<RaftStart, 'snapshot' | 'entries' | 'members'>): Configuration[] {
  const founded = start.members.map((member) => ({ ...member, voter: true }));
  const { snapshot } = start;
  const first: Configuration =
    snapshot === undefined || snapshot.config.length === 0
      ? { index: 0, members: founded }
      : { index: snapshot.index, members: decodeConfiguration(snapshot.config) };
  const found = [first];
  const isDropped = storedLog(start).resetTo !== null;
  for (const entry of isDropped ? [] : start.entries) {
    if (entry.kind === 'config' && entry.index > first.index) {
      found.push({ index: entry.index, members: decodeConfiguration(entry.data) });
    }
  }
  return found;
}

/** The state of a server that starts: a follower without a leader. */
export function initialState(config: RaftConfig, start: RaftStart): RaftState {
  const log = storedLog(start);
  assertStored(start, log);
  const commit = start.snapshot?.index ?? 0;
  const state: RaftState = {
    now: start.now,
    random: start.seed >>> 0,
    ...currentVote(start.vote, log),
    saved: { ...start.vote },
    log,
    configurations: storedConfigurations(start),
    snapshot: start.snapshot ?? null,
    role: 'follower',
    leader: null,
    controlTerm: 0,
    stepDownReason: null,
    commit,
    handedOut: commit,
    // The driver restores the state machine from the snapshot meanwhile.
    applied: 0,
    mutes: new Set(),
    isProved: false,
    provedTerm: Number.POSITIVE_INFINITY,
    stored: describeStored(start, log),
    toAsk: new Set(),
    askedWitnessesAt: Number.NEGATIVE_INFINITY,
    provingUntil: start.now + config.witnessWaitMs,
    witnessed: new Map(),
    electable: true,
    disk: 'well',
    position: start.position,
    positions: start.members.length,
    links: new Map(),
    heardAt: Number.NEGATIVE_INFINITY,
    leaderKnownAt: start.now,
    leaderlessSince: start.now,
    timerFrom: start.now,
    timeoutMs: config.timing.electionTimeoutMinMs,
    graceUntil: Number.NEGATIVE_INFINITY,
    urgentUntil: Number.NEGATIVE_INFINITY,
    askAt: Number.POSITIVE_INFINITY,
    votes: new Map(),
    refused: null,
    transferCampaign: false,
    match: commit,
    acked: 0,
    ackOwed: false,
    peers: new Map(),
    termStart: 0,
    round: 0,
    roundAt: Number.NEGATIVE_INFINITY,
    roundCommit: 0,
    reads: [],
    readsThrough: 0,
    transfer: null,
    writeId: 0,
    write: null,
    held: [],
    outbox: [],
    snapshotsFor: [],
    restore: null,
    transferFailed: false,
  };
  for (const id of otherVoters(configuration(state).members, config.self.id)) state.toAsk.add(id);
  maybePassRollbackCheck({ config, state });
  restartTimerShort({ config, state });
  return state;
}
