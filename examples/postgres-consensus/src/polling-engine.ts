import type { ConfiguredMember, ConsensusState, PeerId, Timer } from '@lic/interfaces';
import type { Engine } from '@lic/replication';
import { reasonOf } from './database.ts';
import { takeoverDelayMs } from './election.ts';
import { Leadership } from './leadership.ts';
import { PeerProgress } from './peer-progress.ts';
import { type EngineParts, Replica } from './replica.ts';

/**
 * Takes one step at a time, at least once per round: the leader swaps the lease, and a follower polls the log.
 * Timeouts add up rounds instead of reading a clock, so a process that was frozen blames nobody else for the silence.
 */
export class PollingEngine<Result> implements Engine {
  readonly #parts: EngineParts<Result>;
  readonly #replica: Replica<Result>;
  readonly #peers: PeerProgress;
  #leadership: Leadership<Result> | null = null;
  #whyTermEnded = '';
  #timer: Timer;
  #isStepping = false;
  #isStepDue = false;
  /** How long no step has succeeded, and the last error in that time. */
  #silentMs = 0;
  #failure: string | null = null;
  /** How long the polls have found the same lease, and no new entries. */
  #leaseAgeMs = 0;
  #isElectable = true;
  #suspended: string | null = null;
  /** Why the engine has ended for good: it is fenced or stopped. */
  #halted: string | null = null;

