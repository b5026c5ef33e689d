import {
  type ConfiguredMember,
  type ConsensusContext,
  type ConsensusState,
  errorMessage,
  isLicError,
  LicError,
  type LogEntry,
  type PeerId,
  type StateMachine,
} from '@lic/interfaces';
import { Applier, type Engine, type EngineEvents } from '@lic/replication';
import { Compaction } from './compaction.ts';
import { chunksOf, endOf, type LogContents, type LogSnapshot, type LogWriter } from './customer-log.ts';

interface EngineParts<Result> {
  readonly context: ConsensusContext;
  readonly machine: StateMachine<Result>;
  readonly events: EngineEvents<Result>;
  readonly writer: LogWriter;
}

/**
 * Leads as soon as it has applied its log, and sets no timer. An entry is committed once it is durable. Commands that
 * arrive during a write share the next one (group commit).
 *
 * A term begins without an entry, which saves a sync at each waking. Raft needs that entry to commit those of earlier
 * terms, but here everything in the log is committed. So a term in which nothing was written may be used again.
 */
export class SingleServerEngine<Result> implements Engine {
  readonly isChangingMembers = false;
  /** Not stored: whoever has opened the log is its member, whatever key wrote it before. */
  members: readonly ConfiguredMember[];
  term: number;
  controlTerm = 0;
  readonly #parts: EngineParts<Result>;
  readonly #applier: Applier<Result>;
  readonly #compaction: Compaction;
  #unsent: Uint8Array[] = [];
  #writing: Promise<void> | undefined;
  /** The batch that is being written. */
  #inFlight: readonly LogEntry[] = [];
  #commitIndex: number;
  #readRound = 0;
  /** The last round at whose beginning this server is known to have had the log. */
  #ownedRound = 0;
  #confirmedRound = 0;
  #failure: string | null = null;
  #suspension: string | null = null;
  #isStopped = false;

