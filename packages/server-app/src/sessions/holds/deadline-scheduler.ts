import { errorCode, type Timer } from '@lic/interfaces';
import type { MemberContext } from '../../cluster/replica/context.ts';

type DeadlineSchedulerParts = Pick<MemberContext, 'runtime' | 'logger' | 'ledger' | 'propose'> & {
  readonly clock: Pick<MemberContext['clock'], 'stampMs'>;
  /** The longest time without a command, ms. */
  readonly idleMsMax: number;
};

/** The longest and shortest pause before the next check, ms. The agreed clock may be stepped meanwhile. */
const pollMsMax = 60_000;
const pollMsMin = 10;
const retryMs = 500;

/**
 * Proposes a `tick` when the next deadline of license time is due, or the log has been idle for long (guarantee T1
 * Agreed time).
 */
export class DeadlineScheduler {
  readonly #parts: DeadlineSchedulerParts;
  #timer: Timer | undefined;
  #deadlineMs: number | null = null;
  #isProposing = false;
  #isStopped = false;

  constructor(parts: DeadlineSchedulerParts) {
    this.#parts = parts;
    this.#deadlineMs = parts.ledger.nextDeadlineMs();
    this.#arm(0);
  }

  /** Called when a command was applied, since the next deadline may have changed. */
  applied(): void {
    const deadlineMs = this.#parts.ledger.nextDeadlineMs();
    if (deadlineMs === this.#deadlineMs) return;
    this.#deadlineMs = deadlineMs;
    this.#arm(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** The license time at which the next tick is due. */
  #dueMs(): number {
    const { ledger, idleMsMax } = this.#parts;
    const deadlineMs = this.#deadlineMs ?? Infinity;
    return Math.min(deadlineMs, ledger.summary().licenseTimeMs + idleMsMax);
  }

  #arm(leastMs: number): void {
    this.#timer?.cancel();
    const dueMs = this.#dueMs();
    if (dueMs === Infinity || this.#isStopped) return;
    const waitMs = Math.min(pollMsMax, Math.max(pollMsMin, leastMs, dueMs - this.#parts.clock.stampMs()));
    this.#timer = this.#parts.runtime.setTimer(waitMs, () => void this.#check(), { keepAlive: false });
  }

  async #check(): Promise<void> {
    if (this.#isProposing) return;
    let leastMs = 0;
    if (this.#parts.clock.stampMs() >= this.#dueMs()) {
      this.#isProposing = true;
      try {
        await this.#parts.propose({ kind: 'tick' });
      } catch (error) {
        leastMs = retryMs;
        this.#parts.logger.debug('could not apply a license time deadline', { code: errorCode(error) });
      } finally {
        this.#isProposing = false;
      }
      this.#deadlineMs = this.#parts.ledger.nextDeadlineMs();
    }
    this.#arm(leastMs);
  }
}