  constructor(parts: EngineParts<Result>) {
    this.#parts = parts;
    this.#peers = new PeerProgress(parts.context);
    this.#replica = new Replica(parts, {
      onOwnEntry: (entry) => {
        this.#leadership?.onOwnEntry(entry);
        parts.events.onChange();
      },
      onApplied: () => {
        this.#leadership?.confirmReads();
        if (this.controlTerm !== 0) void this.#replica.compact();
      },
      onFenced: (why) => {
        parts.context.logger.error('this server is fenced', { why });
        this.#halt(why);
      },
    });
    this.#timer = parts.context.runtime.setTimer(0, () => this.#onRound());
  }

  get state(): ConsensusState {
    if (this.trouble !== null) return 'fenced';
    if (this.controlTerm !== 0) return 'in-control';
    if (this.isolatedBecause !== undefined) return 'isolated';
    if (!this.#isVoterIn(this.members)) return 'learner';
    return this.leader === null ? 'candidate' : 'standby';
  }

  get term(): number {
    return this.#replica.lease.term;
  }

  get controlTerm(): number {
    return this.#leadership?.isInControl ? this.#leadership.term : 0;
  }

  get leader(): PeerId | null {
    const { holder } = this.#replica.lease;
    const isOwnOldLease = holder === this.#parts.context.self.id && this.controlTerm === 0;
    const isOutdated = this.#halted !== null || this.isolatedBecause !== undefined;
    return isOwnOldLease || isOutdated ? null : holder;
  }

  get members(): readonly ConfiguredMember[] {
    return this.#replica.members;
  }

  get isChangingMembers(): boolean {
    return this.#leadership?.isChangingMembers ?? false;
  }

  get trouble(): string | null {
    return this.#halted ?? this.#suspended;
  }

  get isolatedBecause(): string | undefined {
    if (this.#silentMs <= this.#parts.context.timing.electionTimeoutMaxMs) return undefined;
    return this.#failure === null ? 'The database does not answer' : `The database is unavailable: ${this.#failure}`;
  }

  progress(): ReturnType<Engine['progress']> {
    const { lease, position, applier } = this.#replica;
    const lastIndex = Math.max(lease.index, position.index);
    const others = this.controlTerm === 0 ? [] : this.members.filter(({ id }) => id !== this.#parts.context.self.id);
    const peers = others.map(({ id }) => this.#peers.of(id));
    return { commitIndex: lastIndex, lastIndex, appliedIndex: applier.index, peers };
  }

  unapplied(): ReturnType<Required<Engine>['unapplied']> {
    const { lease, applier } = this.#replica;
    const { queued } = applier;
    const hasWholeLog = lease.index > 0 && applier.index + queued.length === lease.index;
    return hasWholeLog ? queued : null;
  }

  lossOfControl(): ReturnType<Engine['lossOfControl']> {
    // `EngineConsensus` answers NO_QUORUM anyway while the state is `isolated`, and then gives this engine's reason.
    return { why: this.#whyTermEnded, isQuorumLost: false };
  }

  append(command: Uint8Array): boolean {
    this.#leadership?.append('command', command);
    this.#requestStep();
    return this.#leadership !== null;
  }

  read(): number {
    this.#requestStep();
    return this.#leadership?.nextRound ?? 0;
  }

  transfer(to: PeerId): void {
    this.#leadership?.transfer(to);
    this.#requestStep();
  }

  changeMembers(members: readonly ConfiguredMember[]): string | null {
    if (this.isChangingMembers) return 'the previous change is not committed yet';
    if (!this.#isVoterIn(members)) return 'this server would lose its vote; hand control over first';
    this.#leadership?.append('config', Buffer.from(JSON.stringify(members)));
    this.#requestStep();
    return null;
  }

  suspend(why: string | null): void {
    this.#suspended = why;
    if (why === null) {
      this.#replica.applier.resume();
      this.#parts.events.onChange();
    } else {
      this.#replica.applier.suspend();
      this.#endTerm(why);
    }
  }

  setElectable(on: boolean): void {
    this.#isElectable = on;
  }

  stop(): Promise<void> {
    this.#halt('this server stops');
    return this.#parts.database.close();
  }

  #onRound(): void {
    const { runtime, timing } = this.#parts.context;
    this.#timer = runtime.setTimer(timing.roundMs, () => this.#onRound());
    this.#silentMs += timing.roundMs;
    if (this.controlTerm !== 0 && this.isolatedBecause !== undefined) this.#endTerm(this.isolatedBecause);
    this.#parts.events.onChange();
    this.#requestStep();
  }

  /** The step starts after the caller has returned, so that a burst of commands shares one write. */
  #requestStep(): void {
    this.#isStepDue = true;
    queueMicrotask(() => void this.#runSteps());
  }

  async #runSteps(): Promise<void> {
    if (this.#isStepping) return;
    this.#isStepping = true;
    try {
      while (this.#isStepDue && this.#halted === null) {
        this.#isStepDue = false;
        await (this.#leadership === null ? this.#follow() : this.#lead(this.#leadership));
        this.#parts.events.onChange();
      }
    } catch (error) {
      // The next round tries again.
      this.#failure = reasonOf(error);
    }
    this.#isStepping = false;
  }

  async #follow(): Promise<void> {
    const { context } = this.#parts;
    const replica = this.#replica;
    const { lease: oldLease, position: oldPosition } = replica;
    await replica.poll();
    this.#onAnswer();
    const { lease, position, members } = replica;
    const hasAdvanced = position.index > oldPosition.index;
    // A server that catches up polls without a break, so those polls don't count as rounds.
    const isQuietRound = lease.stamp === oldLease.stamp && !hasAdvanced;
    this.#leaseAgeMs = isQuietRound ? this.#leaseAgeMs + context.timing.roundMs : 0;
    if (hasAdvanced && position.index < lease.index) this.#requestStep();
    if (this.trouble !== null) return;
    if (this.leader !== null) this.#peers.report(this.leader, replica.applier.index);

    // Only a server that has applied the whole log knows whether it is still a voter.
    if (!replica.hasAppliedAll || !this.#isVoterIn(members)) return;
    if (this.#leaseAgeMs < takeoverDelayMs(lease, { context, members, isElectable: this.#isElectable })) return;
    this.#leaseAgeMs = 0;
    this.#leadership = new Leadership(this.#parts, replica);
    this.#requestStep();
  }

  async #lead(leadership: Leadership<Result>): Promise<void> {
    const write = leadership.nextWrite();
    const isWritten = await this.#parts.database.swap(write);
    this.#onAnswer();
    if (leadership !== this.#leadership) return;
    if (isWritten) leadership.onWritten(write);
    else this.#endTerm('the lease in the database has changed');
  }

  #onAnswer(): void {
    this.#silentMs = 0;
    this.#failure = null;
  }

  #endTerm(why: string): void {
    this.#leadership = null;
    this.#whyTermEnded = why;
    this.#parts.events.onChange();
    this.#requestStep();
  }

  #halt(why: string): void {
    this.#halted ??= why;
    this.#timer.cancel();
    this.#replica.applier.stop();
    this.#endTerm(why);
  }

  #isVoterIn(members: readonly ConfiguredMember[]): boolean {
    return members.some(({ id, voter }) => voter && id === this.#parts.context.self.id);
  }
}
