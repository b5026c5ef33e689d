import {
  type ConfiguredMember,
  type ConsensusState,
  type DiskConsensusContext,
  errorMessage,
  type PeerId,
  type SnapshotMeta,
  type StateMachine,
} from '@lic/interfaces';
import { heartbeatMsOf } from '@lic/interfaces/internal';
import type { Engine, EngineEvents } from '@lic/replication';
import type { RaftCore } from '../core/core.ts';
import type { RaftInput, Ready } from '../core/inputs.ts';
import { violation } from '../core/invariant.ts';
import { configuration, isChanging } from '../core/membership.ts';
import type { Message } from '../core/messages.ts';
import { HistoryGuard } from '../history/history-guard.ts';
import { decodeHistory, encodeHistory } from '../history/history-report.ts';
import { CommitNotifier } from './commit-notifier.ts';
import { DiskWriter } from './disk-writer.ts';
import { MachineDriver } from './machine-driver.ts';
import { MembershipSync } from './membership-sync.ts';
import type { RaftOptions } from './options.ts';
import { PeerLinks } from './peer-links.ts';
import { progressOf } from './progress.ts';
import { positionByRank } from './rank.ts';
import { ReadyLoop } from './ready-loop.ts';
import { reportOf } from './report.ts';
import { SafetyCopies } from './safety-copies.ts';
import { SnapshotTransfers } from './snapshot-transfers.ts';
import { startCore } from './start-core.ts';
import { damaged, rolledBack, Troubles } from './troubles.ts';

/** Runs a Raft core, like etcd's `Node`: connects it to the links, the disk and the state machine. */
export class RaftEngine<Result> implements Engine {
  readonly #core: RaftCore;
  readonly #context: DiskConsensusContext;
  readonly #events: EngineEvents<Result>;
  readonly #links: PeerLinks;
  readonly #guard: HistoryGuard;
  readonly #notifier: CommitNotifier;
  readonly #writer: DiskWriter;
  readonly #loop: ReadyLoop;
  readonly #machine: MachineDriver<Result>;
  readonly #transfers: SnapshotTransfers;
  readonly #copies: SafetyCopies;
  readonly #membership: MembershipSync;
  readonly #troubles = new Troubles();
  #wasLeader = false;
  #leaderCommitIndex = 0;

