import type { Consensus, ConsensusFactory, ConsensusStatus, DiskConsensusContext, StateMachine } from '@lic/interfaces';
import type { Leadership } from './leadership.ts';
import type { Fail } from './violation.ts';

/** The checks' view of one server process. */
export interface WatchedProcess {
  readonly server: string;
  /** Its peer id. */
  readonly key: string;
  /** Whether it still runs. */
  readonly isAlive: () => boolean;
  /** Whether its disk was lost, so that it may have to be a learner. */
  readonly mayBeLearner: () => boolean;
  /** Whether it is paused, which makes its state outdated. */
  readonly isPaused: () => boolean;
  /** Whether its disk was rolled back to an older copy that no server has detected yet. */
  readonly isRolledBack: () => boolean;
}

export interface ConsensusChecksParts {
  readonly fail: Fail;
  readonly note: (server: string, what: string) => void;
  readonly nowMs: () => number;
  readonly electionTimeoutMaxMs: number;
  /** The newest entry that any server has applied. */
  readonly newestIndex: () => number;
  /** A server proposes a command. */
  readonly onProposed: (command: Uint8Array) => void;
  /** Wraps a server's state machine. */
  readonly watchMachine: (server: string, machine: StateMachine<unknown>) => StateMachine<unknown>;
}

interface Watched extends WatchedProcess {
  readonly consensus: Consensus<unknown>;
  /** The incarnation of its data directory. */
  readonly incarnation: string;
  /** Since when it has believed that it is the leader although a later term has begun; undefined: it does not. */
  deposedSinceMs: number | undefined;
  hasStarted: boolean;
  /** Its disk lacks entries that it has acknowledged, and its peers know that. */
  hasForgotten: boolean;
  /** While it leads: its term, and its commit index and last index at the start of the term. */
  leads: { readonly term: number; readonly commitIndex: number; readonly lastIndex: number } | undefined;
  told: string;
  /** Its leadership transfers that have neither succeeded nor failed yet. */
  readonly transfers: Set<Promise<void>>;
}

/** The newest entry that a server has acknowledged. */
interface Acknowledged {
  readonly incarnation: string;
  readonly term: number;
  readonly index: number;
}

/** How long an acknowledgement from before a change of leader may be in flight, ms. */
const inFlightMsMax = 1_500;

/**
 * Watches the calls between each server and its consensus. Each term has one leader, and only the newest leader
 * confirms rounds (I1). No entry of an older term is committed by counting (Raft paper, 5.4.2). A change of leader
 * loses nothing (I4). Only a server that has lost its disk is treated as having lost it (I8).
 */
export class ConsensusChecks {
  readonly #parts: ConsensusChecksParts;
  readonly #watched = new Map<string, Watched>();
  readonly #leaderOf = new Map<number, string>();
  #newestLeaderTerm = 0;
  #leadership: Leadership | undefined;
  /** Keyed by peer id: the newest entry that the newest leader knows to be on its disk. */
  readonly #acknowledged = new Map<string, Acknowledged>();

  constructor(parts: ConsensusChecksParts) {
    this.#parts = parts;
  }

  /** Terms in which a server was the leader. */
  get terms(): number {
    return this.#leaderOf.size;
  }

  /** The newest term in which a server was the leader. */
  get newestTerm(): number {
    return this.#newestLeaderTerm;
  }

  /** The latest election win. */
  get leadership(): Leadership | undefined {
    return this.#leadership;
  }

