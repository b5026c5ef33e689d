import {
  type Applied,
  type ConfiguredMember,
  type Consensus,
  type ConsensusContext,
  type ConsensusEvents,
  type ConsensusState,
  type ConsensusStatus,
  commandBytesMax,
  consensusErrors,
  type LicError,
  type PeerId,
  type ProposeOptions,
  type StateMachine,
  sharedIncarnation,
} from '@lic/interfaces';
import { LeaderTerm } from './leader-term.ts';
import { MachineFeed } from './machine-feed.ts';
import type { Poll, PollAnswer, SharedEntry, SharedLog } from './shared-log.ts';

/** One server's connection to the service. */
export interface ServiceLink {
  /**
   * Runs `deed` at the service as one transaction. Returns undefined if the connection failed, or no response came
   * within `limitMs`; the transaction may still have run.
   */
  ask<Answer>(deed: (log: SharedLog, nowMs: number) => Answer, limitMs: number): Promise<Answer | undefined>;
  /** Sets the listener for changes in the service. */
  onChange(listener: () => void): void;
  /** Ends the notifications, and the connection. Idempotent. */
  close(): void;
}

/** The bounds of a {@link MemoryConsensus}. */
export interface MemoryConsensusLimits {
  /** The limit for commands in flight. Further proposals fail with `BUSY`. */
  readonly inFlightBytesMax: number;
  /** The number of entries between the leader's snapshots. */
  readonly snapshotEntries: number;
}

/**
 * A server's engine. It runs one transaction with the service in each round, and at once if it has pending work. The
 * transaction appends proposals, renews the lease, confirms read barriers and fetches changes.
 */
export class MemoryConsensus<Result> implements Consensus<Result> {
  readonly #context: ConsensusContext;
  readonly #service: ServiceLink;
  readonly #limits: MemoryConsensusLimits;
  readonly #listeners: ConsensusEvents[] = [];
  /** How long leadership lasts after a transaction has confirmed it. */
  readonly #leaseMs: number;
  #feed: MachineFeed<Result> | undefined;
  #control: LeaderTerm<Result> | undefined;
  /** A term that this server still has to give up at the service. */
  #givenUp: number | undefined;
  /** The latest response. Undefined while the service does not respond. */
  #answer: PollAnswer | undefined;
  readonly #foundingMembers: readonly ConfiguredMember[];
  /** Null while the members are the triad's founding members. */
  #changedMembers: readonly ConfiguredMember[] | null = null;
  #knownIndex = 0;
  /** The newest write that this server has seen. A log without it is not the one that the server has followed. */
  #knownWriteId = 0;
  #term = 0;
  /** The start time of the last answered transaction. */
  #answeredMs: number;
  /** Since when there has been no leader. */
  #leaderlessSinceMs: number | undefined;
  #isSilent = false;
  #isElectable = true;
  #isStopped = false;
  #snapshotIndex = 0;
  #suspended: string | null = null;
  #refused: string | null = null;
  #reported = '';
  #isCalled = false;
  #endWait: () => void = () => {};

  constructor(context: ConsensusContext, service: ServiceLink, limits: MemoryConsensusLimits) {
    this.#context = context;
    this.#service = service;
    this.#limits = limits;
    this.#leaseMs = context.timing.electionTimeoutMaxMs;
    this.#answeredMs = context.runtime.monotonic();
    this.#foundingMembers = context.formation.members.map((member) => ({ ...member, voter: true }));
  }

