import {
  type ConfiguredMember,
  type ConsensusState,
  type DiskConsensusContext,
  errorMessage,
  type PeerId,
  type SnapshotMeta,
  type StateMachine,
} from '@lic/interfaces';
import { Applier, type Engine, type EngineEvents } from '@lic/replication';
import { createRaftCore, type RaftCore } from '../core/core.ts';
import { initialState } from '../core/initial-state.ts';
import type { RaftInput, Ready } from '../core/inputs.ts';
import { violation } from '../core/invariant.ts';
import { isResetting, lastIndex, termAt } from '../core/log.ts';
import { configuration, configurationAt, isChanging } from '../core/membership.ts';
import type { Message } from '../core/messages.ts';
import { linkTo } from '../core/outbox.ts';
import type { Configuration } from '../core/state.ts';
import { leaderRunBytes } from '../history/history.ts';
import { HistoryGuard } from '../history/history-guard.ts';
import { decodeHistory, encodeHistory } from '../history/history-report.ts';
import { encodeConfiguration } from '../wire/configuration.ts';
import { ApplyTimer } from './apply-timer.ts';
import { CommitNotifier } from './commit-notifier.ts';
import { DiskWriter } from './disk-writer.ts';
import { InputLog } from './input-log.ts';
import type { RaftOptions } from './options.ts';
import { PeerLinks } from './peer-links.ts';
import { positionByRank } from './rank.ts';
import { reportOf } from './report.ts';
import { SnapshotRestorer } from './snapshot-restorer.ts';
import { SnapshotTransfers } from './snapshot-transfers.ts';
import { Snapshotting } from './snapshotting.ts';
import { Troubles } from './troubles.ts';
import { WakeTimer } from './wake-timer.ts';

/**
 * Runs a Raft core, like etcd's `Node` and its Ready loop: passes it messages, ticks and disk results, and carries out
 * its `Ready` once per event-loop iteration.
 */
