import {
  type Applied,
  type ConfiguredMember,
  type Consensus,
  type ConsensusEvents,
  type ConsensusStatus,
  commandBytesMax,
  consensusErrors,
  type LicError,
  type PeerId,
  type ProposeOptions,
  type StateMachine,
} from '@lic/interfaces';
import { Barriers } from './barriers.ts';
import type { Engine, EngineEvents, EngineSetup } from './engine.ts';
import { LeadershipTransfer } from './leadership-transfer.ts';
import { type Proposal, Proposals } from './proposals.ts';

const stopping = 'this server is stopping';
const gaveUp = 'the caller gave up';

interface MemberChange {
  readonly resolve: () => void;
  readonly reject: (error: LicError) => void;
}

/** The state that was last reported to listeners. */
type Reported = Pick<Engine, 'state' | 'leader' | 'members' | 'isChangingMembers' | 'trouble'>;

/**
 * The `Consensus` contract on top of an {@link Engine}: tracks pending calls until they can be answered, and notifies
 * listeners of changes.
 *
 * During a leadership transfer, proposals are held back. They continue if the transfer fails. Otherwise they fail with
 * `NOT_IN_CONTROL`, and are certainly not applied.
 */
export class EngineConsensus<Result> implements Consensus<Result> {
  readonly #setup: EngineSetup<Result>;
  readonly #listeners: ConsensusEvents[] = [];
  readonly #proposals = new Proposals<Result>();
  readonly #barriers = new Barriers();
  readonly #transfer: LeadershipTransfer;
  #memberChanges: readonly MemberChange[] = [];
  #engine: Engine | undefined;
  #isElectable = true;
  #suspended: string | null = null;
  #isStopped = false;
  #closing: Promise<void> | undefined;
  /** The term that was last reported to listeners as gained; 0 after leadership was lost. */
  #leaderTerm = 0;
  #reported: Reported | undefined;

  constructor(setup: EngineSetup<Result>) {
    this.#setup = setup;
    const { runtime, timing } = setup.context;
    this.#transfer = new LeadershipTransfer(runtime, timing.electionTimeoutMaxMs);
  }

