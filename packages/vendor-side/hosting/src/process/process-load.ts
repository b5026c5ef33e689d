import type { Listener, Runtime, Timer } from '@lic/interfaces';
import { limits, StormDetector } from '@lic/overload';
import type { SharedLoad } from '../customer/customer-server-contract.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { WakeQueue } from './wake-queue.ts';

interface ProcessLoadParts {
  readonly runtime: Pick<Runtime, 'monotonic' | 'setTimer'>;
  /** The customers that the process has in memory. */
  readonly customers: ReadonlyMap<string, { readonly connections: number; readonly sessions: number }>;
  readonly wakeUps: Pick<WakeQueue, 'longestWaitMs'>;
}

/**
 * Measures the load of a whole process for guarantee B3 Seats outlast overload. A customer's server can't: it sees a few
 * clients of its own, and none of the thousands that share the event loop with them.
 */
export class ProcessLoad implements SharedLoad {
  readonly #parts: ProcessLoadParts;
  readonly #takeovers: StormDetector;
  /** The number of sessions with which each customer's server has started. */
  readonly #inheritedSessions = new Map<string, number>();
  #listener: Pick<Listener, 'longestWaitMs'> | undefined;
  #timer: Timer | undefined;
  #wasLate = false;
  #overloadedUntilMs = Number.NEGATIVE_INFINITY;
  #returnMs = 0;

  constructor(parts: ProcessLoadParts) {
    this.#parts = parts;
    this.#takeovers = new StormDetector(parts.runtime);
  }

  get isOverloaded(): boolean {
    return this.#parts.runtime.monotonic() < this.#overloadedUntilMs;
  }

  get returnMs(): number {
    return this.#returnMs;
  }

  watch(listener: Pick<Listener, 'longestWaitMs'>): void {
    this.#listener = listener;
  }

  /** Notes that a server has started. The load is measured from then on, until all customers sleep. */
  serverStarted(label: string, sessions: number): void {
    this.#inheritedSessions.set(label, sessions);
    // Only servers with sessions from before count, so that new clients can't fake a storm.
    if (sessions > 0) this.#takeovers.reconnected();
    if (this.#timer === undefined) this.#measureLater();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #measureLater(): void {
    const { runtime } = this.#parts;
    const { measureEveryMs } = hostingLimits.load;
    const dueMs = runtime.monotonic() + measureEveryMs;
    this.#timer = runtime.setTimer(measureEveryMs, () => this.#measure(dueMs), { keepAlive: false });
  }

  #measure(dueMs: number): void {
    const { runtime, customers, wakeUps } = this.#parts;
    const nowMs = runtime.monotonic();
    // One late timer may be a garbage collection. Two in a row mean that the event loop is saturated.
    const isLate = nowMs - dueMs > limits.storm.waitMsMin;
    const isSaturated = isLate && this.#wasLate;
    this.#wasLate = isLate;
    const longestWaitMs = Math.max(wakeUps.longestWaitMs, this.#listener?.longestWaitMs?.() ?? 0);
    if (isSaturated || longestWaitMs > limits.storm.waitMsMin || this.#takeovers.isStorm)
      this.#overloadedUntilMs = nowMs + hostingLimits.load.overloadLastsMs;

    for (const label of this.#inheritedSessions.keys())
      if (!customers.has(label)) this.#inheritedSessions.delete(label);
    this.#returnMs = this.#estimateReturnMs();

    this.#timer = undefined;
    if (customers.size > 0) this.#measureLater();
  }

  /** Holders that have yet to return after a takeover count too. Sessions that clients abandon later add nothing. */
  #estimateReturnMs(): number {
    let returnMs = 0;
    for (const [label, { connections, sessions }] of this.#parts.customers) {
      const inherited = Math.min(sessions, this.#inheritedSessions.get(label) ?? 0);
      const clients = Math.max(connections, inherited);
      if (clients > 0) returnMs += hostingLimits.load.wakeUpMs + clients * limits.storm.tlsReconnectMs;
    }
    return returnMs;
  }
}