  constructor(parts: EngineParts<Result>, contents: LogContents) {
    const { context, machine, events } = parts;
    this.#parts = parts;
    this.members = [{ ...context.self, voter: true }];
    this.term = Math.max(endOf(contents).term, (parts.writer.term ?? 1) - 1);
    this.#commitIndex = endOf(contents).index;
    this.#compaction = new Compaction(
      { machine, runtime: context.runtime, logger: context.logger, onReady: () => this.#write() },
      contents,
    );
    this.#applier = new Applier(machine, context.runtime, {
      onResult: (entry, result) => events.onApplied(entry, result),
      onOwnEntry: () => {},
      onApplied: () => this.#advance(),
      onRefused: (why) => this.#fail(`The log can't be applied: ${why}`),
      onGap: (what) => this.#fail(`The log has a gap: ${what}`),
    });
    this.#load(contents);
  }

  get state(): ConsensusState {
    if (this.trouble !== null) return 'fenced';
    return this.controlTerm === 0 ? 'candidate' : 'in-control';
  }

  get leader(): PeerId | null {
    return this.controlTerm === 0 ? null : this.#parts.context.self.id;
  }

  get trouble(): string | null {
    return this.#failure ?? this.#suspension;
  }

  progress(): ReturnType<Engine['progress']> {
    const commitIndex = this.#commitIndex;
    const lastIndex = commitIndex + this.#inFlight.length;
    return { commitIndex, lastIndex, appliedIndex: this.#applier.index, peers: [] };
  }

  unapplied(): readonly LogEntry[] | null {
    if (this.#failure !== null || this.#applier.isRestoring) return null;
    return [...this.#applier.queued, ...this.#inFlight];
  }

  lossOfControl(): ReturnType<Engine['lossOfControl']> {
    return { why: this.trouble ?? 'this server is stopping', isQuorumLost: false };
  }

  append(command: Uint8Array): boolean {
    if (this.controlTerm === 0) return false;
    this.#unsent.push(command);
    this.#write();
    return true;
  }

  /** A read waits until the log is applied and, if another process could have taken it, until none is known to have. */
  read(): number {
    if (this.controlTerm === 0) return 0;
    this.#readRound += 1;
    void this.#confirm(this.#readRound);
    return this.#readRound;
  }

  transfer(): void {
    queueMicrotask(() => this.#parts.events.onTransferFailed('a hosted server has no peers'));
  }

  changeMembers(members: readonly ConfiguredMember[]): string | null {
    const { context, events } = this.#parts;
    if (!members.some(({ id, voter }) => voter && id === context.self.id)) return 'this server must remain a voter';
    this.members = members;
    queueMicrotask(() => events.onChange());
    return null;
  }

  suspend(why: string | null): void {
    this.#suspension = why;
    if (why === null) this.#applier.resume();
    else {
      this.#applier.suspend();
      this.#stepDown();
    }
    this.#parts.events.onChange();
    this.#advance();
  }

  /** Nobody else can win, so this server leads in any case. */
  setElectable(): void {}

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#applier.stop();
    this.#stepDown();
    await this.#writing;
  }

  #load({ snapshot, entries }: LogContents): void {
    if (snapshot !== undefined) this.#applier.add(() => this.#restore(snapshot));
    this.#applier.add(entries);
    // Events are lost until the caller of the constructor has this engine.
    queueMicrotask(() => {
      this.#applier.run();
      this.#advance();
    });
  }

  async #restore(snapshot: LogSnapshot): Promise<number> {
    await this.#parts.machine.restore(chunksOf(snapshot));
    return snapshot.index;
  }

  async #confirm(round: number): Promise<void> {
    try {
      await this.#parts.writer.confirm?.();
    } catch (error) {
      this.#fail(`The log can't be confirmed: ${errorMessage(error)}`);
      return;
    }
    this.#ownedRound = Math.max(this.#ownedRound, round);
    this.#advance();
  }

  /** Does what had to wait until the whole log is applied. */
  #advance(): void {
    if (this.#isStopped || this.trouble !== null || this.#applier.index < this.#commitIndex) return;
    const { events } = this.#parts;
    if (this.controlTerm === 0) {
      if (this.#inFlight.length > 0) return;
      this.term += 1;
      this.controlTerm = this.term;
      events.onChange();
      return;
    }
    if (this.#confirmedRound < this.#ownedRound) {
      this.#confirmedRound = this.#ownedRound;
      events.onReads(this.#ownedRound);
    }
    this.#compaction.beginIfDue();
  }

  #write(): void {
    this.#writing ??= this.#writeAll();
  }

  async #writeAll(): Promise<void> {
    // The commands that the caller proposes in the same tick join this batch.
    await Promise.resolve();
    try {
      while (!this.#isStopped && this.#failure === null) {
        const compacted = this.#compaction.take();
        if (compacted !== undefined) await this.#compact(compacted);
        else if (this.#unsent.length > 0) await this.#writeBatch();
        else break;
      }
    } catch (error) {
      this.#fail(`The log can't be written: ${errorMessage(error)}`);
    }
    this.#writing = undefined;
  }

  async #compact(contents: LogContents): Promise<void> {
    try {
      await this.#parts.writer.compact(contents);
    } catch (error) {
      // The log keeps its entries until the next snapshot is due.
      if (!isLicError(error, 'STORE_FULL')) throw error;
    }
  }

  async #writeBatch(): Promise<void> {
    const { writer, events } = this.#parts;
    const { term } = this;
    const firstIndex = this.#commitIndex + 1;
    const batch = this.#unsent.map((data, at): LogEntry => ({ index: firstIndex + at, term, kind: 'command', data }));
    this.#unsent = [];
    this.#inFlight = batch;
    for (const { index } of batch) events.onSent(index, term);
    try {
      await writer.append(batch);
    } catch (error) {
      if (!isLicError(error, 'STORE_FULL')) throw error;
      this.#refuseFrom(firstIndex);
      return;
    }
    this.#inFlight = [];
    this.#commitIndex += batch.length;
    this.#compaction.appended(batch);
    this.#applier.add(batch);
    this.#applier.run();
  }

  /**
   * The server goes on leading on a full disk, because heartbeats need no entry. Only after `BUSY` does every client keep
   * its connection, and a new one would need an entry to resume.
   */
  #refuseFrom(index: number): void {
    this.#inFlight = [];
    this.#unsent = [];
    const message = "The vendor's storage for hosted seats is full, so seats can't be checked out or in.";
    const error = new LicError('BUSY', message, { retryable: true, details: { reason: 'STORE_FULL' } });
    this.#parts.events.onRefused?.(index, error);
    this.#advance();
  }

  #stepDown(): void {
    this.controlTerm = 0;
    this.#unsent = [];
  }

  /** Fences this server until it is started again, which reads what the log really holds. */
  #fail(why: string): void {
    if (this.#isStopped || this.#failure !== null) return;
    this.#failure = why;
    this.#applier.stop();
    this.#stepDown();
    this.#parts.context.logger.error('this server has stopped using its log', { why });
    this.#parts.events.onChange();
  }
}
