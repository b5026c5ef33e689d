import type { Ledger, LedgerResult } from '@lic/core';
import { type Consensus, type ConsensusStatus, errorCode, errorMessage } from '@lic/interfaces';
import { backoffAfter, PeriodicTask } from '@lic/runtime/internal/async';
import { caughtUpEntriesMax } from '../leadership/failback.ts';
import type { FailbackController } from '../leadership/failback-controller.ts';
import type { MemberContext } from '../replica/context.ts';
import { quietRounds } from '../replica/quiet-rounds.ts';
import type { MemberFacts, MemberStep } from './next-member-step.ts';

export interface MembershipReconcilerParts
  extends Pick<MemberContext, 'runtime' | 'logger' | 'self' | 'roster' | 'timing'> {
  readonly ledger: Pick<Ledger, 'license'>;
  readonly consensus: Pick<Consensus<LedgerResult>, 'status' | 'changeMembers'>;
  readonly failback: Pick<FailbackController, 'yieldLeadership'>;
  /** The log backend's choice of the next step. */
  readonly nextStep: (facts: MemberFacts) => MemberStep | null;
  /**
   * Whether an operator's recovery is not in the log yet. Until then no other server may become a member: a crash would
   * repeat the recovery.
   */
  readonly isPaused?: () => boolean;
}

/** The backoff after a refusal, in rounds. It doubles with each further refusal. */
const pauseRounds = { min: 1, max: 16 } as const;

/**
 * Brings the members of consensus in line with the applied license, and readmits servers with lost disks, while this
 * server is the leader. Each step is taken after the one before is committed (guarantee M4
 * Members). Every server keeps its roster up to date with the configuration.
 */
export class MembershipReconciler extends PeriodicTask {
  readonly #parts: MembershipReconcilerParts;
  #isBusy = false;
  #notBeforeMs = Number.NEGATIVE_INFINITY;
  #pauseRounds: number = pauseRounds.min;
  /** The last refusal that was logged, so that a repeat of it is not logged again. */
  #loggedRefusal = '';

  constructor(parts: MembershipReconcilerParts) {
    super(parts.runtime, parts.timing.roundMs);
    this.#parts = parts;
  }

  protected run(): number {
    const { runtime, consensus, roster, timing, isPaused } = this.#parts;
    const status = consensus.status();
    roster.configured(status);
    const step = status.state === 'in-control' && !status.isChangingMembers ? this.#nextStep(status) : null;
    const mayTake = !this.#isBusy && runtime.monotonic() >= this.#notBeforeMs && isPaused?.() !== true;
    if (step !== null && mayTake) void this.#take(step);
    return timing.roundMs * (step !== null || status.isChangingMembers ? 1 : quietRounds);
  }

  #nextStep(status: ConsensusStatus): MemberStep | null {
    const license = this.#parts.ledger.license();
    if (license === null) return null;
    return this.#parts.nextStep({
      self: this.#parts.self,
      members: status.members,
      servers: license.servers.map(({ key }) => key),
      peers: status.peers.map(({ id, incarnation, active, matchIndex }) => ({
        id,
        incarnation,
        isCaughtUp: active && matchIndex + caughtUpEntriesMax >= status.commitIndex,
      })),
    });
  }

  async #take(step: MemberStep): Promise<void> {
    const { consensus, failback, logger, roster } = this.#parts;
    const server = roster.nameOf(step.server);
    this.#isBusy = true;
    try {
      if (step.kind === 'handOver') {
        logger.info(logMessages.handOver, { server });
        if (!(await failback.yieldLeadership())) this.#pause();
        return;
      }
      await consensus.changeMembers(step.members);
      logger.info(logMessages[step.kind], { server, voters: this.#votersOf(step.members) });
      this.#pauseRounds = pauseRounds.min;
      this.#loggedRefusal = '';
    } catch (error) {
      this.#noteRefusal(error, step, server);
      this.#pause();
    } finally {
      this.#isBusy = false;
    }
  }

  #votersOf(members: ConsensusStatus['members']): readonly string[] {
    return members.flatMap(({ id, voter }) => (voter ? [this.#parts.roster.nameOf(id)] : []));
  }

  #noteRefusal(error: unknown, { kind }: MemberStep, server: string): void {
    if (this.isStopped) return;
    const refusal = `${kind} ${server} ${errorCode(error)}`;
    const level = refusal === this.#loggedRefusal ? 'debug' : 'info';
    this.#loggedRefusal = refusal;
    this.#parts.logger[level]('a membership change was rejected for now', {
      step: kind,
      server,
      reason: errorMessage(error),
    });
  }

  #pause(): void {
    const { runtime, timing } = this.#parts;
    this.#notBeforeMs = runtime.monotonic() + this.#pauseRounds * timing.roundMs;
    this.#pauseRounds = backoffAfter(this.#pauseRounds, pauseRounds);
  }
}

/** The log line of each step. */
const logMessages: Readonly<Record<MemberStep['kind'], string>> = {
  readmit: 'a server with a new data directory has caught up and can vote again',
  learn: 'sending the log to a new server, which cannot vote yet',
  remove: 'a server that is no longer in the license lost its vote',
  admit: 'a server has caught up and can now vote',
  forget: 'removed a learner that is no longer in the license',
  follow: 'the members now match the servers in the license',
  handOver: 'this server is no longer in the license; it will hand over control and be removed',
};
