import { type ConsensusStatus, errorMessage, isLicError, LicError, type PeerId, type Timer } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import type { ControlReason } from '@lic/protocol/internal';
import { PeriodicTask } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { MemberContext } from '../replica/context.ts';
import { quietRounds } from '../replica/quiet-rounds.ts';
import { ControlHistory } from './control-history.ts';
import {
  caughtUpEntriesMax,
  decideFailback,
  type FailbackDecision,
  type FailbackFacts,
  type FailbackMember,
  nextFailbackWaitMs,
} from './failback.ts';
import { controlCallMs, LeadershipTransfers } from './leadership-transfers.ts';

/**
 * Failback waits this many peer rounds by default: 10 s in profile `lan`; slower networks are given more (`wan`: 60 s).
 */
const failbackRounds = { lan: 100, slower: 150 } as const;
const lanRoundMs = 100;

/** How long an announced handover may take, ms. */
const expectMs = 10_000;

/**
 * A server declines these transfers while a proxy refuses its certificate. It accepts the others, because their leader
 * has to go and may find no better server.
 */
const optionalTransfers: ReadonlySet<string> = new Set<ControlReason>(['failback', 'transfer', 'certificate']);

const expectSchema = z.object({ suspend: z.boolean(), reason: z.string().default('handover') });
const gaveBackSchema = z.object({ waitMs: z.number().min(0) });

type FailbackControllerParts = Pick<
  MemberContext,
  | 'options'
  | 'runtime'
  | 'logger'
  | 'timing'
  | 'self'
  | 'ledger'
  | 'roster'
  | 'peers'
  | 'calls'
  | 'clock'
  | 'status'
  | 'isOverloaded'
  | 'consensus'
> & { readonly isAwaitingHolders: () => boolean };

/**
 * Decides when leadership moves: back to the best-ranked server, and away from a server that is drained, stopping or
 * has an alarm. It also answers another server's announced transfer, and sets whether consensus may elect this server.
 */
export class FailbackController extends PeriodicTask {
  /** When and why this server last became the leader. */
  gained: StatusReport['control'];
  readonly history: ControlHistory;
  readonly transfers: LeadershipTransfers;
  readonly #parts: FailbackControllerParts;
  readonly #isCertificateRefused: () => boolean;
  /** The last other server that was the leader since this server's last term. */
  #predecessor: PeerId | undefined;
  /** How long a better-ranked server must have been healthy before a failback, without any backoff, ms. */
  readonly #initialWaitMs: number;
  #waitMs: number;
  /** When leadership last returned to a better-ranked server, monotonic ms. */
  #gaveBackMs: number | null = null;
  #isSuspended = false;
  /**
   * Another server's announcement that it transfers leadership to this server. The announcement expires, since the
   * transfer may fail.
   */
  #expected: { readonly untilMs: number; readonly suspend: boolean; readonly reason: string } | null = null;
  #isLeaving = false;
  #gainedMs = 0;
  /** When clients last had to wait for the server to read their messages, monotonic ms. */
  #overloadedMs = -Infinity;
  /** Standbys whose loss was logged. */
  readonly #lost = new Set<PeerId>();

  constructor(parts: FailbackControllerParts, isCertificateRefused: () => boolean) {
    super(parts.runtime);
    const { options, runtime, timing, self, calls, status, consensus } = parts;
    this.#parts = parts;
    this.#isCertificateRefused = isCertificateRefused;
    this.history = new ControlHistory(parts);
    this.transfers = new LeadershipTransfers(parts);
    const rounds = timing.roundMs > lanRoundMs ? failbackRounds.slower : failbackRounds.lan;
    this.#initialWaitMs = options.failbackAfterMs ?? timing.roundMs * rounds;
    this.#waitMs = this.#initialWaitMs;
    status.onChange(() => {
      const { leader } = consensus.status();
      if (leader !== null && leader !== self) this.#predecessor = leader;
    });
    calls.handle('control.expect', (params) => {
      const { suspend, reason } = expectSchema.parse(params);
      this.#assertCanTakeOver(reason);
      this.#expected = { untilMs: runtime.monotonic() + expectMs, suspend, reason };
      this.#updateElectable();
      return null;
    });
    calls.handle('control.check', () => {
      this.#assertCanTakeOver('transfer');
      return null;
    });
    calls.handle('control.unexpect', () => {
      this.#expected = null;
      return null;
    });
    calls.handle('control.gaveBack', (params) => {
      this.#waitMs = gaveBackSchema.parse(params).waitMs;
      this.#gaveBackMs = runtime.monotonic();
      return null;
    });
  }

