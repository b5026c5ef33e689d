import type { LocalLogStatus } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import type { MemberContext } from '../../cluster/replica/context.ts';
import { PeriodicTask } from '../../cluster/replica/periodic-task.ts';

type Write = NonNullable<LocalLogStatus['lastWrite']>;

const pollMs = 1_000;
/** A disk is probed when nothing was written to it for this long, ms. */
const idleMs = 5_000;
/** A slow write counts for this long if no other write follows, ms. That happens only without a working probe. */
const rememberedMs = 60_000;
/** How long a leader's step-down is reported, ms. */
const stepDownNoticeMs = 3_600_000;

type DiskWatchParts = Pick<MemberContext, 'runtime' | 'timing' | 'options' | 'consensus'>;

/**
 * Finds out whether the disk of the log is too slow for consensus: a write takes longer than the maximum election
 * timeout, at which a leader steps down and a follower stops voting. The disk counts as slow until a write is fast
 * again. An idle server writes no log, so the disk is probed then.
 */
export class DiskWatch extends PeriodicTask {
  readonly #parts: DiskWatchParts;
  /** The newest write that has ended, of the log or of a probe. */
  #last: Write | undefined;
  /** When the first of the slow writes in a row began, monotonic ms. Undefined if the last write was fast. */
  #slowSinceMs: number | undefined;
  #probingSinceMs: number | null = null;
  #probedMs: number;
  #stepDown: { readonly atMs: number; readonly wallMs: number } | undefined;

  constructor(parts: DiskWatchParts) {
    super(parts.runtime, pollMs);
    this.#parts = parts;
    const { runtime, timing, consensus } = parts;
    this.#probedMs = runtime.monotonic();
    consensus.on({
      onControlLost: () => {
        const atMs = runtime.monotonic();
        const sinceMs = consensus.status().localLog?.writingSinceMs ?? atMs;
        // Consensus starts to time a write a little earlier than the disk gets it.
        if (atMs - sinceMs > timing.electionTimeoutMaxMs - timing.roundMs)
          this.#stepDown = { atMs, wallMs: runtime.now() };
      },
    });
  }

  /** For how long all writes have been slow, ms; 0 if the disk is fast enough. */
  get slowForMs(): number {
    const write = this.#slowWrite();
    return write === undefined ? 0 : write.endedMs - (this.#slowSinceMs ?? write.startedMs);
  }

  notices(): readonly Notice[] {
    const { runtime, timing } = this.#parts;
    const limit = `${timing.electionTimeoutMaxMs / 1_000} s`;
    const notices: Notice[] = [];
    const write = this.#slowWrite();
    if (write !== undefined) {
      const seconds = ((write.endedMs - write.startedMs) / 1_000).toFixed(1);
      const duration = write === this.#last ? `took ${seconds} s` : `has not ended after ${seconds} s`;
      notices.push(notice('DISK_SLOW', `A write to its disk ${duration}. The triad needs less than ${limit}.`));
    }
    if (this.#stepDown !== undefined && runtime.monotonic() - this.#stepDown.atMs < stepDownNoticeMs) {
      const when = new Date(this.#stepDown.wallMs).toISOString().slice(0, 19).replace('T', ' ');
      const text = `It gave up control on ${when} UTC, because a write to its disk took more than ${limit}.`;
      notices.push(notice('CONTROL_GIVEN_UP', text));
    }
    return notices;
  }

  protected run(): number {
    const { runtime, options, consensus } = this.#parts;
    const isSlow = this.#slowWrite() !== undefined;
    const isWriting = consensus.status().localLog?.writingSinceMs !== null || this.#probingSinceMs !== null;
    const isIdle = runtime.monotonic() - Math.max(this.#probedMs, this.#last?.endedMs ?? -Infinity) >= idleMs;
    if (options.probeDisk !== undefined && !isWriting && (isSlow || isIdle)) void this.#probe(options.probeDisk);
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
    const startedMs = Math.min(localLog?.writingSinceMs ?? nowMs, this.#probingSinceMs ?? nowMs);
    const pending = { startedMs, endedMs: nowMs };
    if (this.#isSlow(pending)) return pending;
    if (this.#last !== undefined && nowMs - this.#last.endedMs > rememberedMs) this.#slowSinceMs = undefined;
    return this.#slowSinceMs === undefined ? undefined : this.#last;
  }

  #record(write: Write): void {
    if (this.#last !== undefined && write.endedMs <= this.#last.endedMs) return;
    this.#last = write;
    this.#slowSinceMs = this.#isSlow(write) ? (this.#slowSinceMs ?? write.startedMs) : undefined;
  }

  #isSlow({ startedMs, endedMs }: Write): boolean {
    return endedMs - startedMs > this.#parts.timing.electionTimeoutMaxMs;
  }
}
