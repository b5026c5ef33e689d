import type { Timer } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { type Fault, faultOf } from './faults.ts';

const tickMs = 500;

/** A call of the driver that has not ended. */
export interface PendingCall {
  /** Whether the call belongs to a transaction that may write. */
  readonly isChange: boolean;
  /** The time that it has waited. Ticks are counted, so that a pause of this process is not blamed on the server. */
  waitedMs: number;
  /** Fails the call for its caller. The statement itself goes on. */
  abandon(fault: Fault): void;
}

/** Keeps the list of pending calls, and reports once a second while the oldest of them waits. */
export class Watchdog {
  readonly #pending = new Set<PendingCall>();
  readonly #onWaiting: (oldest: PendingCall) => void;
  #timer: Timer | undefined;

  constructor(onWaiting: (oldest: PendingCall) => void) {
    this.#onWaiting = onWaiting;
  }

  /** The pending calls, oldest first. */
  get pending(): readonly PendingCall[] {
    return [...this.#pending];
  }

  /** Waits for a call of the driver, and converts its error to a `Fault`. */
  watch<Result>(call: PromiseLike<Result>, { isChange }: Pick<PendingCall, 'isChange'>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const abandon = (fault: Fault): void => {
        this.#pending.delete(pending);
        reject(fault);
      };
      const pending: PendingCall = { isChange, waitedMs: 0, abandon };
      this.#pending.add(pending);
      this.#timer ??= this.#tickLater();
      call.then(
        (result) => {
          this.#pending.delete(pending);
          resolve(result);
        },
        (error: unknown) => abandon(faultOf(error)),
      );
    });
  }

  #tickLater(): Timer {
    return runtime.setTimer(tickMs, () => this.#tick(), { keepAlive: false });
  }

  #tick(): void {
    for (const call of this.#pending) call.waitedMs += tickMs;
    const [oldest] = this.#pending;
    this.#timer = oldest && this.#tickLater();
    if (oldest !== undefined && oldest.waitedMs % (2 * tickMs) === 0) this.#onWaiting(oldest);
  }
}
