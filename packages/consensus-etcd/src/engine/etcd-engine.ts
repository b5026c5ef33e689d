import {
  type ConfiguredMember,
  type ConsensusContext,
  type ConsensusPeerStatus,
  type ConsensusState,
  errorMessage,
  isLicError,
  type LogEntry,
  type PeerId,
  type StateMachine,
  sharedIncarnation,
  type Timer,
} from '@lic/interfaces';
import { heartbeatMsOf } from '@lic/interfaces/internal';
import { Applier, type Engine, type EngineEvents } from '@lic/replication';
import { sleep } from '@lic/runtime/internal/async';
import type { ElectionInput } from '../election/election-core.ts';
import { ElectionDriver } from '../election/election-driver.ts';
import { Heartbeats } from '../election/heartbeats.ts';
import { Lease } from '../election/lease.ts';
import { offerLeadership } from '../election/transfer-offer.ts';
import { Gateway } from '../gateway/gateway.ts';
import type { Trouble } from '../gateway/trouble.ts';
import { type Keys, keysOf } from '../keys.ts';
import { decodeMembers, encodeMembers } from '../log/batch.ts';
import { LogFeed } from '../log/log-feed.ts';
import { restoreSnapshot, type SnapshotRecord } from '../log/snapshot.ts';
import type { EtcdSettings } from '../options.ts';
import { Snapshotting } from './snapshotting.ts';
import { TermWriter } from './term-writer.ts';

/** How long a stopping server tries to revoke its lease. Milliseconds. */
const revokeMsMax = 500;
/** Length of the random id of one engine. */
const lifeBytes = 9;

/** Connects the leader election, the log in etcd, and the state machine that applies the log. */
export class EtcdEngine<Result> implements Engine {
  readonly #context: ConsensusContext;
  readonly #events: EngineEvents<Result>;
  readonly #machine: StateMachine<Result>;
  readonly #keys: Keys;
  readonly #gateway: Gateway;
  readonly #lease: Lease;
  readonly #feed: LogFeed;
  readonly #applier: Applier<Result>;
  readonly #heartbeats: Heartbeats;
  readonly #election: ElectionDriver;
  readonly #snapshotting: Snapshotting<Result>;
  readonly #stopping = new AbortController();
  readonly #startedAt: number;
  #writer: TermWriter | null = null;
  /** The last batch that was applied completely. */
  #lastBatch: readonly LogEntry[] = [];
  /** The term whose first entry this server has applied as leader. It may grant seats in that term. */
  #activeTerm = 0;
  #whyTermEnded = '';
  /** The read rounds that etcd has confirmed, each with the last index at that time. */
  #confirmed: { readonly round: number; readonly index: number }[] = [];
  isChangingMembers = false;
  /** Only voters may become leader. */
  members: readonly ConfiguredMember[];
  #isCurrent = false;
  /** The log was read to its end at least once since the start, and since the last snapshot that had to be restored. */
  #hasReadLog = false;
  #fenced: string | null = null;
  #suspended: string | null = null;
  /** The reason why etcd refuses requests now. */
  #refusal: Trouble | null = null;
  #tick: Timer | undefined;