  /** Whether the server is transferring leadership, and so holds all proposals back. */
  isTransferring(server: string): boolean {
    return (this.#watched.get(server)?.transfers.size ?? 0) > 0;
  }

  wrap(factory: ConsensusFactory, process: WatchedProcess): ConsensusFactory {
    return <Result>(context: Parameters<ConsensusFactory>[0]): Consensus<Result> => {
      const inner = factory<Result>(context);
      const { incarnation } = context.self;
      const hasForgotten = process.isRolledBack() && this.#isForgotten(context);
      // A server that starts has lost what it knew of its peers, so it can't detect their rolled-back disks.
      for (const other of this.#watched.values()) if (other.key !== process.key) other.hasForgotten = false;
      for (const id of [...this.#acknowledged.keys()]) if (id !== process.key) this.#acknowledged.delete(id);
      const seen = { hasStarted: false, hasForgotten, leads: undefined, told: '', deposedSinceMs: undefined };
      const watched: Watched = { ...process, consensus: inner, incarnation, transfers: new Set(), ...seen };
      this.#watched.set(process.server, watched);
      inner.on({ onControlGained: (term) => this.#gained(watched, term) });
      return {
        start: async (machine) => {
          await inner.start(this.#parts.watchMachine(process.server, machine) as StateMachine<Result>);
          watched.hasStarted = true;
        },
        propose: (command, options) => {
          this.#parts.onProposed(command);
          return this.#confirming(watched, 'a commit', () => inner.propose(command, options));
        },
        readBarrier: (options) => this.#confirming(watched, 'a round', () => inner.readBarrier(options)),
        status: () => inner.status(),
        unappliedCommands: () => inner.unappliedCommands?.() ?? null,
        transferControl: (to) => {
          const transfer = inner.transferControl(to);
          watched.transfers.add(transfer);
          const forget = (): boolean => watched.transfers.delete(transfer);
          void transfer.then(forget, forget);
          return transfer;
        },
        on: (events) => inner.on(events),
        changeMembers: (members) => inner.changeMembers(members),
        suspend: (why) => inner.suspend(why),
        setElectable: (on) => inner.setElectable(on),
        stop: () => {
          const stopped = inner.stop();
          // A stopped engine keeps its last status, and the next start may wait long for its disk.
          const forget = (): void => {
            watched.hasStarted = false;
          };
          void stopped.then(forget, () => {});
          return stopped;
        },
      };
    };
  }

  /** Called after every event. */
  check(): void {
    for (const watched of this.#watched.values()) {
      // It takes part only once it has read its disk.
      if (!watched.isAlive() || !watched.hasStarted) continue;
      const status = watched.consensus.status();
      this.#checkCommit(watched, status);
      this.#checkDeposed(watched, status);
      this.#checkIncarnation(watched, status);
      this.#checkMemory(watched, status);
      this.#checkState(watched, status);
    }
  }

  #gained(watched: Watched, term: number): void {
    const { server, consensus } = watched;
    this.#parts.note(server, `leads term ${term}`);
    const other = this.#leaderOf.get(term);
    if (other !== undefined && other !== server)
      this.#parts.fail('I1', `${server} and ${other} both lead term ${term}`);
    this.#leaderOf.set(term, server);
    // A server may learn late that it has won an older term. No other server follows it then.
    if (term < this.#newestLeaderTerm) return;
    this.#newestLeaderTerm = term;
    const { appliedIndex } = consensus.status();
    this.#leadership = { server, term, atMs: this.#parts.nowMs(), index: appliedIndex };
    if (appliedIndex < this.#parts.newestIndex())
      this.#parts.fail(
        'I4',
        `${server} became leader in term ${term} having applied ${appliedIndex} of ${this.#parts.newestIndex()} entries`,
      );
  }

  /** A confirmed round must have begun before any server became leader in a later term. */
  async #confirming<Value>(watched: Watched, what: string, begin: () => Promise<Value>): Promise<Value> {
    const { term } = watched.consensus.status();
    const newest = this.#newestLeaderTerm;
    const value = await begin();
    if (newest > term)
      this.#parts.fail(
        'I1',
        `${watched.server} confirmed ${what} in term ${term}, begun after a server became leader in term ${newest}`,
      );
    return value;
  }

  #checkCommit(watched: Watched, { leader, term, commitIndex, lastIndex }: ConsensusStatus): void {
    if (leader !== watched.key) {
      watched.leads = undefined;
      return;
    }
    if (watched.leads?.term !== term) watched.leads = { term, commitIndex, lastIndex };
    // The leader's first entry was its last one when it was first seen to lead.
    const { commitIndex: before, lastIndex: own } = watched.leads;
    if (commitIndex > before && commitIndex < own)
      this.#parts.fail(
        'I4',
        `${watched.server} committed entry ${commitIndex} of an older term before its own, ${own}`,
      );
  }

  /** A deposed leader steps down by its CheckQuorum at the latest (I1). */
  #checkDeposed(watched: Watched, { state, term }: ConsensusStatus): void {
    const { nowMs, electionTimeoutMaxMs, fail } = this.#parts;
    const isDeposed = state === 'in-control' && term < this.#newestLeaderTerm && !watched.isPaused();
    if (!isDeposed) watched.deposedSinceMs = undefined;
    else watched.deposedSinceMs ??= nowMs();
    const sinceMs = watched.deposedSinceMs ?? nowMs();
    if (nowMs() - sinceMs > 1.02 * electionTimeoutMaxMs + inFlightMsMax)
      fail(
        'I1',
        `${watched.server} still leads term ${term}, ${Math.round(nowMs() - sinceMs)} ms after a server became leader in term ${this.#newestLeaderTerm}`,
      );
  }

  #isForgotten({ self, contents }: DiskConsensusContext): boolean {
    const known = this.#acknowledged.get(self.id);
    if (known?.incarnation !== self.incarnation) return false;
    const { vote, snapshot, entries } = contents;
    const last = Math.max(entries.at(-1)?.index ?? 0, snapshot?.index ?? 0);
    return vote.term < known.term || (vote.term === known.term && last < known.index);
  }

  /** A server with a rolled-back disk is recognised by what its peers know of it (I8). */
  #checkMemory(watched: Watched, { state, term, peers }: ConsensusStatus): void {
    if (state === 'in-control' && term >= this.#newestLeaderTerm)
      for (const { id, incarnation, matchIndex } of peers)
        if (matchIndex > 0) this.#acknowledged.set(id, { incarnation, term, index: matchIndex });
    if (!watched.hasForgotten || state === 'learner' || watched.mayBeLearner()) return;
    this.#parts.fail('I8', `${watched.server} has lost entries that it acknowledged, and this was not detected`);
  }

  /**
   * A server that takes part is in the active configuration, with the current incarnation of its data directory (I8).
   */
  #checkIncarnation({ server, key, incarnation }: Watched, { state, members }: ConsensusStatus): void {
    if (state === 'learner' || state === 'fenced') return;
    if (members.some(({ id, incarnation: known, voter }) => id === key && voter && known === incarnation)) return;
    this.#parts.fail('I8', `${server} takes part with a vote, although no configuration names its current incarnation`);
  }

  #checkState(watched: Watched, { state, term, leader, trouble }: ConsensusStatus): void {
    const { server, mayBeLearner } = watched;
    const now = `${state}, term ${term}${leader === null ? '' : ', a leader known'}${trouble === null ? '' : `: ${trouble}`}`;
    if (now === watched.told) return;
    watched.told = now;
    this.#parts.note(server, now);
    if (state === 'learner' && !mayBeLearner())
      this.#parts.fail(
        'I8',
        `${server} is treated as having lost its data, although its disk was never touched: ${trouble}`,
      );
    if (state === 'fenced') this.#parts.fail('bug', `${server} is fenced: ${trouble}`);
  }
}
