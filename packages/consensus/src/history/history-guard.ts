import { crc32 } from 'node:zlib';
import type { LogEntry, PeerHistory, PeerId, SnapshotMeta } from '@lic/interfaces';
import type { RaftInput } from '../core/inputs.ts';
import { endOf, isBelow, lastIndex } from '../core/log.ts';
import { configuration, isVoter, quorumSize } from '../core/membership.ts';
import type { Append, Message, Round, SnapshotChunk } from '../core/messages.ts';
import { isMuted } from '../core/roles.ts';
import type { ElectionFloor, Raft } from '../core/state.ts';
import {
  compactedHistory,
  forkIndex,
  type History,
  hasLeaderRunAt,
  historyOf,
  historyThrough,
  termIn,
} from './history.ts';
import type { HistoryReport } from './history-report.ts';

/** The callbacks through which the guard acts on the links and the core. */
export interface HistoryGuardEffects {
  send(to: PeerId, report: HistoryReport): void;
  step(input: RaftInput): void;
  /** This server and `peer` have committed different entries after `sharedIndex`. Called once for each link. */
  onConflict(peer: PeerId, sharedIndex: number): void;
  /** {@link HistoryGuard.refusedLeader} has changed. */
  onRefusedLeader(leader: PeerId | undefined): void;
}

/** What is known of a peer since its link came up. */
interface LinkedPeer {
  /** The peer's latest report. Undefined until one arrives. */
  report?: HistoryReport;
  reportedAt: number;
  /** The {@link forkIndex} of the two histories. */
  fork: number;
  /** As the leader of `term`, the peer has sent an entry that contradicts the committed entry at `index`. */
  contradiction?: { readonly term: number; readonly index: number };
  /** The index at which the two servers have committed different entries; 0 if no conflict is known. */
  conflictIndex: number;
}

/** How long a starting server defers to a peer with a longer log in elections, in maximum election timeouts. */
const longerLogTimeouts = 1.5;
/** A peer counts as `newer` if it has not been elected within this many maximum election timeouts. */
const newerTimeouts = 3;

/**
 * Keeps the committed entries of this server when Raft's assumptions fail, because a quorum of disks was restored from
 * older copies (guarantee M3 Lost disks). It stands between the links and the core, uses no I/O, and changes nothing
 * that plain Raft could do. `README.md` has the rules.
 */
export class HistoryGuard {
  readonly #raft: Raft;
  readonly #effects: HistoryGuardEffects;
  readonly #peers = new Map<PeerId, LinkedPeer>();
  /** The commit index from before the start. The core relearns it from a leader. */
  readonly #storedCommit: number;
  #history: History;
  /** The history that comes with the snapshot that is being received. */
  #incoming: History = [];
  #resets: number;
  #hasKnownLeader = false;
  #refusedLeader: PeerId | undefined;

  /** The guard reads `raft`, and changes it only through `effects`. */
  constructor(
    raft: Raft,
    stored: { readonly history: History; readonly commitIndex: number },
    effects: HistoryGuardEffects,
  ) {
    const { log } = raft.state;
    this.#raft = raft;
    this.#effects = effects;
    this.#storedCommit = Math.min(stored.commitIndex, lastIndex(log));
    this.#history = historyOf(log, compactedHistory(stored.history, log));
    this.#resets = log.resets;
  }