  async start(machine: StateMachine<Result>): Promise<void> {
    await Promise.resolve();
    if (this.#isStopped) throw stopping();
    this.#feed = new MachineFeed(machine, {
      onApplied: (entry, result) => this.#onApplied(entry, result),
      onRefused: (why) => {
        this.#refused = why;
        this.#stepDown(why);
      },
    });
    this.#feed.hold(this.#suspended !== null);
    this.#service.onChange(() => this.#wake());
    void this.#run();
  }

  async propose(command: Uint8Array, { signal }: ProposeOptions = {}): Promise<Applied<Result>> {
    if (this.#isStopped) throw stopping();
    if (command.length > commandBytesMax)
      throw consensusErrors.rejected(`it has ${command.length} bytes, at most ${commandBytesMax} are allowed`);
    if (signal?.aborted === true) throw consensusErrors.rejected('its caller had given up before');
    const control = this.#leaderTermOrThrow();
    const { inFlightBytesMax } = this.#limits;
    if (control.bytes + command.length > inFlightBytesMax)
      throw consensusErrors.busy(`${inFlightBytesMax} bytes of commands`);
    const applied = control.propose(command);
    this.#wake();
    return unlessAborted(applied, signal);
  }

  async readBarrier({ signal }: ProposeOptions = {}): Promise<void> {
    if (this.#isStopped) throw stopping();
    return unlessAborted(this.#leaderTermOrThrow().readBarrier(), signal);
  }

  unappliedCommands(): readonly Uint8Array[] | null {
    return this.#feed?.commands() ?? null;
  }

  status(): ConsensusStatus {
    const control = this.#control;
    const others = this.#members.flatMap(({ id }) => (id === this.#context.self.id ? [] : [id]));
    return {
      state: this.#state,
      term: this.#term,
      leader: this.#leader,
      commitIndex: this.#knownIndex,
      appliedIndex: this.#feed?.index ?? 0,
      lastIndex: this.#knownIndex,
      peers: control === undefined ? [] : others.map((id) => this.#peer(id)),
      members: this.#members,
      isChangingMembers: control?.isChangingMembers ?? false,
      trouble: this.#trouble,
      isolatedBecause: this.#state === 'isolated' ? 'the shared service does not answer' : undefined,
    };
  }

  async transferControl(to: PeerId): Promise<void> {
    if (this.#isStopped) throw stopping();
    const control = this.#leaderTermOrThrow();
    if (to === this.#context.self.id) return;
    if (control.movesTo !== null)
      throw consensusErrors.transferFailed(to, `it is being handed to ${control.movesTo} already`);
    for (const listener of this.#listeners) listener.onTransferring?.(to);
    const done = control.transfer(to, this.#context.runtime.monotonic() + this.#leaseMs);
    this.#wake();
    return done;
  }

  async changeMembers(members: readonly ConfiguredMember[]): Promise<void> {
    if (this.#isStopped) throw stopping();
    const control = this.#leaderTermOrThrow();
    if (control.isChangingMembers) throw consensusErrors.membersRefused('another change is pending');
    if (!members.some((member) => member.voter && member.id === this.#context.self.id))
      throw consensusErrors.membersRefused('this server is in control, and would be no voter any more');
    const done = control.changeMembers(members);
    this.#wake();
    return done;
  }

  suspend(why: string | null): void {
    this.#suspended = why;
    this.#feed?.hold(why !== null);
    if (why === null) this.#notify();
    else this.#stepDown(why);
  }

  on(events: ConsensusEvents): void {
    this.#listeners.push(events);
  }

  setElectable(on: boolean): void {
    this.#isElectable = on;
  }

  async stop(): Promise<void> {
    await Promise.resolve();
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#feed?.stop();
    this.#service.close();
    this.#loseLeadership('this server stops', stopping());
    this.#wake();
  }

  get #trouble(): string | null {
    return this.#refused ?? this.#suspended;
  }

  get #state(): ConsensusState {
    if (this.#trouble !== null) return 'fenced';
    if (this.#control?.isGained === true) return 'in-control';
    if (this.#isSilent) return 'isolated';
    if (!this.#isVoter) return 'learner';
    return this.#leader === null ? 'candidate' : 'standby';
  }

  get #members(): readonly ConfiguredMember[] {
    return this.#changedMembers ?? this.#foundingMembers;
  }

  get #isVoter(): boolean {
    return this.#members.some(({ id, voter }) => voter && id === this.#context.self.id);
  }

  get #leader(): PeerId | null {
    const { id } = this.#context.self;
    if (this.#control !== undefined) return id;
    const holder = this.#answer?.control?.holder ?? null;
    // If the holder has this server's id, it is an earlier process of this server.
    return holder === id ? null : holder;
  }

  #peer(id: PeerId): ConsensusStatus['peers'][number] {
    const heard = this.#answer?.heard.get(id);
    const active = heard !== undefined && (this.#answer?.nowMs ?? 0) - heard.heardMs <= this.#leaseMs;
    return { id, incarnation: active ? sharedIncarnation : '', matchIndex: heard?.appliedIndex ?? 0, active };
  }

  #leaderTermOrThrow(): LeaderTerm<Result> {
    if (this.#control?.isGained === true) return this.#control;
    throw this.#state === 'isolated' ? noService() : consensusErrors.notInControl(this.#leader);
  }

  async #run(): Promise<void> {
    const { runtime, timing } = this.#context;
    while (!this.#isStopped) {
      this.#isCalled = false;
      const nowMs = runtime.monotonic();
      const turn = this.#runNext(nowMs);
      // A leader must notice in time that its lease has run out.
      const leftMs = this.#control === undefined ? Infinity : this.#answeredMs + this.#leaseMs - nowMs;
      const limitMs = Math.min(2 * timing.roundMs, Math.max(0, leftMs));
      const answer = await this.#askFollowedLog((log, serviceMs) => log.take(turn, serviceMs), limitMs);
      if (this.#isStopped) return;
      if (answer === 'other-log') return this.#onOtherLog();
      if (answer === undefined) this.#onSilence();
      else this.#onAnswer(turn, answer, nowMs);
      this.#notify();
      const isMoreToSay = this.#isCalled || this.#shouldCampaign(runtime.monotonic());
      if (!isMoreToSay) await this.#waitForWork();
    }
  }

  /** Runs `deed` at the service, unless the same transaction finds that the log has lost what this server has seen. */
  #askFollowedLog<Answer>(
    deed: (log: SharedLog, nowMs: number) => Answer,
    limitMs: number,
  ): Promise<Answer | 'other-log' | undefined> {
    const writeId = this.#knownWriteId;
    return this.#service.ask((log, nowMs) => (log.hasWrite(writeId) ? deed(log, nowMs) : 'other-log'), limitMs);
  }

  #runNext(nowMs: number): Poll {
    const writes =
      this.#givenUp === undefined
        ? (this.#control?.writes(nowMs) ?? null)
        : { term: this.#givenUp, entries: [], members: null, offersTo: null, givesUp: true };
    return {
      server: this.#context.self.id,
      knownIndex: this.#knownIndex,
      appliedIndex: this.#trouble === null ? this.#feed!.index : null,
      writes,
      isCampaigning: writes === null && this.#shouldCampaign(nowMs),
      leaseMs: this.#leaseMs,
    };
  }

  /**
   * A server with a better rank campaigns sooner. An unelectable one campaigns only after a long time without a leader.
   */
  #shouldCampaign(nowMs: number): boolean {
    const { rankOf, self, timing } = this.#context;
    if (this.#trouble !== null || !this.#isVoter) return false;
    if (this.#answer === undefined || this.#feed!.index < this.#knownIndex) return false;
    if (this.#answer.control?.offeredTo === self.id) return this.#isElectable;
    if (this.#leaderlessSinceMs === undefined) return false;
    const better = this.#members.filter(({ id, voter }) => voter && rankOf(id) < rankOf(self.id)).length;
    const patienceMs = 2 * better * timing.roundMs + (this.#isElectable ? 0 : this.#leaseMs);
    return nowMs - this.#leaderlessSinceMs >= patienceMs;
  }

  #onAnswer(turn: Poll, answer: PollAnswer, beganMs: number): void {
    const { control, term, lastIndex, members, snapshot, entries } = answer;
    this.#answer = answer;
    this.#answeredMs = beganMs;
    this.#isSilent = false;
    this.#term = term;
    this.#changedMembers = members;
    if (turn.writes?.givesUp === true) this.#givenUp = undefined;
    const isOwn = control?.holder === this.#context.self.id;
    if (this.#control !== undefined) {
      if (control?.term === this.#control.term) this.#control.confirmed(lastIndex);
      else this.#loseLeadership('another server has taken it');
    } else if (turn.isCampaigning && isOwn) {
      this.#control = new LeaderTerm(control.term, lastIndex);
      // The server was suspended during the transaction.
      if (this.#trouble !== null) this.#stepDown(this.#trouble);
    }
    const isVacant = control === null || (isOwn && this.#control === undefined);
    this.#leaderlessSinceMs = isVacant ? (this.#leaderlessSinceMs ?? this.#context.runtime.monotonic()) : undefined;
    this.#knownIndex = lastIndex;
    this.#knownWriteId = answer.writeId;
    this.#feed?.add(snapshot === null ? entries : [snapshot, ...entries]);
  }

  /** Fences this server for the rest of its run. The machine keeps its state, which is evidence of what was lost. */
  #onOtherLog(): void {
    this.#refused = `the shared log is not the one that this server has followed up to entry ${this.#knownIndex}`;
    this.#answer = undefined;
    this.#stepDown(this.#refused);
  }

  #onSilence(): void {
    if (this.#context.runtime.monotonic() - this.#answeredMs < this.#leaseMs) return;
    this.#isSilent = true;
    this.#answer = undefined;
    this.#leaderlessSinceMs = undefined;
    this.#loseLeadership('the shared service does not answer', noService());
  }

  #onApplied(entry: SharedEntry, result: Result | undefined): void {
    const control = this.#control;
    control?.applied(entry.index, result);
    if (entry.command !== null) for (const listener of this.#listeners) listener.onApplied?.(entry.index);
    if (control === undefined) return;
    if (entry.index === control.firstIndex) {
      control.isGained = true;
      for (const listener of this.#listeners) listener.onControlGained?.(control.term);
      this.#notify();
    }
    if (entry.index - this.#snapshotIndex >= this.#limits.snapshotEntries) void this.#saveSnapshot(entry.index);
  }

  async #saveSnapshot(index: number): Promise<void> {
    this.#snapshotIndex = index;
    const snapshot = await this.#feed!.snapshot();
    await this.#askFollowedLog((log) => log.keep(snapshot), this.#leaseMs);
  }

  /** Stops taking part. A leader releases leadership at once. */
  #stepDown(why: string): void {
    if (this.#control !== undefined) this.#givenUp = this.#control.term;
    this.#loseLeadership(why);
    this.#notify();
    this.#wake();
  }

  #loseLeadership(why: string, error?: LicError): void {
    const control = this.#control;
    if (control === undefined) return;
    this.#control = undefined;
    control.end(why, error ?? consensusErrors.notInControl(this.#leader), this.#leader);
    if (control.isGained) for (const listener of this.#listeners) listener.onControlLost?.(control.term);
  }

  /** Notifies listeners if the status has changed. */
  #notify(): void {
    const status = this.status();
    const { state, leader, trouble, members, isChangingMembers } = status;
    const news = JSON.stringify([state, leader, trouble, members, isChangingMembers]);
    if (news === this.#reported || this.#isStopped) return;
    this.#reported = news;
    for (const listener of this.#listeners) listener.onChange?.(status);
  }

  /** Waits for the next round, or until there is something to send or fetch. */
  #waitForWork(): Promise<void> {
    return new Promise((resolve) => {
      const { runtime, timing } = this.#context;
      const timer = runtime.setTimer(timing.roundMs, resolve);
      this.#endWait = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  #wake(): void {
    this.#isCalled = true;
    this.#endWait();
  }
}

function stopping(): LicError {
  return consensusErrors.rejected('this server is stopping');
}

function noService(): LicError {
  return consensusErrors.noQuorum('The shared service does not answer');
}

/** Settles as `promise` does, unless the caller aborts first. */
function unlessAborted<Value>(promise: Promise<Value>, signal: AbortSignal | undefined): Promise<Value> {
  if (signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    const giveUp = (): void => reject(consensusErrors.unknown('the caller gave up', signal.reason));
    if (signal.aborted) giveUp();
    signal.addEventListener('abort', giveUp, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', giveUp));
  });
}
