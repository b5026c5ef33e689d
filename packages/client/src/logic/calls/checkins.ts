import type { BlockedTime } from '@lic/runtime/internal/blocked-time';
import { SmallMap } from '@lic/runtime/internal/collections';
import type { CallId } from '../inputs.ts';
import type { Emit, Failure } from '../outputs.ts';

/**
 * The checkins that a call waits for. Their requests are in the session's queue and continue after the call has failed.
 */
export class Checkins {
  readonly #emit: Emit;
  readonly #blocked: BlockedTime;
  /** The start time of each call, monotonic ms; oldest first. */
  readonly #startedMs = new SmallMap<CallId, number>();

  constructor(emit: Emit, blocked: BlockedTime) {
    this.#emit = emit;
    this.#blocked = blocked;
  }

  get size(): number {
    return this.#startedMs.size;
  }

  begin(call: CallId, nowMs: number): void {
    this.#startedMs.set(call, nowMs);
  }

  /** Resolves a call whose checkin was committed or whose session has ended, unless the call has already failed. */
  done(call: CallId): void {
    if (this.#startedMs.delete(call)) this.#emit({ kind: 'done', call });
  }

  /** Fails a checkin whose outcome is unknown. */
  unknown(call: CallId): void {
    const message =
      'A copy of this process took over the session. If the checkin was lost, the seat will be released after the reclaim timeout.';
    if (this.#startedMs.has(call)) this.#fail(call, { code: 'REFUSED', message, details: { code: 'SUPERSEDED' } });
  }

  /** Fails the calls that have waited for `waitMs`. */
  expire(nowMs: number, waitMs: number, failureOf: (waitedMs: number) => Failure): void {
    if (nowMs < this.nextDeadlineMs(waitMs)) return;
    for (const [call, startedMs] of this.#startedMs.entries()) {
      if (nowMs < this.#blocked.shift(startedMs) + waitMs) return;
      this.#fail(call, failureOf(nowMs - startedMs));
    }
  }

  failAll(failure: Failure): void {
    for (const call of this.#startedMs.keys()) this.#fail(call, failure);
  }

  nextDeadlineMs(waitMs: number): number {
    return this.#blocked.shift(this.#startedMs.first ?? Infinity) + waitMs;
  }

  #fail(call: CallId, failure: Failure): void {
    this.#startedMs.delete(call);
    this.#emit({ kind: 'failed', call, failure });
  }
}