  constructor(
    settings: EtcdSettings,
    context: ConsensusContext,
    machine: StateMachine<Result>,
    events: EngineEvents<Result>,
  ) {
    this.#context = context;
    this.#events = events;
    this.#machine = machine;
    const { runtime, logger, self, timing, formation } = context;
    const { limits } = settings;
    const life = Buffer.from(runtime.random(lifeBytes)).toString('base64url');
    this.#startedAt = runtime.monotonic();
    this.members = formation.members.map((member) => ({ ...member, voter: true }));
    this.#keys = keysOf(settings.namespace);
    const keys = this.#keys;
    this.#gateway = new Gateway(settings, runtime, logger);
    const gateway = this.#gateway;
    this.#applier = new Applier(machine, runtime, {
      onResult: (entry, result) => {
        this.#snapshotting.count(entry.data);
        events.onApplied(entry, result);
      },
      onOwnEntry: (entry) => this.#onOwnEntry(entry),
      onApplied: () => this.#confirmReads(),
      onBatchEnd: (batch) => {
        this.#lastBatch = batch;
        this.#snapshotIfDue();
      },
      onRefused: (why) => this.#fence(why),
      onGap: (what) => this.#fence(what),
    });
    this.#snapshotting = new Snapshotting({
      machine,
      place: { gateway, keys },
      onDue: () => this.#snapshotIfDue(),
      runtime,
      logger,
      limits,
      life,
      members: () => this.members,
    });
    this.#feed = new LogFeed({
      gateway,
      keys,
      runtime,
      logger,
      onView: (view) => {
        this.#election.step({ kind: 'view', view });
        events.onChange();
      },
      onRewound: (view) => {
        this.#election.step({ kind: 'rewound', view });
        events.onChange();
      },
      onBatch: (batch) => this.#onBatch(batch),
      onSnapshot: (record, revision) => this.#restore(record, revision),
      onCurrent: (isCurrent) => {
        this.#isCurrent = isCurrent;
        this.#hasReadLog ||= isCurrent;
        this.#updateEligibility();
      },
      onRefused: (why) => this.#fence(why),
    });
    this.#election = new ElectionDriver({
      gateway,
      keys,
      runtime,
      logger,
      config: { self: self.id, life, timing, challengeMs: limits.challengeMs },
      lease: () => this.#lease.id,
      onView: (view) => this.#feed.see(view),
      onStep: (input) => this.#trackLeadership(input),
      onRefused: (trouble) => this.#onRefused(trouble),
    });
    this.#lease = new Lease({
      gateway,
      runtime,
      logger,
      seconds: limits.leaseSeconds,
      everyMs: timing.electionTimeoutMinMs / 2,
      onAnswer: (revision) => this.#feed.compare(revision),
      onChange: (id) => {
        if (id === null) this.#election.step({ kind: 'over' });
        this.#updateEligibility();
      },
    });
    this.#heartbeats = new Heartbeats(
      context,
      () => ({ term: this.term, applied: this.#applier.index, intervalMs: heartbeatMsOf(timing) }),
      {
        onLeaderHeartbeat: (term, intervalMs) => this.#onLeaderHeartbeat(term, intervalMs),
        onLink: (peer, up) => this.#onLink(peer, up),
        onAlsoLost: (peer, term) => this.#election.step({ kind: 'alsoLost', peer, term }),
      },
    );
    this.#heartbeats.start();
    this.#feed.start();
    this.#lease.start();
    this.#onTick();
  }

  get controlTerm(): number {
    return this.#isFenced ? 0 : this.#activeTerm;
  }

  /** The newest term that this server knows. */
  get term(): number {
    return Math.max(this.#election.view.holder?.term ?? 0, this.#feed.lastTerm);
  }

  get leader(): PeerId | null {
    const { view, term } = this.#election;
    const id = view.holder?.id ?? null;
    // The key of an earlier process of this server is about to be removed.
    return id === this.#context.self.id && term === 0 ? null : id;
  }

  get trouble(): string | null {
    return this.#fenced ?? this.#suspended ?? this.#etcdTrouble?.text ?? null;
  }

  get troubleCause(): Engine['troubleCause'] {
    return this.#isFenced ? undefined : this.#etcdTrouble?.cause;
  }

  /** A refusal is kept until the log grows, so the reason for a lack of contact is newer. */
  get #etcdTrouble(): Trouble | null {
    return (this.#hasContact() ? null : this.#gateway.trouble) ?? this.#refusal;
  }

  get state(): ConsensusState {
    if (this.#isFenced) return 'fenced';
    if (this.#activeTerm !== 0) return 'in-control';
    if (!this.#hasContact() || this.#refusal !== null) return 'isolated';
    if (!this.#isVoter()) return 'learner';
    return this.leader === null || this.#election.term !== 0 ? 'candidate' : 'standby';
  }

  get #isFenced(): boolean {
    return this.#fenced !== null || this.#suspended !== null;
  }

  get isolatedBecause(): string {
    return this.trouble ?? 'etcd is not responding';
  }

  progress(): ReturnType<Engine['progress']> {
    const others = this.controlTerm === 0 ? [] : this.members.filter(({ id }) => id !== this.#context.self.id);
    const lastIndex = this.#lastIndex;
    const { index: appliedIndex } = this.#applier;
    return { commitIndex: lastIndex, appliedIndex, lastIndex, peers: others.map(({ id }) => this.#peerStatus(id)) };
  }

  unapplied(): ReturnType<Required<Engine>['unapplied']> {
    const { queued, index } = this.#applier;
    // The applier of a fenced server has dropped its queue.
    return this.#hasReadLog && index + queued.length === this.#lastIndex ? queued : null;
  }

  lossOfControl(): ReturnType<Engine['lossOfControl']> {
    return { why: this.#whyTermEnded, isQuorumLost: false };
  }

  append(command: Uint8Array): boolean {
    this.#writer?.add({ kind: 'command', data: command });
    return this.#writer !== null;
  }

  read(): number {
    return this.#writer?.read() ?? 0;
  }

  changeMembers(members: readonly ConfiguredMember[]): string | null {
    if (this.isChangingMembers) return 'the previous change is not committed yet';
    if (new Set(members.map(({ id }) => id)).size < members.length) return 'a member is listed twice';
    if (!members.some(({ id, voter }) => voter && id === this.#context.self.id))
      return 'this server would lose its vote; hand control over first';
    this.isChangingMembers = true;
    this.#writer?.add({ kind: 'config', data: encodeMembers(members) });
    return null;
  }

  /**
   * Offers leadership to `to`, which takes over once it has the whole log. The offer is withdrawn after one election
   * timeout.
   */
  transfer(to: PeerId): void {
    const writer = this.#writer;
    if (writer === null) return;
    const isHere = () => this.#writer === writer && !writer.signal.aborted;
    this.#offer(to, writer).then(
      () => {
        if (isHere()) this.#events.onTransferFailed();
      },
      // If the offer was accepted before the response came, the new leader will be known shortly.
      (error: unknown) => {
        if (isHere()) this.#events.onTransferFailed(errorMessage(error));
      },
    );
  }

  async #offer(to: PeerId, writer: TermWriter): Promise<void> {
    const { term, signal } = writer;
    const { runtime, timing } = this.#context;
    const endsAt = runtime.monotonic() + timing.electionTimeoutMaxMs;
    await writer.drained();
    const place = { gateway: this.#gateway, keys: this.#keys };
    const withdraw = await offerLeadership({ ...place, term, signal, to, index: this.#lastIndex });
    await sleep(runtime, Math.max(0, endsAt - runtime.monotonic()), { signal });
    if (!signal.aborted) this.#feed.see(await withdraw());
  }

  suspend(why: string | null): void {
    if (this.#suspended === why) return;
    const { logger } = this.#context;
    if (why === null) logger.info('this server is no longer suspended');
    else logger.error('this server is suspended', { why });
    this.#suspended = why;
    this.#updateEligibility();
    if (why === null) this.#applier.resume();
    else this.#applier.suspend();
    this.#events.onChange();
  }

  setElectable(on: boolean): void {
    this.#election.step({ kind: 'electable', on });
  }

  /** Also gives up leadership. Never throws. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#tick?.cancel();
    this.#applier.stop();
    this.#snapshotting.stop();
    this.#feed.stop();
    this.#election.stop();
    this.#endTerm('this server is stopping');
    await this.#lease.stop(revokeMsMax);
    this.#gateway.close();
  }

  /** A snapshot ends with a batch. */
  #snapshotIfDue(): void {
    const writer = this.#writer;
    const isAtBatchEnd = this.#lastBatch.at(-1)?.index === this.#applier.index;
    if (writer !== null && isAtBatchEnd) this.#snapshotting.maybe(this.#lastBatch, writer.term, writer.signal);
  }

  /** Sends heartbeats, and updates the state that depends on time. */
  #onTick(): void {
    const { runtime, timing } = this.#context;
    this.#tick = runtime.setTimer(heartbeatMsOf(timing), () => this.#onTick());
    const isSure = runtime.monotonic() - this.#gateway.answeredAt <= timing.electionTimeoutMinMs;
    if (this.#activeTerm !== 0 && isSure) this.#heartbeats.broadcast({ inControl: true });
    this.#updateEligibility();
    this.#events.onChange();
  }

  /** Whether etcd has answered within the last election timeout. */
  #hasContact(): boolean {
    const { runtime, timing } = this.#context;
    const lastContactAt = Math.max(this.#gateway.answeredAt, this.#startedAt);
    return runtime.monotonic() - lastContactAt <= timing.electionTimeoutMaxMs;
  }

  /** The newest entry that this server knows to be in the log. */
  get #lastIndex(): number {
    return this.#feed.next - 1;
  }

  #peerStatus(id: PeerId): ConsensusPeerStatus {
    const { runtime, timing } = this.#context;
    const report = this.#heartbeats.of(id);
    const hasAnswered = report?.term === this.term;
    return {
      id,
      incarnation: hasAnswered ? sharedIncarnation : '',
      matchIndex: report?.applied ?? 0,
      active: hasAnswered && runtime.monotonic() - report.at <= timing.electionTimeoutMaxMs,
    };
  }

  #isVoter(): boolean {
    return this.members.some(({ id, voter }) => voter && id === this.#context.self.id);
  }

  /** Updates whether this server could become leader, and its position by rank. */
  #updateEligibility(): void {
    const { self } = this.#context;
    const own = this.#context.rankOf(self.id);
    const before = this.members.filter(({ id, voter }) => {
      if (!voter || id === self.id || this.#heartbeats.isLost(id)) return false;
      const rank = this.#context.rankOf(id);
      return rank < own || (rank === own && id < self.id);
    });
    this.#election.step({ kind: 'position', position: before.length });
    const on = !this.#isFenced && this.#isVoter() && this.#isCurrent && this.#lease.id !== null && this.#hasContact();
    this.#election.step({ kind: 'eligible', on });
    if (this.#isFenced && this.#election.term !== 0) this.#election.step({ kind: 'over' });
  }

  /** Begins or ends a term of this server. */
  #trackLeadership(cause: ElectionInput): void {
    if (this.#stopping.signal.aborted) return;
    const { term } = this.#election;
    if (term === (this.#writer?.term ?? 0)) return;
    this.#endTerm(this.trouble ?? this.#whyTermEnds(cause));
    if (term === 0) return;
    const { runtime, logger, timing } = this.#context;
    this.#writer = new TermWriter({
      gateway: this.#gateway,
      keys: this.#keys,
      feed: this.#feed,
      runtime,
      logger,
      term,
      roundMs: heartbeatMsOf(timing),
      onSent: (index) => this.#events.onSent(index, term),
      onConfirmed: (round) => {
        this.#confirmed.push({ round, index: this.#lastIndex });
        this.#confirmReads();
      },
      onView: (view) => this.#feed.see(view),
      onRefused: (trouble) => {
        this.#onRefused(trouble);
        this.#election.step({ kind: 'over' });
      },
    });
  }

  #whyTermEnds(cause: ElectionInput): string {
    if (cause.kind === 'rewound') return 'etcd was restored from a backup';
    return this.#lease.id === null ? 'its etcd lease expired' : 'another server took it';
  }

  #endTerm(why: string): void {
    if (this.#writer === null) return;
    this.#writer.end();
    this.#writer = null;
    this.#activeTerm = 0;
    this.#whyTermEnded = why;
    this.#confirmed = [];
    this.isChangingMembers = false;
    this.#events.onChange();
  }

  /**
   * Reports read rounds once the state machine has applied the entries that were in the log when they were confirmed.
   */
  #confirmReads(): void {
    for (
      let [first] = this.#confirmed;
      first !== undefined && first.index <= this.#applier.index;
      [first] = this.#confirmed
    ) {
      this.#confirmed.shift();
      this.#events.onReads(first.round);
    }
  }

  #onLeaderHeartbeat(term: number, intervalMs: number | undefined): void {
    // Another server has a later term. etcd would say the same, but may be unreachable.
    if (this.#writer !== null && term > this.#writer.term) this.#election.step({ kind: 'over' });
    this.#election.step({ kind: 'heartbeat', term, intervalMs });
  }

  #onLink(peer: PeerId, up: boolean): void {
    this.#updateEligibility();
    this.#election.step({ kind: 'link', peer, up });
    if (!up && peer === this.leader) this.#heartbeats.broadcast({ isLost: true });
  }

  #onBatch(batch: readonly LogEntry[]): void {
    this.#election.step({ kind: 'caughtUp', index: this.#lastIndex });
    this.#election.step({ kind: 'heartbeat', term: this.#feed.lastTerm });
    // The log grew, so etcd takes writes.
    this.#refusal = null;
    this.#writer?.logGrew();
    this.#applier.add(batch);
    this.#applier.run();
  }

  #onOwnEntry({ kind, term, data }: LogEntry): void {
    const isOwn = term === this.#writer?.term;
    if (kind === 'config') {
      this.members = decodeMembers(data);
      if (isOwn) this.isChangingMembers = false;
      this.#updateEligibility();
    } else if (isOwn) this.#activeTerm = term;
    this.#events.onChange();
  }

  /** Replaces the state machine by a snapshot, after what is queued. Rejects if it could not be read now. */
  #restore(record: SnapshotRecord, revision: number): Promise<void> {
    this.#hasReadLog = false;
    const place = { gateway: this.#gateway, keys: this.#keys, signal: this.#stopping.signal };
    return new Promise((resolve, reject) => {
      this.#applier.add(async () => {
        try {
          await restoreSnapshot(place, this.#machine, record, revision);
          this.#snapshotting.begun(record.bytes);
          this.members = record.members;
          resolve();
          return record.index;
        } catch (error) {
          if (isLicError(error, 'SNAPSHOT_UNUSABLE')) this.#fence(errorMessage(error));
          reject(error instanceof Error ? error : new Error(errorMessage(error)));
          return 0;
        }
      });
      this.#applier.run();
    });
  }

  /** etcd refuses requests: it has no space left, or this server has no write permission. */
  #onRefused(trouble: Trouble): void {
    if (this.#refusal === null)
      this.#context.logger.error('etcd rejects requests from this server', { why: trouble.text });
    this.#refusal = trouble;
    this.#events.onChange();
  }

  /** Stops taking part, for a reason that an operator has to see. */
  #fence(why: string): void {
    if (this.#fenced !== null || this.#stopping.signal.aborted) return;
    this.#context.logger.error('this server is fenced', { why });
    this.#fenced = why;
    this.#applier.stop();
    this.#updateEligibility();
    this.#events.onChange();
  }
}
