import type { LedgerResult } from '@lic/core';
import {
  type Consensus,
  type ConsensusFactory,
  type ConsensusStatus,
  type DiskConsensusContext,
  errorCode,
  type LogStore,
  type LogWrite,
} from '@lic/interfaces';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { LogLine } from '../cluster/memory-logger.ts';
import { watching } from '../cluster/watching.ts';
import type { FaultTracker } from '../faults/fault-tracker.ts';
import type { Coverage } from './rare-paths.ts';

export interface ServerPathsParts {
  readonly coverage: Coverage;
  readonly tracker: FaultTracker;
  readonly servers: readonly ClusterServer[];
  readonly nowMs: () => number;
  readonly marginMs: number;
  readonly newestIndex: () => number;
}

/** The state of a server after the last event. */
interface Seen {
  readonly boots: number;
  readonly leadsWithMore: boolean;
  readonly isLearner: boolean;
  readonly settledMembers: string;
  readonly pendingMembers: string | undefined;
  readonly pausedSinceMs: number | undefined;
  readonly isInControl: boolean;
}

const unseen: Seen = {
  boots: 0,
  leadsWithMore: false,
  isLearner: false,
  settledMembers: '',
  pendingMembers: undefined,
  pausedSinceMs: undefined,
  isInControl: false,
};

/** A server that applies a reload this much later than the first one is late, ms. */
const lateMs = 1_000;

/** Recognises rare paths in what servers and their disks do. */
export class ServerPaths {
  readonly #parts: ServerPathsParts;
  readonly #seen = new Map<ClusterServer, Seen>();
  /** Keyed by term: the servers that voted for themselves. */
  readonly #candidates = new Map<number, Set<string>>();
  /** The last entry that each server has begun to write. */
  readonly #begun = new Map<ClusterServer, number>();
  /** Servers that stalled while they led: until when holds must last. */
  readonly #stalled = new Map<ClusterServer, { readonly term: number; readonly untilMs: number }>();
  /** Keyed by index: when a license was first installed, and the servers that installed it late. */
  readonly #installed = new Map<number, number>();
  readonly #caughtUp = new Set<string>();
  readonly #done = new Set<string>();
  #wereTwo = false;

  constructor(parts: ServerPathsParts) {
    this.#parts = parts;
  }

  /** Called after every event. */
  check(): void {
    const { coverage, servers } = this.#parts;
    let inControl = 0;
    for (const server of servers) {
      const status = server.isUp ? server.server.inspect().consensus : null;
      if (status === null) continue;
      if (status.state === 'in-control') inControl++;
      this.#sample(server, status);
    }
    if (inControl > 1 && !this.#wereTwo) coverage.sometimes('twoInControl');
    this.#wereTwo = inControl > 1;
  }

  /** A server's ledger is replaced by a snapshot. */
  restored(server: ClusterServer): void {
    const { coverage, tracker } = this.#parts;
    const isFromLeader = server.server.inspect().consensus?.leader != null;
    if (isFromLeader && tracker.isPartitioned) coverage.sometimes('snapshotInPartition');
  }

  /** Wraps a server's consensus to notice failed transfers. */
  watchTransfers(factory: ConsensusFactory): ConsensusFactory {
    return <Result>(context: DiskConsensusContext): Consensus<Result> => {
      const consensus = factory<Result>(context);
      return watching(consensus, {
        transferControl: async (to: string) => {
          try {
            await consensus.transferControl(to);
          } catch (error) {
            if (errorCode(error) === 'TRANSFER_FAILED') this.#parts.coverage.sometimes('transferAborted');
            throw error;
          }
        },
      });
    };
  }

  /** A server has applied an entry. */
  applied({ name }: ClusterServer, index: number, { events }: LedgerResult): void {
    if (events.every(({ kind }) => kind !== 'licenseInstalled')) return;
    const { coverage, nowMs } = this.#parts;
    const first = this.#installed.get(index);
    if (first === undefined) this.#installed.set(index, nowMs());
    else if (nowMs() - first > lateMs && !this.#caughtUp.has(`${name} ${index}`)) {
      this.#caughtUp.add(`${name} ${index}`);
      coverage.sometimes('licenseCaughtUp');
    }
  }

  logged({ message, fields }: LogLine): void {
    const { coverage } = this.#parts;
    if (message === 'a client is relayed through this server') coverage.sometimes('relayed');
    if (message === 'clients are no longer relayed through this server') coverage.sometimes('relayLost');
    if (message === 'control was handed over as planned')
      coverage.sometimes(fields?.why === 'away' ? 'movedAway' : 'failback');
    if (message === 'the session of an exited process was reclaimed') coverage.sometimes('crashReclaimed');
    if (message.startsWith('license time would jump')) coverage.sometimes('leapPending');
  }

  /** Wraps a server's store to notice what is written. */
  watchStore(store: LogStore, server: ClusterServer): LogStore {
    return watching(store, {
      open: () => this.#open(store, server),
      write: (write: LogWrite) => this.#write(store, server, write),
    });
  }

  async #open(store: LogStore, server: ClusterServer): ReturnType<LogStore['open']> {
    const contents = await store.open();
    const { coverage, tracker } = this.#parts;
    const lastIndex = contents.entries.at(-1)?.index ?? contents.snapshot?.index ?? 0;
    const begun = this.#begun.get(server) ?? 0;
    if (contents.damage !== undefined) coverage.sometimes('damageFound');
    else if (lastIndex < begun && !tracker.withLostDisk.has(server)) coverage.sometimes('tornTail');
    this.#begun.set(server, lastIndex);
    return contents;
  }

