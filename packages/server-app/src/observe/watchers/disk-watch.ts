import type { LocalLogStatus } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { failoverBudget } from '../../cluster/replica/failover-budget.ts';
import type { ActiveClock } from '../../sessions/holds/active-clock.ts';

type Write = NonNullable<LocalLogStatus['lastWrite']>;

const pollMs = 1_000;
/** A disk is probed when nothing was written to it for this long, ms. */
const idleMs = 5_000;
/** A slow write counts for this long if no other write follows, ms. That happens only without a working probe. */
const rememberedMs = 60_000;
/** How long a leader's step-down is reported, ms. */
const stepDownNoticeMs = 3_600_000;

interface DiskWatchParts extends Pick<MemberContext, 'runtime' | 'timing' | 'options' | 'consensus'> {
  readonly activeClock: Pick<ActiveClock, 'runningMs'>;
}

interface StepDown {
  readonly atMs: number;
  readonly wallMs: number;
}

/**
 * Finds out whether the disk of the log is too slow for consensus: a write takes longer than the maximum election
 * timeout, at which a leader steps down and a follower stops voting. The disk counts as slow until a write is fast
 * again. An idle server writes no log, so the disk is probed then.
 *
 * Only the time in which this process ran counts against the disk. A sync that blocks the event loop looks like a pause
 * of the process, so a probe decides after such a write: it never blocks.
 */
export class DiskWatch extends PeriodicTask {
  readonly #parts: DiskWatchParts;
  /** The newest write that has shown the disk's speed, of the log or of a probe. */
  #last: Write | undefined;
  /** When the newest write ended, monotonic ms. It is later than `#last` if the process stalled during that write. */
  #endedMs = -Infinity;
  /** When the first of the slow writes in a row began, monotonic ms. Undefined if the last write was fast. */
  #slowSinceMs: number | undefined;
  /** The durations of as many recent writes as a failover needs, oldest first. */
  #recentMs: readonly number[] = [];
  #probingSinceMs: number | null = null;
  #probedMs: number;
  /** The last step-down during an overdue write, until that write proves slow. */
  #suspected: (StepDown & Pick<Write, 'startedMs'>) | undefined;
  #stepDown: StepDown | undefined;

