import type { BlockedTime } from '@lic/runtime/internal/blocked-time';
import { SmallMap } from '@lic/runtime/internal/collections';
import type { Holdings } from '../grants/holdings.ts';
import type { CallId, Clocks } from '../inputs.ts';
import type { Emit, Failure } from '../outputs.ts';

/**
 * The calls that wait until a grant has half of its lease left again, or has ended. They send nothing themselves,
 * because a heartbeat is due after a quarter of the lease.
 */
export class Confirmations {
  readonly #emit: Emit;
  readonly #blocked: BlockedTime;
  /** The waiting calls, oldest first. */
  readonly #calls = new SmallMap<CallId, { readonly grant: string; readonly startedMs: number }>();

  constructor(emit: Emit, blocked: BlockedTime) {
    this.#emit = emit;
    this.#blocked = blocked;
  }

  get size(): number {
    return this.#calls.size;
  }

  begin(call: CallId, grant: string, nowMs: number): void {
    this.#calls.set(call, { grant, startedMs: nowMs });
  }

  abandon(call: CallId): void {
    this.#calls.delete(call);
  }

  /** Resolves the calls whose grant was confirmed or has ended, in their order. */
  resolve(holdings: Holdings, clocks: Clocks): void {
    for (const [call, { grant }] of this.#calls.entries()) {
      const holding = holdings.get(grant);
      if (holding !== undefined && !holdings.isFresh(holding, clocks)) continue;
      this.#calls.delete(call);
      this.#emit({ kind: 'done', call });
    }
  }

  /** Fails the calls that have waited for `waitMs`. */
  expire(nowMs: number, waitMs: number, failureOf: (waitedMs: number) => Failure): void {
    for (const [call, { startedMs }] of this.#calls.entries()) {
      if (nowMs < this.nextDeadlineMs(waitMs)) return;
      this.#calls.delete(call);
      this.#emit({ kind: 'failed', call, failure: failureOf(nowMs - startedMs) });
    }
  }

  failAll(failure: Failure): void {
    for (const call of this.#calls.keys()) this.#emit({ kind: 'failed', call, failure });
    this.#calls.clear();
  }

  nextDeadlineMs(waitMs: number): number {
    return this.#blocked.shift(this.#calls.first?.startedMs ?? Infinity) + waitMs;
  }
}