  async #write(store: LogStore, server: ClusterServer, write: LogWrite): Promise<void> {
    const { coverage } = this.#parts;
    const { vote, entries = [] } = write;
    if (vote?.votedFor === server.key) {
      const candidates = this.#candidates.get(vote.term) ?? new Set();
      this.#candidates.set(vote.term, candidates.add(server.name));
      if (candidates.size === 2) coverage.sometimes('voteSplit');
    }
    const [first, last] = [entries[0]?.index, entries.at(-1)?.index];
    if (first !== undefined && last !== undefined) {
      if (first <= (this.#begun.get(server) ?? 0)) coverage.sometimes('entriesOverwritten');
      this.#begun.set(server, last);
    }
    try {
      await store.write(write);
    } catch (error) {
      if (errorCode(error) === 'STORE_FULL' && server.state === 'in-control') coverage.sometimes('diskFullInControl');
      throw error;
    }
  }

  #sample(server: ClusterServer, status: ConsensusStatus): void {
    const { coverage, tracker, newestIndex, nowMs } = this.#parts;
    const last = this.#seen.get(server);
    const { settledMembers, pendingMembers } = last ?? unseen;
    const before = last?.boots === server.boots ? last : { ...unseen, settledMembers, pendingMembers };
    const leads = status.leader === server.key;
    const isLearner = status.state === 'learner';
    const members = status.members.map(({ id, incarnation, voter }) => `${id} ${incarnation} ${voter}`).join();
    const isPending = status.isChangingMembers;
    if (before.leadsWithMore && !leads) coverage.sometimes('deposedInFlight');
    const taken = tracker.withLostDisk.get(server);
    if (isLearner && !before.isLearner && taken === 'diskRolledBack') coverage.sometimes('rollbackRecognised');
    if (isLearner && taken !== undefined && status.appliedIndex >= newestIndex() && newestIndex() > 0)
      this.#once(server, 'wipedRefilled');
    if (before.isLearner && (status.state === 'standby' || status.state === 'in-control'))
      coverage.sometimes(taken === 'exchanged' ? 'exchanged' : 'readmitted');
    const wasReverted = before.pendingMembers !== undefined && !isPending && members === before.settledMembers;
    if (wasReverted && members !== before.pendingMembers) coverage.sometimes('configurationReverted');
    this.#sampleStall(server, status, before);
    this.#seen.set(server, {
      boots: server.boots,
      leadsWithMore: leads && status.lastIndex > status.commitIndex,
      isLearner,
      settledMembers: isPending ? before.settledMembers : members,
      pendingMembers: isPending ? members : undefined,
      pausedSinceMs: server.runtime.isPaused ? (before.pausedSinceMs ?? nowMs()) : undefined,
      isInControl: status.state === 'in-control',
    });
  }

  /**
   * Detects a leader that stalled for longer than the margin, and still has leadership and grants one shortest hold
   * later.
   */
  #sampleStall(server: ClusterServer, status: ConsensusStatus, before: Seen): void {
    const { coverage, marginMs, nowMs } = this.#parts;
    const { ledger } = server.server.inspect();
    const { pausedSinceMs } = before;
    const isInControl = status.state === 'in-control';
    const hasEnded = pausedSinceMs !== undefined && !server.runtime.isPaused;
    if (hasEnded && isInControl && nowMs() - pausedSinceMs > marginMs && ledger.summary().grants > 0)
      this.#stalled.set(server, { term: status.term, untilMs: nowMs() + ledger.shortestHoldMs() });
    const stalled = this.#stalled.get(server);
    if (stalled === undefined) return;
    if (!isInControl || status.term !== stalled.term) this.#stalled.delete(server);
    else if (nowMs() >= stalled.untilMs) {
      this.#stalled.delete(server);
      if (ledger.summary().grants > 0) coverage.sometimes('holdExtended');
    }
  }

  /** Counts once in each process of a server. */
  #once(server: ClusterServer, path: 'wipedRefilled'): void {
    const key = `${path} ${server.name} ${server.boots}`;
    if (this.#done.has(key)) return;
    this.#done.add(key);
    this.#parts.coverage.sometimes(path);
  }
}