  /** Called when this server has become the leader. Unless that was announced, the triad has just lost a server. */
  leadershipGained(): void {
    const nowMs = this.#parts.runtime.monotonic();
    const isPlanned = this.#isExpecting;
    this.#isSuspended = isPlanned && this.#expected?.suspend === true;
    this.#noteGain(isPlanned ? this.#expected?.reason : undefined);
    if (!isPlanned) {
      const waitMs = this.#waitMs;
      this.#waitMs = nextFailbackWaitMs({
        waitMs,
        initialMs: this.#initialWaitMs,
        gaveBackMs: this.#gaveBackMs,
        nowMs,
      });
      this.#gaveBackMs = null;
    }
    this.#expected = null;
    this.#gainedMs = nowMs;
    this.#lost.clear();
    this.transfers.resetHealth();
  }

  /** Called when license time was set back. No change of the leader stays dated in the wrong time. */
  timeWasReset(): void {
    const { runtime, clock } = this.#parts;
    const nowMs = Math.max(runtime.now(), clock.agreedMs() ?? 0);
    const redated = <Change extends { readonly since: string }>(change: Change): Change =>
      Date.parse(change.since) > nowMs ? { ...change, since: new Date(nowMs).toISOString() } : change;
    this.gained &&= redated(this.gained);
    this.history.changes = this.history.changes.map(redated);
  }

  #noteGain(announced: string | undefined): void {
    const { runtime, roster, consensus, self } = this.#parts;
    const from = this.#predecessor;
    const unplanned: ControlReason = from === undefined ? 'election' : 'failover';
    const since = new Date(runtime.now()).toISOString();
    this.gained = { since, reason: announced ?? unplanned, ...(from && { from: roster.nameOf(from) }) };
    this.history.add({ term: consensus.status().term, server: roster.nameOf(self), ...this.gained });
    this.#predecessor = undefined;
  }

  get #isExpecting(): boolean {
    return this.#expected !== null && this.#parts.runtime.monotonic() <= this.#expected.untilMs;
  }

  /** Why this server should not be elected; null if it may be. */
  get #whyUnelectable(): string | null {
    const { clock, ledger, self, status } = this.#parts;
    if (this.#isLeaving || this.isStopped) return 'it is stopping';
    if (ledger.license()?.servers.every(({ key }) => key !== self)) return 'the license does not list it';
    if (clock.alarm) return 'its clock is wrong';
    return status.isAvoided ? 'it is drained, or its triad is yielding to another instance' : null;
  }

  /**
   * Tells consensus whether this server may be elected. A server that has agreed to take over stays electable unless it
   * stops, because the leader holds all requests back until the transfer ends.
   */
  #updateElectable(): void {
    const hasAgreed = this.#isExpecting && !this.#isLeaving;
    this.#parts.consensus.setElectable(hasAgreed || (this.#whyUnelectable === null && !this.#isCertificateRefused()));
  }

  /**
   * Transfers leadership before this server stops, if it is the leader. Takes one election timeout at most. Never
   * throws.
   */
  async leave(): Promise<void> {
    const { calls, consensus, logger, peers, runtime, timing } = this.#parts;
    this.#isLeaving = true;
    consensus.setElectable(false);
    await Promise.allSettled(peers.peers().map((peer) => calls.call(peer, 'control.stopping', null, controlCallMs)));
    let timer: Timer | undefined;
    const limit = new Promise<void>((resolve) => {
      timer = runtime.setTimer(timing.electionTimeoutMaxMs, resolve);
    });
    await Promise.race([this.#handOver(), limit]);
    timer?.cancel();
    if (consensus.status().state === 'in-control' && peers.peers().length > 0)
      logger.warn('control was not handed over before this server stopped');
  }

  async #handOver(): Promise<void> {
    // A transfer that is in progress may be enough.
    await this.transfers.pending?.catch(() => {});
    for (const { id } of this.transfers.candidates()) {
      try {
        await this.transfers.move(id, false, this.#isLeaving ? 'stop' : 'handover');
        return;
      } catch (error) {
        this.#parts.logger.warn('control could not be handed over', { reason: errorMessage(error) });
      }
    }
  }

  /**
   * Transfers leadership to the best other server, because this server is being replaced or its state differs. Resolves
   * to whether this server has stopped being the leader. Never throws.
   */
  async yieldLeadership(): Promise<boolean> {
    await this.#handOver();
    return this.#parts.consensus.status().state !== 'in-control';
  }

  protected run(): number {
    const { timing, consensus } = this.#parts;
    this.#updateElectable();
    const decision = this.#decide(consensus.status());
    if (decision !== null) void this.#carryOut(decision.to, decision.why);
    // If the server refuses, the next one is asked soon.
    return timing.roundMs * (this.transfers.pending === undefined ? quietRounds : 1);
  }

  #decide(status: ConsensusStatus): FailbackDecision | null {
    if (status.state !== 'in-control' || this.#isLeaving || this.isStopped) return null;
    this.#noteStandbys(status);
    const nowMs = this.#parts.runtime.monotonic();
    if (this.#parts.isOverloaded()) this.#overloadedMs = nowMs;
    if (this.transfers.pending !== undefined) return null;
    return decideFailback(this.#facts(status, nowMs));
  }

  /** Where leadership would move, once any wait is over, if this server were drained or undrained. */
  foresee({ id, isDrained }: Pick<FailbackMember, 'id' | 'isDrained'>): FailbackDecision | null {
    const { consensus, runtime } = this.#parts;
    const facts = this.#facts(consensus.status(), runtime.monotonic());
    const supposed = <Member extends FailbackMember>(member: Member): Member =>
      member.id === id ? { ...member, isDrained } : member;
    return decideFailback({
      ...facts,
      self: supposed(facts.self),
      others: facts.others.map(supposed),
      isOverloaded: false,
      isAwaitingHolders: false,
      waitMs: -Infinity,
    });
  }

  #facts(status: ConsensusStatus, nowMs: number): FailbackFacts {
    return {
      nowMs,
      mode: this.#parts.options.failback ?? 'auto',
      self: this.transfers.member(this.#parts.self, this.#isAlarmed(status) || this.#isCertificateRefused()),
      others: this.transfers.others(status),
      isSuspended: this.#isSuspended,
      isOverloaded: nowMs - this.#overloadedMs < this.#waitMs,
      isAwaitingHolders: this.#parts.isAwaitingHolders(),
      waitMs: this.#waitMs,
    };
  }

  /** Logs that a standby is lost or back. */
  #noteStandbys({ members, peers }: ConsensusStatus): void {
    const { logger, roster, runtime, timing } = this.#parts;
    // At the beginning of a term no server has had time to answer.
    if (runtime.monotonic() - this.#gainedMs < timing.electionTimeoutMaxMs) return;
    const voters = members.flatMap(({ id, voter }) => (voter ? [id] : []));
    for (const { id, active } of peers) {
      if (!voters.includes(id) || active !== this.#lost.has(id)) continue;
      const server = roster.nameOf(id);
      if (active) {
        this.#lost.delete(id);
        logger.info('a standby is back online', { server });
      } else {
        this.#lost.add(id);
        logger.warn('lost a standby; the triad is degraded', { server });
      }
    }
  }

  async #carryOut(to: PeerId, why: 'failback' | 'away'): Promise<void> {
    const { calls, logger, peers, roster } = this.#parts;
    try {
      if (why === 'failback') {
        // If this server is lost soon, the next leader waits longer before it fails back.
        const params = { waitMs: this.#waitMs };
        for (const peer of peers.peers())
          void calls.call(peer, 'control.gaveBack', params, controlCallMs).catch(() => {});
      }
      // A drain is a planned change, so failback stays suspended.
      await this.transfers.move(to, this.#isSuspended, why === 'away' ? this.#whyAway() : why);
      if (why === 'failback') this.#gaveBackMs = this.#parts.runtime.monotonic();
      logger.info('control was handed over as planned', { to: roster.nameOf(to), why });
    } catch (error) {
      // `NOT_READY` is expected for some seconds after all servers have started.
      const level = isLicError(error, 'NOT_READY') ? 'debug' : 'warn';
      logger[level]('could not transfer control', { reason: errorMessage(error) });
    }
  }

  #whyAway(): ControlReason {
    const { ledger, self, consensus } = this.#parts;
    if (ledger.summary().drained.includes(self)) return 'drain';
    return this.#isAlarmed(consensus.status()) ? 'alarm' : 'certificate';
  }

  #isAlarmed({ trouble }: ConsensusStatus): boolean {
    return this.#parts.clock.alarm || trouble !== null;
  }

  #assertCanTakeOver(reason: string): void {
    this.#assertElectable();
    this.#assertReady();
    if (optionalTransfers.has(reason)) this.#assertTrusted(reason);
  }

  /** Refuses a transfer for which consensus would not campaign. */
  #assertElectable(): void {
    const { roster, self } = this.#parts;
    const why = this.#whyUnelectable;
    if (why === null) return;
    throw new LicError('TRANSFER_FAILED', `${roster.nameOf(self)} cannot take control now: ${why}.`, {
      retryable: true,
    });
  }

  /**
   * Refuses leadership while this server has much of the log to apply, since it could not serve until it has caught up.
   */
  #assertReady(): void {
    const { consensus, roster, self } = this.#parts;
    const { appliedIndex, commitIndex } = consensus.status();
    if (appliedIndex + caughtUpEntriesMax >= commitIndex) return;
    throw new LicError(
      'NOT_READY',
      `${roster.nameOf(self)} is still loading its state. It can take control in a few seconds.`,
      {
        retryable: true,
      },
    );
  }

  /** Refuses leadership while a proxy would send no client here. */
  #assertTrusted(reason: string): void {
    const { roster, self } = this.#parts;
    if (!this.#isCertificateRefused()) return;
    // A leader logs no warning for `NOT_READY`, but `lic` would repeat the request and lose this message.
    const code = reason === 'transfer' ? 'TRANSFER_FAILED' : 'NOT_READY';
    throw new LicError(code, `${roster.nameOf(self)} cannot take control now: a proxy rejects its certificate.`, {
      retryable: true,
    });
  }
}