  async start(machine: StateMachine<Result>): Promise<void> {
    const events: EngineEvents<Result> = {
      onSent: (index, term) => this.#proposals.sent(index, term),
      onRefused: (index, error) => this.#proposals.refuseFrom(index, error),
      onApplied: (entry, result) => {
        this.#proposals.applied(entry, result);
        for (const listener of this.#listeners) listener.onApplied?.(entry.index);
      },
      onReads: (throughRound) => this.#barriers.confirm(throughRound),
      onTransferFailed: (why = 'the other server did not take over within one election timeout') =>
        this.#onTransferFailed(why),
      onChange: () => this.#onChange(),
    };
    const makeEngine = await this.#setup.open(machine, events);
    if (this.#isStopped) throw consensusErrors.rejected(stopping);
    const engine = makeEngine();
    this.#engine = engine;
    if (!this.#isElectable) engine.setElectable(false);
    if (this.#suspended !== null) engine.suspend(this.#suspended);
  }

  propose(command: Uint8Array, options?: ProposeOptions): Promise<Applied<Result>> {
    return new Promise((resolve, reject) => {
      const signal = options?.signal;
      const refusal = this.#refusal(command.length, signal);
      if (refusal !== undefined) {
        reject(refusal);
        return;
      }
      const settled = signal && whenAborted(signal, () => reject(consensusErrors.unknown(gaveUp, signal.reason)));
      const proposal = { command, resolve, reject, settled };
      if (this.#transfer.target === null) this.#append(proposal);
      else this.#proposals.hold(proposal);
    });
  }

  async readBarrier(options?: ProposeOptions): Promise<void> {
    const signal = options?.signal;
    if (signal?.aborted) throw consensusErrors.unknown(gaveUp, signal.reason);
    const round = this.#leaderEngine().read();
    if (round === 0) throw this.#notLeaderError();
    const barrier = this.#barriers.wait(round);
    if (signal === undefined) return barrier;
    return new Promise((resolve, reject) => {
      const settled = whenAborted(signal, () => reject(consensusErrors.unknown(gaveUp, signal.reason)));
      barrier
        .then(resolve, reject)
        .finally(settled)
        .catch(() => {});
    });
  }

  status(): ConsensusStatus {
    const engine = this.#engine;
    if (engine === undefined) {
      const { context, term = 0 } = this.#setup;
      const members = context.formation.members.map((member) => ({ ...member, voter: true }));
      const none = { commitIndex: 0, appliedIndex: 0, lastIndex: 0, peers: [], trouble: null };
      return { state: 'candidate', term, leader: null, members, isChangingMembers: false, ...none };
    }
    const { state, term, leader, members, isChangingMembers, trouble, troubleCause } = engine;
    const isolatedBecause = state === 'isolated' ? engine.isolatedBecause : undefined;
    const why = { trouble, ...(troubleCause && { troubleCause }), isolatedBecause };
    return { state, term, leader, members, isChangingMembers, ...why, ...engine.progress() };
  }

  unappliedCommands(): readonly Uint8Array[] | null {
    const engine = this.#engine;
    if (engine !== undefined && engine.unapplied === undefined) {
      const { state, appliedIndex, lastIndex } = this.status();
      return state === 'in-control' || state === 'standby' || appliedIndex >= lastIndex ? [] : null;
    }
    const entries = engine?.unapplied?.() ?? null;
    return entries?.filter(({ kind }) => kind === 'command').map(({ data }) => data) ?? null;
  }

  async transferControl(to: PeerId): Promise<void> {
    const engine = this.#leaderEngine();
    const { context } = this.#setup;
    if (to === context.self.id) return;
    const { target } = this.#transfer;
    if (target !== null) throw consensusErrors.transferFailed(to, `it is already being handed to ${target}`);
    context.logger.info('control is being handed over', { to });
    // Commands that listeners propose now still reach the log.
    for (const listener of this.#listeners) listener.onTransferring?.(to);
    const decided = this.#transfer.begin(to);
    engine.transfer(to);
    return decided;
  }

  async changeMembers(members: readonly ConfiguredMember[]): Promise<void> {
    const engine = this.#leaderEngine();
    const { target } = this.#transfer;
    const refusal = target === null ? engine.changeMembers(members) : `control is being handed to ${target}`;
    if (refusal !== null) throw consensusErrors.membersRefused(refusal);
    if (!engine.isChangingMembers) return;
    return new Promise((resolve, reject) => {
      this.#memberChanges = [...this.#memberChanges, { resolve, reject }];
    });
  }

  suspend(why: string | null): void {
    this.#suspended = why;
    this.#engine?.suspend(why);
  }

  on(events: ConsensusEvents): void {
    this.#listeners.push(events);
  }

  setElectable(on: boolean): void {
    this.#isElectable = on;
    this.#engine?.setElectable(on);
  }

  stop(): Promise<void> {
    this.#closing ??= this.#stop();
    return this.#closing;
  }

  async #stop(): Promise<void> {
    this.#isStopped = true;
    const why = 'this server is stopping';
    const stopped = this.#engine?.stop();
    this.#loseLeadership(why, consensusErrors.rejected(stopping));
    this.#transfer.fail(why);
    await stopped;
    await this.#setup.close?.();
  }

  #append(proposal: Proposal<Result>): void {
    this.#proposals.add(proposal);
    if (this.#engine?.append(proposal.command) === true) return;
    this.#proposals.takeBack();
    proposal.settled?.();
    proposal.reject(this.#notLeaderError());
  }

  /** The error that refuses a command of size `bytes`, if any. */
  #refusal(bytes: number, signal: AbortSignal | undefined): LicError | undefined {
    if (this.#isStopped) return consensusErrors.rejected(stopping);
    if (bytes > commandBytesMax)
      return consensusErrors.rejected(`it is ${bytes} bytes long; the limit is ${commandBytesMax}`);
    if (signal?.aborted) return consensusErrors.rejected('the caller had already canceled it');
    if (this.#engine === undefined || this.#engine.controlTerm === 0) return this.#notLeaderError();
    const { inFlightBytesMax, inFlightMax } = this.#setup;
    if (this.#proposals.bytes + bytes > inFlightBytesMax)
      return consensusErrors.busy(`${inFlightBytesMax} bytes of commands`);
    if (this.#proposals.count >= inFlightMax) return consensusErrors.busy(`${inFlightMax} commands`);
    return undefined;
  }

  /** Returns the engine if this server is the active leader. Otherwise throws an error with a leader hint. */
  #leaderEngine(): Engine {
    if (this.#isStopped) throw consensusErrors.rejected(stopping);
    if (this.#engine === undefined || this.#engine.controlTerm === 0) throw this.#notLeaderError();
    return this.#engine;
  }

  #notLeaderError(): LicError {
    const engine = this.#engine;
    if (engine?.state === 'isolated') return consensusErrors.noQuorum(engine.isolatedBecause);
    return consensusErrors.notInControl(this.#otherLeader() ?? this.#transfer.target);
  }

  #otherLeader(): PeerId | null {
    const leader = this.#engine?.leader ?? null;
    return leader === this.#setup.context.self.id ? null : leader;
  }

  #onTransferFailed(why: string): void {
    this.#transfer.fail(why);
    for (const proposal of this.#proposals.takeHeld()) this.#append(proposal);
  }

  /** Notifies listeners of changes since the last report. */
  #onChange(): void {
    const engine = this.#engine;
    if (engine === undefined || this.#isStopped) return;
    this.#trackLeadership(engine);
    this.#transfer.onLeader(engine.controlTerm !== 0, this.#otherLeader());
    const { state, leader, members, isChangingMembers, trouble } = engine;
    const last = this.#reported;
    const isOld =
      last !== undefined &&
      state === last.state &&
      leader === last.leader &&
      members === last.members &&
      isChangingMembers === last.isChangingMembers &&
      trouble === last.trouble;
    if (isOld) return;
    this.#reported = { state, leader, members, isChangingMembers, trouble };
    if (this.#listeners.length === 0) return;
    const status = this.status();
    for (const listener of this.#listeners) listener.onChange?.(status);
  }

  #trackLeadership(engine: Engine): void {
    const { controlTerm } = engine;
    if (controlTerm === this.#leaderTerm) {
      if (this.#memberChanges.length === 0 || engine.isChangingMembers) return;
      const changes = this.#memberChanges;
      this.#memberChanges = [];
      for (const { resolve } of changes) resolve();
      return;
    }
    if (this.#leaderTerm !== 0) {
      const { why, isQuorumLost } = engine.lossOfControl();
      this.#loseLeadership(why, isQuorumLost ? consensusErrors.noQuorum() : this.#notLeaderError());
    }
    if (controlTerm === 0) return;
    this.#leaderTerm = controlTerm;
    this.#setup.context.logger.info('this server is in control', { term: controlTerm });
    for (const listener of this.#listeners) listener.onControlGained?.(controlTerm);
  }

  /** Fails all pending calls and notifies listeners. `notTaken` is the error for calls that certainly had no effect. */
  #loseLeadership(why: string, notTaken: LicError): void {
    const term = this.#leaderTerm;
    this.#leaderTerm = 0;
    this.#proposals.fail(why, notTaken);
    this.#barriers.fail(notTaken);
    for (const { reject } of this.#memberChanges) reject(consensusErrors.unknown(why));
    this.#memberChanges = [];
    if (term === 0) return;
    this.#setup.context.logger.warn('this server is no longer the leader', { term, why });
    for (const listener of this.#listeners) listener.onControlLost?.(term);
  }
}

/** Calls `onAbort` when `signal` aborts. Returns a function that removes the listener. */
function whenAborted(signal: AbortSignal, onAbort: () => void): () => void {
  signal.addEventListener('abort', onAbort, { once: true });
  return () => signal.removeEventListener('abort', onAbort);
}