  /** The last entry that this server knows to be committed. */
  get commitIndex(): number {
    return Math.max(this.#storedCommit, this.#raft.state.commit);
  }

  /** Whether so many voters have another history that the rest is no quorum. */
  get isOutvoted(): boolean {
    const { state } = this.#raft;
    const voters = configuration(state).members.filter(({ voter }) => voter);
    const others = voters.filter(({ id }) => (this.#peers.get(id)?.conflictIndex ?? 0) > 0);
    return others.length > 0 && voters.length - others.length < quorumSize(state);
  }

  /** The leader whose messages this server drops, until their link closes, or this server follows or leads. */
  get refusedLeader(): PeerId | undefined {
    return this.#refusedLeader;
  }

  /** The peers with another history, and those that have kept this server from being elected for a while. */
  peerHistories(now: number): PeerHistory[] {
    const { state, config } = this.#raft;
    const found: PeerHistory[] = [];
    for (const [id, { report, reportedAt, conflictIndex }] of this.#peers) {
      if (conflictIndex > 0) found.push({ id, relation: 'other', sharedIndex: conflictIndex - 1 });
      if (conflictIndex > 0 || report === undefined || state.leader !== null) continue;
      const isOverdue = now - reportedAt > newerTimeouts * config.timing.electionTimeoutMaxMs;
      if (isOverdue && isBelow(endOf(state.log), committedFloor(report))) found.push({ id, relation: 'newer' });
    }
    return found;
  }

  /**
   * Whether a snapshot from the leader of `term` would be dropped if it lacked this server's committed entries. That
   * takes a leader's id for the last of them in both histories. A log that was stored without a commit index
   * counts as committed.
   */
  canCheckSnapshot(from: PeerId, term: number): boolean {
    const index = this.commitIndex > 0 ? this.commitIndex : lastIndex(this.#raft.state.log);
    if (index === 0) return true;
    const peer = this.#peers.get(from);
    if (peer?.report === undefined || !isReportOf(peer, term)) return false;
    return hasLeaderRunAt(this.#history, index) && hasLeaderRunAt(peer.report.history, index);
  }

  /** The history to store with a snapshot: this server's own, or one that is received from the leader `from`. */
  historyFor(meta: SnapshotMeta, from?: PeerId): History {
    if (from === undefined) return historyThrough(this.#history, meta.index);
    const reported = this.#peers.get(from)?.report?.history ?? [];
    // Without a report, this server's own history still holds if the term has not changed.
    const known = termIn(reported, meta.index) === meta.term ? reported : this.#history;
    this.#incoming = historyThrough(known, meta.index);
    return this.#incoming;
  }

  /**
   * Handles a link that has come up or closed. Call it before the core hears of that, so that the report is sent first.
   */
  onLink(id: PeerId, up: boolean): void {
    this.#peers.delete(id);
    if (id === this.#refusedLeader) this.#setRefusedLeader(undefined);
    if (!up) {
      this.#setFloors();
      return;
    }
    this.update();
    const peer = { reportedAt: 0, fork: Number.POSITIVE_INFINITY, conflictIndex: 0 };
    this.#peers.set(id, peer);
    this.#report(id, peer);
  }

  onReport(from: PeerId, report: HistoryReport, now: number): void {
    const peer = this.#peers.get(from);
    if (peer === undefined) return;
    this.update();
    Object.assign(peer, { report, reportedAt: now, fork: forkIndex(this.#history, report.history) });
    if (report.conflictIndex > 0) this.#conflict(from, peer, report.conflictIndex);
    this.#compareCommitted(from, peer);
    // A leader that was resumed from a copy of its memory writes other entries under the same id.
    const { commitIndex, commitChecksum } = report;
    const own = commitIndex <= this.commitIndex ? this.#checksumAt(commitIndex) : null;
    if (own !== null && commitChecksum !== null && own !== commitChecksum) this.#conflict(from, peer, commitIndex);
    this.#setFloors();
  }

  /** Follows the core's log and commit index. Call it before the core's messages are sent. */
  update(): void {
    const { log, leader, role } = this.#raft.state;
    const known = log.resets === this.#resets ? this.#history : compactedHistory(this.#incoming, log);
    const history = historyOf(log, known);
    const hasChanged = history !== this.#history;
    this.#resets = log.resets;
    this.#history = history;
    for (const [id, peer] of this.#peers) {
      if (hasChanged) {
        peer.fork = forkIndex(history, peer.report?.history ?? []);
        this.#report(id, peer);
      }
      this.#compareCommitted(id, peer);
      // A leader sends nothing after a conflict, but the core learns of it from the third server.
      if (id === leader && peer.conflictIndex > 0) this.#setRefusedLeader(id);
    }
    if (role === 'leader') this.#setRefusedLeader(undefined);
    if (this.#hasKnownLeader || leader === null) return;
    this.#hasKnownLeader = true;
    this.#setFloors();
  }

  /** Filters an incoming message. Returns the message to pass to the core, perhaps altered, or null to drop it. */
  admit(from: PeerId, message: Message): Message | null {
    const peer = this.#peers.get(from);
    if (peer === undefined) return message;
    this.update();
    if (peer.conflictIndex > 0) return null;
    switch (message.type) {
      case 'preVote':
      case 'vote': {
        const lacksCommitted = isReportOf(peer, message.lastTerm) && peer.fork <= this.commitIndex;
        // The candidate's log is presented as empty, so that the core refuses it however high its real terms are.
        return lacksCommitted ? { ...message, lastIndex: 0, lastTerm: 0 } : message;
      }
      case 'append':
      case 'round':
      case 'snapshot': {
        const { state } = this.#raft;
        if (message.term < state.term) return message;
        const mayFollow = this.#mayFollow(from, peer, message);
        if (mayFollow) this.#setRefusedLeader(undefined);
        else if ((state.leader ?? from) === from) this.#setRefusedLeader(from);
        return mayFollow ? message : null;
      }
      default:
        return message;
    }
  }

  #setRefusedLeader(leader: PeerId | undefined): void {
    if (leader === this.#refusedLeader) return;
    this.#refusedLeader = leader;
    this.#effects.onRefusedLeader(leader);
  }

  /** Whether the leader's log has all entries that this server knows to be committed. */
  #mayFollow(from: PeerId, peer: LinkedPeer, message: Append | Round | SnapshotChunk): boolean {
    const { state } = this.#raft;
    const { term } = message;
    // Without a fork, a second leader of this term is a violated invariant, which the core reports.
    if (term === state.term && state.role === 'leader') return !Number.isFinite(peer.fork);
    const fork = isReportOf(peer, term) ? peer.fork : Number.POSITIVE_INFINITY;
    if (fork <= this.commitIndex) return false;
    const known = peer.contradiction?.term === term ? peer.contradiction.index : Number.POSITIVE_INFINITY;
    const differsAt = Math.min(known, this.#firstDifference(message));
    if (differsAt <= this.commitIndex) {
      peer.contradiction = { term, index: differsAt };
      const committed = message.type === 'snapshot' ? message.meta.index : message.commit;
      if (differsAt <= committed) this.#conflict(from, peer, differsAt);
      return false;
    }
    // Raft assumes that entries with the same index and term are equal, so it would not truncate these itself.
    const index = Math.min(differsAt, this.#reusesTerm(peer, fork) ? fork : Number.POSITIVE_INFINITY);
    if (index <= lastIndex(state.log)) {
      this.#effects.step({ kind: 'truncate', index });
      this.update();
    }
    return true;
  }

  /** Whether both logs use the same term number after their fork. */
  #reusesTerm({ report }: LinkedPeer, fork: number): boolean {
    if (!Number.isFinite(fork)) return false;
    return this.#history.some(({ index, term }) => index >= fork && report?.history.some((one) => one.term === term));
  }

  /**
   * The first index at which a leader's message shows a difference that Raft would overlook: from a committed entry, or
   * from the data of an entry with the same term. Infinity if it shows none.
   */
  #firstDifference(message: Append | Round | SnapshotChunk): number {
    if (message.type === 'round')
      return endsBefore(message, this.commitIndex) ? message.commit + 1 : Number.POSITIVE_INFINITY;
    const { index, term } =
      message.type === 'snapshot' ? message.meta : { index: message.prevIndex, term: message.prevTerm };
    const { commitIndex } = this;
    const ownTerm = termIn(this.#history, Math.min(index, commitIndex)) ?? term;
    if (index <= commitIndex ? term !== ownTerm : term < ownTerm) return Math.min(index, commitIndex);
    for (const entry of message.type === 'append' ? message.entries : []) {
      if (entry.index > lastIndex(this.#raft.state.log)) break;
      const own = this.#entryAt(entry.index);
      if (own === undefined) continue;
      if (own.term !== entry.term) return entry.index <= commitIndex ? entry.index : Number.POSITIVE_INFINITY;
      if (Buffer.compare(own.data, entry.data) !== 0) return entry.index;
    }
    return Number.POSITIVE_INFINITY;
  }

  #compareCommitted(id: PeerId, peer: LinkedPeer): void {
    if (peer.fork <= Math.min(this.commitIndex, peer.report?.commitIndex ?? 0)) this.#conflict(id, peer, peer.fork);
  }

  /** Records a conflict with a peer. Its link then carries no Raft messages, and the core treats it as closed. */
  #conflict(id: PeerId, peer: LinkedPeer, index: number): void {
    if (peer.conflictIndex > 0) return;
    peer.conflictIndex = index;
    this.#report(id, peer);
    this.#effects.step({ kind: 'link', peer: id, up: false });
    this.#setFloors();
    this.#effects.onConflict(id, index - 1);
  }

  #report(to: PeerId, { conflictIndex }: LinkedPeer): void {
    const { state, config } = this.#raft;
    const { commitIndex } = this;
    const isElectable = !isMuted(state) && isVoter(state, config.self.id, config.self.incarnation);
    this.#effects.send(to, {
      history: this.#history,
      commitIndex,
      commitChecksum: this.#checksumAt(commitIndex),
      electable: isElectable ? endOf(state.log) : null,
      conflictIndex,
    });
  }

  /**
   * Passes the election floors to the core. A leader needs every entry that a peer knows to be committed. After a
   * start, the longest log is also preferred for a moment, because its last entries may have been committed without any
   * server knowing it.
   */
  #setFloors(): void {
    const peers = [...this.#peers.values()].filter(({ conflictIndex }) => conflictIndex === 0);
    const latest = Math.max(...peers.map(({ reportedAt }) => reportedAt));
    const until = latest + longerLogTimeouts * this.#raft.config.timing.electionTimeoutMaxMs;
    const floors = peers.flatMap(({ report }): ElectionFloor[] => {
      if (report === undefined) return [];
      const longer = report.electable === null || this.#hasKnownLeader ? [] : [{ ...report.electable, until }];
      return [committedFloor(report), ...longer];
    });
    this.#effects.step({ kind: 'floors', floors });
  }

  #entryAt(index: number): LogEntry | undefined {
    const { log } = this.#raft.state;
    return log.entries[index - log.baseIndex - 1];
  }

  #checksumAt(index: number): number | null {
    const entry = this.#entryAt(index);
    return entry === undefined ? null : crc32(entry.data);
  }
}

/** Whether the peer's report describes a log that ends in `term`. An outdated report proves nothing. */
function isReportOf({ report }: LinkedPeer, term: number): boolean {
  return report?.history.at(-1)?.term === term;
}

/**
 * Whether the leader's log ends before a committed entry, so that the core would skip its appends as known. A leader
 * that has committed an entry of its own term knows all committed entries, and a link delivers its rounds in order.
 */
function endsBefore({ term, commit, acknowledged }: Round, committedIndex: number): boolean {
  if (commit >= committedIndex || acknowledged.some(({ index }) => index >= committedIndex)) return false;
  return acknowledged.some(({ index, entryTerm }) => entryTerm === term && index <= commit);
}

function committedFloor({ history, commitIndex }: HistoryReport): ElectionFloor {
  return { lastIndex: commitIndex, lastTerm: termIn(history, commitIndex) ?? 0, until: Number.POSITIVE_INFINITY };
}
