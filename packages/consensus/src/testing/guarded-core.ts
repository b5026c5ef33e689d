import { crc32 } from 'node:zlib';
import type { LogEntry, PeerId } from '@lic/interfaces';
import { storedLog } from '../core/initial-state.ts';
import type { Append, Message, Round, SnapshotChunk, VoteRequest } from '../core/messages.ts';
import { CoreHarness, type CoreHarnessOptions } from '../harness/core-harness.ts';
import { harnessSnapshot } from '../harness/harness-entries.ts';
import { defaultMembers } from '../harness/harness-state.ts';
import { type History, historyOf, leaderRunBytes } from '../history/history.ts';
import { HistoryGuard } from '../history/history-guard.ts';
import type { HistoryReport } from '../history/history-report.ts';

/**
 * The entries of a log such as `1x 1 2y 2*`. Each word begins with the entry's term. A letter makes it the no-op of that
 * leader's run. Commands at the same index have the same data, unless one is marked with `*`.
 */
export function entriesOf(log: string): LogEntry[] {
  return [...log.matchAll(/(\d+)([a-z]?)(\*?)/g)].map(([, term, run, mark], at) => ({
    index: at + 1,
    term: Number(term),
    kind: run ? 'noop' : 'command',
    data: run ? Buffer.alloc(leaderRunBytes, run) : Buffer.from(`command ${at + 1}${mark}`),
  }));
}

/** The history of a log in the notation of {@link entriesOf}. */
export function historyIn(log: string): History {
  return historyOf(storedLog({ entries: entriesOf(log) }), []);
}

/** Makes the reports and messages of a peer with this log and commit index. It leads the term of its last entry. */
export class ScriptedPeer {
  readonly id: PeerId;
  readonly term: number;
  readonly #log: string;
  readonly #entries: readonly LogEntry[];
  readonly #commit: number;

  constructor(id: PeerId, log: string, commit = 0) {
    this.id = id;
    this.#log = log;
    this.#entries = entriesOf(log);
    this.#commit = commit;
    this.term = this.#termAt(this.#entries.length);
  }

  report(): HistoryReport {
    const committed = this.#entries[this.#commit - 1];
    return {
      history: historyIn(this.#log),
      commitIndex: this.#commit,
      commitChecksum: committed === undefined ? null : crc32(committed.data),
      electable: { lastIndex: this.#entries.length, lastTerm: this.term },
      conflictIndex: 0,
    };
  }

  /** All entries after `prevIndex`. */
  append(prevIndex: number): Append {
    const previous = { prevIndex, prevTerm: this.#termAt(prevIndex) };
    const entries = this.#entries.slice(prevIndex);
    return { type: 'append', term: this.term, ...previous, commit: this.#commit, probe: true, entries };
  }

  /** `onDisk` has an index for each member. By default, only the leader's whole log is known to be on disk. */
  round(onDisk: readonly number[] = [this.#entries.length]): Round {
    const { term } = this;
    const acknowledged = onDisk.map((index, at) => {
      const id = defaultMembers.at(-1 - at)!;
      return { id, incarnation: `${id}-1`, term, index, entryTerm: this.#termAt(index) };
    });
    return { type: 'round', term, round: 1, commit: this.#commit, acknowledged };
  }

  /** The first chunk of a snapshot at `index`. */
  snapshot(index: number): SnapshotChunk {
    const meta = harnessSnapshot({ index, term: this.#termAt(index) }, defaultMembers);
    return { type: 'snapshot', term: this.term, meta, sequence: 0, checksum: null, data: Buffer.from('state') };
  }

  /** A request to `a`, which a recent message from a leader is no reason to reject. */
  vote(term: number): VoteRequest {
    const end = { lastIndex: this.#entries.length, lastTerm: this.term };
    return { type: 'vote', term, ...end, target: 'a-1', incarnation: `${this.id}-1`, transfer: true };
  }

  #termAt(index: number): number {
    return this.#entries[index - 1]?.term ?? 0;
  }
}

/** The peers of a {@link GuardedCore}. */
export const b = (log: string, commit = 0): ScriptedPeer => new ScriptedPeer('b', log, commit);
export const c = (log: string, commit = 0): ScriptedPeer => new ScriptedPeer('c', log, commit);

interface GuardedCoreOptions extends Pick<CoreHarnessOptions, 'role' | 'incarnation' | 'members'> {
  /** A snapshot has replaced the entries through this index. */
  readonly compacted?: number;
  /** The history that is stored with the snapshot. Default: that of the log. */
  readonly history?: History;
}

/** Server `a` after a start with this log and stored commit index: a core behind its guard, without I/O. */
export class GuardedCore {
  readonly core: CoreHarness;
  readonly guard: HistoryGuard;
  /** The reports that this server has sent, oldest first. */
  readonly reports: (HistoryReport & { readonly to: PeerId })[] = [];
  readonly conflicts: { readonly peer: PeerId; readonly sharedIndex: number }[] = [];
  /** Each change of the refused leader. */
  readonly refusals: (PeerId | undefined)[] = [];

  constructor(log: string, commitIndex: number, options: GuardedCoreOptions = {}) {
    const { compacted = 0, history = historyIn(log), ...harnessOptions } = options;
    const self = new ScriptedPeer('a', log);
    const stored = {
      vote: { term: self.term, votedFor: null },
      entries: entriesOf(log).slice(compacted),
      snapshot: compacted === 0 ? undefined : self.snapshot(compacted).meta,
    };
    this.core = new CoreHarness({ ...harnessOptions, stored, preVote: false });
    this.guard = new HistoryGuard(
      this.core,
      { history, commitIndex },
      {
        send: (to, report) => this.reports.push({ ...report, to }),
        step: (input) => this.core.step(input),
        onConflict: (peer, sharedIndex) => this.conflicts.push({ peer, sharedIndex }),
        onRefusedLeader: (leader) => this.refusals.push(leader),
      },
    );
  }

  /** Opens or closes a link. The peer's report has not arrived. */
  link(peer: PeerId, up = true): this {
    this.guard.onLink(peer, up);
    this.core.step({ kind: 'link', peer, up });
    return this;
  }

  /** Opens a link, on which the peer's report arrives. */
  meet(peer: ScriptedPeer, changes: Partial<HistoryReport> = {}): this {
    this.link(peer.id);
    this.guard.onReport(peer.id, { ...peer.report(), ...changes }, this.core.now);
    return this;
  }

  /** Handles a message, with more input to follow in the same event-loop iteration. Returns whether it was admitted. */
  take(from: PeerId, message: Message): boolean {
    const admitted = this.guard.admit(from, message);
    if (admitted !== null) this.core.deliver(from, admitted);
    return admitted !== null;
  }

  /** Handles the last message of an event-loop iteration. Returns whether it was admitted. */
  receive(from: PeerId, message: Message): boolean {
    const isAdmitted = this.take(from, message);
    this.guard.update();
    return isAdmitted;
  }

  /** Whether the candidate gets this server's vote in a new term. */
  votesFor(candidate: ScriptedPeer): boolean {
    this.receive(candidate.id, candidate.vote(Math.max(candidate.term, this.core.state.term) + 1));
    return this.core.take(candidate.id).some((reply) => reply.type === 'voteReply' && reply.granted);
  }

  /** Campaigns with the support of `c`, and returns whether this server leads. */
  isElected(): boolean {
    this.core.campaign();
    const { term } = this.core.state;
    this.receive('c', { type: 'voteReply', term, asked: term, granted: true, leader: null, incarnation: 'c-1' });
    return this.core.isLeader;
  }
}