  constructor(
    context: DiskConsensusContext,
    machine: StateMachine<Result>,
    options: Required<RaftOptions>,
    events: EngineEvents<Result>,
  ) {
    this.#context = context;
    this.#events = events;
    const { contents, logger, network, runtime, store, self, formation } = context;
    const rank = positionByRank(self.id, formation.members, context);
    const { core, config } = startCore(context, options, rank.position);
    this.#core = core;
    this.#loop = new ReadyLoop(core, runtime, {
      perform: (ready) => this.#perform(ready),
      onWake: () => this.#membership.syncRank(),
      onError: (error) => this.#halt(error),
    });
    const stored = { history: decodeHistory(contents.history), commitIndex: contents.commitIndex ?? 0 };
    this.#guard = new HistoryGuard({ config, state: this.#core.state }, stored, {
      send: (to, report) =>
        this.#links.report(to, { ...report, heartbeatMs: Math.ceil(heartbeatMsOf(context.timing)) }),
      step: (input) => this.#step(input),
      onConflict: (peer, sharedIndex) => {
        logger.error('a peer has committed different entries than this server; both keep their own', {
          peer,
          sharedIndex,
        });
        this.#syncHistoryTrouble();
      },
      onRefusedLeader: (leader) => {
        if (leader !== undefined)
          logger.error('not following the leader, because it lacks committed entries', { leader });
        this.#syncHistoryTrouble();
        this.#loop.schedule();
      },
    });
    const historyFor = (meta: SnapshotMeta, from?: PeerId): Uint8Array =>
      encodeHistory(this.#guard.historyFor(meta, from));
    this.#writer = new DiskWriter(store, runtime, {
      onStored: (id) => {
        this.#troubles.clear('disk');
        this.#step({ kind: 'stored', id });
        // A client waits for the leader, and the leader for this acknowledgement, so it is sent in this event-loop
        // iteration.
        if (this.#core.state.role !== 'leader') this.#loop.flushNow();
      },
      onTrouble: (state, text, cause) => {
        if (this.#troubles.set('disk', text, cause))
          logger.error('the disk no longer accepts writes', { state, why: text });
        this.#step({ kind: 'disk', state });
      },
    });
    const shared = { store, runtime, logger, state: core.state, troubles: this.#troubles };
    this.#machine = new MachineDriver({
      ...shared,
      machine,
      options,
      events,
      phase: rank.position / rank.positions,
      historyFor,
      lowestSent: () => this.#transfers.lowestSent,
      step: (input) => this.#step(input),
      onRefused: (why) => this.fence(why),
      onGap: (what) => this.#halt(violation(what)),
    });
    this.#copies = new SafetyCopies({ ...shared, guard: this.#guard, onChange: () => events.onChange() });
    this.#transfers = new SnapshotTransfers({
      ...shared,
      copyBefore: (from, term) => this.#copies.before(from, term),
      send: (to, message) => this.#links.send(to, message),
      linkTo: (peer) => this.#links.linkTo(peer),
      historyFor,
      step: (input) => this.#step(input),
    });
    this.#links = new PeerLinks(logger, {
      onReport: (from, report) => {
        this.#step({ kind: 'peerTiming', peer: from, heartbeatMs: report.heartbeatMs });
        this.#guard.onReport(from, report, runtime.monotonic());
      },
      onMessage: (from, message) => this.#receive(from, message),
      onLink: (peer, up) => this.#onLink(peer, up),
      onCongestion: (peer, on) => this.#step({ kind: 'congestion', peer, on }),
      onLost: (peer) => this.#step({ kind: 'peerLost', peer }),
    });
    this.#membership = new MembershipSync(core.state, context, this.#links, (input) => this.#step(input));
    this.#notifier = new CommitNotifier(runtime, (to, message) => this.#links.send(to, message));
    if (contents.damage !== undefined) {
      const { text, cause } = damaged(contents.damage);
      this.#troubles.set('stored', text, cause);
      this.#step({ kind: 'mute', reason: 'damaged' });
    }
    this.#links.start(network);
    this.#membership.sync();
    if (contents.snapshot !== undefined) this.#machine.restore();
    this.#loop.schedule();
  }

  get trouble(): string | null {
    return this.#troubles.worst?.text ?? null;
  }

  get troubleCause(): Engine['troubleCause'] {
    return this.#troubles.worst?.cause;
  }

  get state(): ConsensusState {
    return this.#troubles.isFenced ? 'fenced' : this.#core.role();
  }

  get term(): number {
    return this.#core.state.term;
  }

  get controlTerm(): number {
    return this.#troubles.isFenced ? 0 : this.#core.state.controlTerm;
  }

  get leader(): PeerId | null {
    return this.#core.state.leader;
  }

  get members(): readonly ConfiguredMember[] {
    return configuration(this.#core.state).members;
  }

  get isChangingMembers(): boolean {
    return isChanging(this.#core.state);
  }

  progress(): ReturnType<Engine['progress']> {
    const now = this.#context.runtime.monotonic();
    return progressOf(this.#core.state, {
      now,
      timing: this.#context.timing,
      histories: this.#guard.peerHistories(now),
      refusedLeader: this.#guard.refusedLeader,
      writer: this.#writer,
      leaderCommitIndex: this.#leaderCommitIndex,
    });
  }

  unapplied(): ReturnType<Required<Engine>['unapplied']> {
    const { log } = this.#core.state;
    const { index } = this.#machine.applier;
    // A damaged log and an older copy both lack entries that this server has acknowledged.
    return this.#troubles.has('stored') || index < log.baseIndex ? null : log.entries.slice(index - log.baseIndex);
  }

  lossOfControl(): ReturnType<Engine['lossOfControl']> {
    const { stepDownReason } = this.#core.state;
    const why = `this server lost control (${this.trouble ?? stepDownReason ?? 'fenced'})`;
    return { why, isQuorumLost: stepDownReason === 'no-quorum' };
  }

  append(command: Uint8Array): boolean {
    const index = this.#loop.ask('propose', (core) => core.propose(command), 0);
    if (index === 0) return false;
    this.#events.onSent(index, this.#core.state.term);
    return true;
  }

  changeMembers(members: readonly ConfiguredMember[]): string | null {
    const answer = this.#loop.ask('changeMembers', (core) => core.changeMembers(members), 'not-in-control');
    if (answer === 'not-in-control') return 'this server is not in control';
    return 'refused' in answer ? answer.refused : null;
  }

  transfer(to: PeerId): void {
    this.#step({ kind: 'transfer', to });
  }

  setElectable(on: boolean): void {
    this.#step({ kind: 'electable', on });
  }

  read(): number {
    return this.#loop.read();
  }

  #step(input: RaftInput): void {
    this.#loop.step(input);
  }

  /** Stops voting and acknowledging, for a reason that an operator has to see. A leader transfers leadership first. */
  fence(why: string): void {
    if (this.#troubles.has('fenced') || this.#loop.isStopped) return;
    this.#context.logger.error('this server is fenced', { why });
    this.#step({ kind: 'mute', reason: 'fenced' });
    this.#troubles.set('fenced', why);
    this.#machine.applier.stop();
  }

  suspend(why: string | null): void {
    if (this.#loop.isStopped) return;
    if (why === null) {
      if (!this.#troubles.clear('suspended')) return;
      this.#context.logger.info('this server is no longer suspended');
      this.#step({ kind: 'unmute' });
      this.#machine.applier.resume();
      return;
    }
    this.#step({ kind: 'mute', reason: 'suspended' });
    if (this.#troubles.set('suspended', why)) this.#context.logger.error('this server is suspended', { why });
    this.#machine.applier.suspend();
    this.#transfers.abortReceiving('this server is suspended');
  }

  /** Ends all work; the store stays open. Idempotent. */
  stop(): Promise<void> {
    this.#end();
    return Promise.resolve();
  }

  #end(): void {
    if (this.#loop.isStopped) return;
    this.#loop.stop();
    this.#writer.stop();
    this.#machine.stop();
    this.#transfers.stop();
    this.#notifier.stop();
    this.#links.stop();
  }

  /** Stops permanently after a violated invariant, so that no harm is done. */
  #halt(error: unknown): void {
    if (this.#loop.isStopped) return;
    const report = { ...reportOf(this.#core.state), inputs: this.#loop.inputs };
    this.#context.logger.error('consensus violated an invariant and has stopped', { err: error, report });
    this.#troubles.set('fenced', errorMessage(error));
    this.#end();
    // This avoids `queueMicrotask`, which a test with an in-process server may have faked.
    void Promise.resolve().then(() => this.#events.onChange());
  }

  /** Returns whether listeners are still to be notified. */
  #perform(ready: Ready): boolean {
    this.#guard.update();
    for (const { to, message } of ready.messages) if (!this.#notifier.holds(to, message)) this.#links.send(to, message);
    // A follower may block its event loop for a write: the others only wait for its acknowledgement, which needs the
    // write anyway.
    if (ready.write !== null) this.#writer.write(ready.write, this.#core.state.role !== 'leader');
    // The commit index is stored before any client is answered, so that it survives a `kill -9`.
    this.#context.store.noteCommit?.(Math.min(this.#core.state.commit, this.#core.state.log.durableTo));
    this.#machine.add(ready);
    for (const peer of ready.snapshotsFor) this.#transfers.send(peer);
    this.#membership.sync();
    this.#transfers.endOld();
    this.#copies.update();
    const isReportDue = this.#report(ready.write !== null);
    if (ready.transferFailed) this.#events.onTransferFailed();
    this.#events.onReads(ready.readsThrough);
    this.#machine.run(ready);
    return isReportDue;
  }

  /**
   * Notifies listeners of changes. An election waits for the followers' writes, and listeners are slow when there are
   * many clients. So a follower reports changes after its synchronous write. A leader reports immediately, also when it
   * has just stepped down. Returns whether the notification was deferred.
   */
  #report(isWriting: boolean): boolean {
    const isLeader = this.#core.state.role === 'leader';
    const isDeferred = isWriting && !isLeader && !this.#wasLeader;
    this.#wasLeader = isLeader;
    if (!isDeferred) this.#events.onChange();
    return isDeferred;
  }

  #receive(from: PeerId, received: Message): void {
    const message = this.#guard.admit(from, received);
    if (message === null) return;
    if (message.type === 'snapshotReply') {
      this.#transfers.onReply(from, message);
      return;
    }
    this.#step({ kind: 'message', from, message });
    if (this.#loop.isStopped) return;
    const { state } = this.#core;
    if (message.type === 'witnessAnswer' && state.mutes.has('rolledBack') && !this.#troubles.has('stored')) {
      const { text: why, cause } = rolledBack(from);
      this.#troubles.set('stored', why, cause);
      this.#context.logger.error('this server lost entries that it had acknowledged', { why });
    }
    if (message.type === 'round' && from === state.leader) this.#leaderCommitIndex = message.commit;
    if (message.type === 'snapshot') this.#transfers.onChunk(from, message);
  }

  #onLink(peer: PeerId, up: boolean): void {
    if (!up) this.#transfers.onLinkDown(peer);
    this.#guard.onLink(peer, up);
    this.#syncHistoryTrouble();
    this.#step({ kind: 'link', peer, up });
  }

  #syncHistoryTrouble(): void {
    if (this.#guard.isOutvoted || this.#guard.refusedLeader !== undefined)
      this.#troubles.set('history', "This server's log has diverged from the logs of the other servers.");
    else this.#troubles.clear('history');
  }
}