  constructor(parts: DiskWatchParts) {
    super(parts.runtime, pollMs);
    this.#parts = parts;
    const { runtime, consensus } = parts;
    this.#probedMs = runtime.monotonic();
    consensus.on({
      onControlLost: () => {
        const atMs = runtime.monotonic();
        const startedMs = consensus.status().localLog?.writingSinceMs ?? atMs;
        if (atMs - startedMs <= this.#stepDownAfterMs) return;
        this.#suspected = { startedMs, atMs, wallMs: runtime.now() };
        this.#confirmStepDown({ startedMs, endedMs: atMs });
      },
    });
  }

  /** For how long all writes have been slow, ms; 0 if the disk is fast enough. */
  get slowForMs(): number {
    const write = this.#slowWrite();
    if (write === undefined) return 0;
    return this.#parts.activeClock.runningMs({ ...write, startedMs: this.#slowSinceMs ?? write.startedMs });
  }

  /** The mean duration of the last writes, ms. Undefined while a single write is too slow, which has its own notice. */
  get meanWriteMs(): number | undefined {
    if (this.#slowWrite() !== undefined) return undefined;
    return Math.round(this.#recentMs.reduce((sum, ms) => sum + ms, 0) / failoverBudget.writes);
  }

  notices(): readonly Notice[] {
    const { runtime, timing, activeClock } = this.#parts;
    const limit = `${timing.electionTimeoutMaxMs / 1_000} s`;
    const harmlessMs = Math.min(failoverBudget.harmless.writeMs, timing.electionTimeoutMaxMs / 2);
    const notices: Notice[] = [];
    const write = this.#slowWrite();
    if (write !== undefined) {
      const seconds = (activeClock.runningMs(write) / 1_000).toFixed(1);
      const duration = write === this.#last ? `took ${seconds} s` : `has not completed after ${seconds} s`;
      notices.push(
        notice('DISK_SLOW', `A disk write ${duration}. Writes should take at most ${harmlessMs / 1_000} s.`),
      );
    }
    if (this.#stepDown !== undefined && runtime.monotonic() - this.#stepDown.atMs < stepDownNoticeMs) {
      const when = new Date(this.#stepDown.wallMs).toISOString().slice(0, 19).replace('T', ' ');
      const text = `The server stepped down as leader at ${when} UTC, because a disk write took more than ${limit}.`;
      notices.push(notice('CONTROL_GIVEN_UP', text));
    }
    return notices;
  }

  protected run(): number {
    const { runtime, options, consensus } = this.#parts;
    const isSlow = this.#slowWrite() !== undefined || this.#recentMs.some((ms) => ms > failoverBudget.harmless.writeMs);
    const isWriting = consensus.status().localLog?.writingSinceMs !== null || this.#probingSinceMs !== null;
    const isIdle = runtime.monotonic() - Math.max(this.#probedMs, this.#last?.endedMs ?? -Infinity) >= idleMs;
    const isUnknown = this.#endedMs > (this.#last?.endedMs ?? -Infinity);
    if (options.probeDisk !== undefined && !isWriting && (isSlow || isIdle || isUnknown))
      void this.#probe(options.probeDisk);
    return pollMs;
  }

  async #probe(write: () => Promise<void>): Promise<void> {
    const { runtime } = this.#parts;
    const startedMs = runtime.monotonic();
    this.#probedMs = startedMs;
    this.#probingSinceMs = startedMs;
    try {
      await write();
      this.#record({ startedMs, endedMs: runtime.monotonic() });
    } catch {
      // A failed probe says nothing about the speed. The log reports its own failures.
    }
    this.#probingSinceMs = null;
  }

  /** The pending write up to now if it is slow already, or else the last write if that was slow. */
  #slowWrite(): Write | undefined {
    const { runtime, consensus } = this.#parts;
    const { localLog } = consensus.status();
    const nowMs = runtime.monotonic();
    if (localLog?.lastWrite) this.#record(localLog.lastWrite);
    this.#confirmStepDown({ startedMs: localLog?.writingSinceMs ?? nowMs, endedMs: nowMs });
    const startedMs = Math.min(localLog?.writingSinceMs ?? nowMs, this.#probingSinceMs ?? nowMs);
    const pending = { startedMs, endedMs: nowMs };
    if (this.#isSlow(pending)) return pending;
    if (this.#last !== undefined && nowMs - this.#last.endedMs > rememberedMs) this.#slowSinceMs = undefined;
    return this.#slowSinceMs === undefined ? undefined : this.#last;
  }

  #record(write: Write): void {
    if (write.endedMs <= this.#endedMs) return;
    this.#endedMs = write.endedMs;
    this.#confirmStepDown(write);
    const { timing, activeClock } = this.#parts;
    // One stalled write must not outweigh the fast ones that follow it.
    const countedMs = Math.min(activeClock.runningMs(write), timing.electionTimeoutMaxMs);
    this.#recentMs = [...this.#recentMs, countedMs].slice(-failoverBudget.writes);
    const isSlow = this.#isSlow(write);
    if (!isSlow && write.endedMs - write.startedMs > timing.electionTimeoutMaxMs) return;
    this.#last = write;
    this.#slowSinceMs = isSlow ? (this.#slowSinceMs ?? write.startedMs) : undefined;
  }

  #confirmStepDown(write: Write): void {
    if (this.#suspected?.startedMs !== write.startedMs) return;
    if (this.#parts.activeClock.runningMs(write) > this.#stepDownAfterMs) this.#stepDown = this.#suspected;
  }

  /** Consensus starts to time a write a little earlier than the disk gets it. */
  get #stepDownAfterMs(): number {
    const { electionTimeoutMaxMs, roundMs } = this.#parts.timing;
    return electionTimeoutMaxMs - roundMs;
  }

  #isSlow(write: Write): boolean {
    return this.#parts.activeClock.runningMs(write) > this.#parts.timing.electionTimeoutMaxMs;
  }
}