export class RaftEngine<Result> implements Engine {
  readonly #core: RaftCore;
  readonly #context: DiskConsensusContext;
  readonly #events: EngineEvents<Result>;
  readonly #links: PeerLinks;
  readonly #guard: HistoryGuard;
  readonly #notifier: CommitNotifier;
  readonly #writer: DiskWriter;
  readonly #applier: Applier<Result>;
  readonly #applyTimer: ApplyTimer;
  readonly #restorer: SnapshotRestorer<Result>;
  readonly #snapshotting: Snapshotting<Result>;
  readonly #transfers: SnapshotTransfers;
  readonly #timer: WakeTimer;
  /** The configuration that links and rank were last compared with. */
  #members: Configuration | undefined;
  #isScheduled = false;
  #isFlushing = false;
  #isMoreToDo = false;
  #wasLeader = false;
  /** Whether the notification of listeners was deferred until after the write that has just begun. */
  #isReportDue = false;
  #isStopped = false;
  #leaderCommitIndex = 0;
  readonly #troubles = new Troubles();
  readonly #inputs = new InputLog();
  readonly #restore = (): Promise<number> => this.#restorer.restore();
  readonly #flushScheduled = (): void => {
    this.#isScheduled = false;
    this.#flush();
  };

  constructor(
    context: DiskConsensusContext,
    machine: StateMachine<Result>,
    options: Required<RaftOptions>,
    events: EngineEvents<Result>,
  ) {
    this.#context = context;
    this.#events = events;
    const { contents, logger, network, runtime, store, self, timing, formation } = context;
    const damaged = contents.damage !== undefined;
    const rank = positionByRank(self.id, formation.members, context);
    const start = {
      vote: contents.vote,
      snapshot: contents.snapshot,
      entries: damaged ? [] : contents.entries,
      members: formation.members,
      now: runtime.monotonic(),
      seed: seedFrom(runtime.random(4)),
      position: rank.position,
    };
    const config = {
      self,
      timing,
      witnessWaitMs: options.witnessWaitMs,
      noopData: runtime.random(leaderRunBytes),
      appends: {
        bytesMax: options.appendBytesMax,
        entriesMax: options.appendEntriesMax,
        inFlightMax: options.appendsInFlightMax,
      },
    };
    this.#core = createRaftCore(config, initialState(config, start));
    const stored = { history: decodeHistory(contents.history), commitIndex: contents.commitIndex ?? 0 };
    this.#guard = new HistoryGuard({ config, state: this.#core.state }, stored, {
      send: (to, report) => this.#links.report(to, report),
      step: (input) => this.#step(input),
      onConflict: (peer, sharedIndex) => {
        logger.error('a peer has committed other entries than this server, and both keep theirs', {
          peer,
          sharedIndex,
        });
        this.#syncHistoryTrouble();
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
        if (this.#core.state.role !== 'leader' && !this.#isFlushing) this.#flush();
      },
      onTrouble: (state, text) => {
        if (this.#troubles.set('disk', text)) logger.error('the disk takes no more writes', { state, why: text });
        this.#step({ kind: 'disk', state });
      },
    });
    this.#applier = new Applier(machine, runtime, {
      onResult: (entry, result) => {
        this.#snapshotting.count(entry.data.length);
        events.onApplied(entry, result);
      },
      // A no-op or configuration entry is reported at once, so that a leader becomes active before the commands that
      // follow are applied.
      onOwnEntry: ({ index }) => this.#onApplied(index),
      onApplied: (index) => this.#onApplied(index),
      // A command that needs preparing may take long. The followers must apply it at the same time, or they would take
      // the leader's silence for a failure. The pause lets the links write.
      onPreparing: () => {
        this.#step({ kind: 'stalling' });
        return new Promise((resolve) => runtime.setTimer(0, resolve));
      },
      onPreparedApplied: (forMs) => this.#step({ kind: 'stalled', forMs }),
      onRefused: (why) => this.fence(why),
      onGap: (what) => this.#halt(violation(what)),
    });
    this.#applyTimer = new ApplyTimer(runtime, this.#core.state, () => this.#applier.run());
    this.#restorer = new SnapshotRestorer({
      machine,
      store,
      runtime,
      isFollower: () => this.#core.state.leader !== null && this.#core.state.role !== 'leader',
      onRestored: (index, bytes) => this.#snapshotting.restored(index, bytes),
      onWaiting: (why) => this.#onRestoring(why),
    });
    this.#snapshotting = new Snapshotting({
      machine,
      store,
      runtime,
      logger,
      ...options,
      phase: rank.position / rank.positions,
      metaAt: (at) => ({
        index: at,
        term: termAt(this.#core.state.log, at),
        config: encodeConfiguration(configurationAt(this.#core.state, at).members),
      }),
      historyFor,
      lowestSent: () => this.#transfers.lowestSent,
      onSaved: (meta) => this.#step({ kind: 'snapshotSaved', meta }),
      onCompact: (through) => this.#step({ kind: 'compact', through }),
    });
    this.#transfers = new SnapshotTransfers({
      store,
      runtime,
      logger,
      state: this.#core.state,
      send: (to, message) => this.#links.send(to, message),
      linkTo: (peer) => this.#links.linkTo(peer),
      historyFor,
      step: (input) => this.#step(input),
    });
    this.#links = new PeerLinks(logger, {
      onReport: (from, report) => this.#guard.onReport(from, report, runtime.monotonic()),
      onMessage: (from, message) => this.#receive(from, message),
      onLink: (peer, up) => this.#onLink(peer, up),
      onCongestion: (peer, on) => this.#step({ kind: 'congestion', peer, on }),
      onLost: (peer) => this.#step({ kind: 'peerLost', peer }),
    });
    this.#timer = new WakeTimer(runtime, () => this.#wake());
    this.#notifier = new CommitNotifier(runtime, (to, message) => this.#links.send(to, message));
    if (contents.damage !== undefined) {
      const { file, offset, what } = contents.damage;
      this.#troubles.set(
        'stored',
        `${file} is damaged at byte ${offset}: ${what} It is resynced from the other servers by lic repair.`,
      );
      this.#step({ kind: 'mute', reason: 'damaged' });
    }
    this.#links.start(network);
    this.#syncMembers();
    if (contents.snapshot !== undefined) {
      this.#applier.add(this.#restore);
      this.#applier.run();
    }
    this.#schedule();
  }

  get trouble(): string | null {
    return this.#troubles.worst;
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
    const { runtime, timing } = this.#context;
    const { state } = this.#core;
    const now = runtime.monotonic();
    const histories = this.#guard.peerHistories(now);
    return {
      commitIndex: state.commit,
      appliedIndex: state.applied,
      lastIndex: lastIndex(state.log),
      histories: histories.length > 0 ? histories : undefined,
      peers: [...state.peers].map(([id, { incarnation, match, answeredAt }]) => ({
        id,
        incarnation,
        matchIndex: match,
        active: incarnation !== '' && now - answeredAt <= timing.electionTimeoutMaxMs,
      })),
      localLog: {
        isConfirmed: state.isProved,
        leaderCommitIndex: this.#leaderCommitIndex,
        writingSinceMs: this.#writer.writingSinceMs,
        lastWrite: this.#writer.lastWrite,
      },
    };
  }

  unapplied(): ReturnType<Required<Engine>['unapplied']> {
    const { log } = this.#core.state;
    const { index } = this.#applier;
    // A damaged log and an older copy both lack entries that this server has acknowledged.
    return this.#troubles.has('stored') || index < log.baseIndex ? null : log.entries.slice(index - log.baseIndex);
  }

  lossOfControl(): ReturnType<Engine['lossOfControl']> {
    const { stepDownReason } = this.#core.state;
    const why = `this server lost control (${this.trouble ?? stepDownReason ?? 'fenced'})`;
    return { why, isQuorumLost: stepDownReason === 'no-quorum' };
  }

  append(command: Uint8Array): boolean {
    const index = this.#ask('propose', (core) => core.propose(command), 0);
    if (index === 0) return false;
    this.#events.onSent(index, this.#core.state.term);
    return true;
  }

  changeMembers(members: readonly ConfiguredMember[]): string | null {
    const answer = this.#ask('changeMembers', (core) => core.changeMembers(members), 'not-in-control');
    if (answer === 'not-in-control') return 'this server is not in control';
    return 'refused' in answer ? answer.refused : null;
  }

  transfer(to: PeerId): void {
    this.#step({ kind: 'transfer', to });
  }

  setElectable(on: boolean): void {
    this.#step({ kind: 'electable', on });
  }

  /** Passes an input to the core. The results are carried out after the other inputs of this event-loop iteration. */
  #step(input: RaftInput): void {
    if (this.#isStopped) return;
    const now = this.#context.runtime.monotonic();
    this.#inputs.note(input, now);
    try {
      this.#core.step(input, now);
    } catch (error) {
      this.#halt(error);
    }
    this.#schedule();
  }

  /** Calls the core. Returns `otherwise` if the engine has stopped. */
  #ask<Answer>(what: string, call: (core: RaftCore, now: number) => Answer, otherwise: Answer): Answer {
    const answer = this.#call(what, call, otherwise);
    this.#schedule();
    return answer;
  }

  /**
   * Requests a read barrier ({@link RaftCore.read}). The heartbeats of thousands of idle clients call this, so it
   * causes no work before the next round.
   */
  read(): number {
    const round = this.#call('read', (core, now) => core.read(now), 0);
    if (this.#core.wakeAt() <= this.#core.state.now) this.#schedule();
    return round;
  }

  #call<Answer>(what: string, call: (core: RaftCore, now: number) => Answer, otherwise: Answer): Answer {
    if (this.#isStopped) return otherwise;
    const now = this.#context.runtime.monotonic();
    this.#inputs.noteCall(what, now);
    try {
      return call(this.#core, now);
    } catch (error) {
      this.#halt(error);
      return otherwise;
    }
  }

  /**
   * Schedules a flush for after all inputs that have arrived by now, on any connection. Inputs that arrive together
   * share one append, one write and one sync.
   */
  #schedule(): void {
    if (this.#isFlushing) this.#isMoreToDo = true;
    if (this.#isScheduled || this.#isFlushing || this.#isStopped) return;
    this.#isScheduled = true;
    this.#context.runtime.setTimer(0, this.#flushScheduled);
  }

  /** Stops voting and acknowledging, for a reason that an operator has to see. A leader transfers leadership first. */
  fence(why: string): void {
    if (this.#troubles.has('fenced') || this.#isStopped) return;
    this.#context.logger.error('this server is fenced', { why });
    this.#step({ kind: 'mute', reason: 'fenced' });
    this.#troubles.set('fenced', why);
    this.#applier.stop();
    this.#schedule();
  }

  suspend(why: string | null): void {
    if (this.#isStopped) return;
    if (why === null) {
      if (!this.#troubles.clear('suspended')) return;
      this.#context.logger.info('the suspension of this server is over');
      this.#step({ kind: 'unmute' });
      this.#applier.resume();
      return;
    }
    this.#step({ kind: 'mute', reason: 'suspended' });
    if (this.#troubles.set('suspended', why)) this.#context.logger.error('this server is suspended', { why });
    this.#applier.suspend();
    this.#transfers.abortReceiving('this server is suspended');
  }

  /** Ends all work; the store stays open. Idempotent. */
  stop(): Promise<void> {
    this.#end();
    return Promise.resolve();
  }

  #end(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#timer.stop();
    this.#writer.stop();
    this.#applier.stop();
    this.#restorer.stop();
    this.#snapshotting.stop();
    this.#transfers.stop();
    this.#notifier.stop();
    this.#links.stop();
  }

  /** Stops for good after a violated invariant, so that no harm is done. */
  #halt(error: unknown): void {
    if (this.#isStopped) return;
    const report = { ...reportOf(this.#core.state), inputs: this.#inputs.lines() };
    this.#context.logger.error('consensus violated an invariant and has stopped', { err: error, report });
    this.#troubles.set('fenced', errorMessage(error));
    this.#end();
    // This avoids `queueMicrotask`, which a test with an in-process server may have faked.
    void Promise.resolve().then(() => this.#events.onChange());
  }

  #flush(): void {
    if (this.#isStopped) return;
    this.#isFlushing = true;
    try {
      do {
        this.#isMoreToDo = false;
        this.#perform(this.#core.ready());
      } while (this.#isMoreToDo && !this.#isStopped);
    } catch (error) {
      this.#halt(error);
    }
    this.#isFlushing = false;
    if (this.#isReportDue) this.#schedule();
    if (!this.#isStopped) this.#timer.set(this.#core.wakeAt());
  }

  #perform(ready: Ready): void {
    this.#guard.update();
    for (const { to, message } of ready.messages) if (!this.#notifier.holds(to, message)) this.#links.send(to, message);
    // A follower may block its event loop for a write: the others only wait for its acknowledgement, which needs the
    // write anyway.
    if (ready.write !== null) this.#writer.write(ready.write, this.#core.state.role !== 'leader');
    // The commit index is stored before any client is answered, so that it survives a `kill -9`.
    this.#context.store.noteCommit?.(Math.min(this.#core.state.commit, this.#core.state.log.durableTo));
    if (ready.restore !== null) this.#applier.add(this.#restore);
    if (ready.committed.length > 0) this.#applier.add(ready.committed);
    for (const peer of ready.snapshotsFor) this.#transfers.send(peer);
    this.#syncMembers();
    this.#transfers.endOld();
    this.#report(ready.write !== null);
    if (ready.transferFailed) this.#events.onTransferFailed();
    this.#events.onReads(ready.readsThrough);
    const { role } = this.#core.state;
    // A candidate applies entries while it waits for votes.
    const isUrgent = role === 'leader' || (role === 'candidate' && ready.write === null);
    if (isUrgent || ready.restore !== null) this.#applier.run();
    else if (ready.committed.length > 0) this.#applyTimer.set();
  }

  /**
   * Notifies listeners of changes. An election waits for the followers' writes, and listeners are slow when there are
   * many clients. So a follower reports changes after its synchronous write. A leader reports at once, also when it has
   * just stepped down.
   */
  #report(isWriting: boolean): void {
    const isLeader = this.#core.state.role === 'leader';
    this.#isReportDue = isWriting && !isLeader && !this.#wasLeader;
    this.#wasLeader = isLeader;
    if (!this.#isReportDue) this.#events.onChange();
  }

  /** Updates links and rank after a change of members. A new member may have no link yet. */
  #syncMembers(): void {
    const { state } = this.#core;
    const current = configuration(state);
    if (current === this.#members) return;
    this.#members = current;
    for (const { id } of current.members) {
      const isLinked = id === this.#context.self.id || this.#links.linkTo(id) !== undefined;
      if (!isLinked && linkTo(state, id).up) this.#step({ kind: 'link', peer: id, up: false });
    }
    this.#syncRank();
  }

  #syncRank(): void {
    const { state } = this.#core;
    const voters = configuration(state).members.filter((member) => member.voter);
    const rank = positionByRank(this.#context.self.id, voters, this.#context);
    if (rank.position !== state.position || rank.positions !== state.positions) this.#step({ kind: 'rank', ...rank });
  }

  #onApplied(index: number): void {
    this.#step({ kind: 'applied', index });
    this.#events.onChange();
    // While a snapshot from the leader is about to replace the state machine, the log already starts after it.
    const { log } = this.#core.state;
    const isCurrent = index >= log.baseIndex && !isResetting(log) && !this.#applier.isRestoring;
    if (isCurrent && !this.#isStopped) this.#snapshotting.maybe(index);
  }

  /**
   * Reports why the snapshot is unreadable, or that it was read (null). A leader that can't read it transfers
   * leadership.
   */
  #onRestoring(why: string | null): void {
    if (why === null) {
      if (this.#troubles.clear('restoring')) this.#events.onChange();
      return;
    }
    if (this.#troubles.set('restoring', why))
      this.#context.logger.warn('the newest snapshot can not be read now', { why });
    if (this.#core.state.role === 'leader' && !this.#troubles.has('disk')) {
      this.#step({ kind: 'disk', state: 'full' });
      this.#step({ kind: 'disk', state: 'well' });
    }
    this.#events.onChange();
  }

  #receive(from: PeerId, received: Message): void {
    const message = this.#guard.admit(from, received);
    if (message === null) return;
    if (message.type === 'snapshotReply') {
      this.#transfers.onReply(from, message);
      return;
    }
    this.#step({ kind: 'message', from, message });
    if (this.#isStopped) return;
    const { state } = this.#core;
    if (message.type === 'witnessAnswer' && state.mutes.has('rolledBack') && !this.#troubles.has('stored')) {
      const why = rolledBack(from);
      this.#troubles.set('stored', why);
      this.#context.logger.error('this server lost what it had acknowledged', { why });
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
    if (this.#guard.isOutvoted) this.#troubles.set('history', 'Its data has another history than that of the others.');
    else this.#troubles.clear('history');
  }

  #wake(): void {
    this.#syncRank();
    const deadline = this.#core.wakeAt();
    if (this.#context.runtime.monotonic() >= deadline) this.#step({ kind: 'tick' });
    else this.#timer.set(deadline);
  }
}

function rolledBack(peer: PeerId): string {
  return (
    `This data directory is older than what the server has acknowledged (known to ${peer}): an older copy was ` +
    'restored. It does not vote; it is resynced from the other servers by lic repair.'
  );
}

function seedFrom(bytes: Uint8Array): number {
  return new DataView(bytes.buffer, bytes.byteOffset, 4).getUint32(0);
}
