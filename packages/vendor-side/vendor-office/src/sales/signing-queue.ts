import { LicError, type Runtime } from '@lic/interfaces';
import { KeyedMutex } from '@lic/runtime/internal/async';
import type { Machine } from '../journal/machines.ts';

/** How long a refresh waits for its turn. A product has given up soon afterwards. */
const turnMsMax = 20_000;

/**
 * Gives each customer one refresh at the signer, and each machine one in its customer's queue. So a signer that works
 * serially serves both round-robin, and a concurrent one signs for all customers simultaneously.
 *
 * A change must not wait here, because it holds a lock. That lock gives its customer one signature at a time too.
 */
export class SigningQueue {
  readonly #runtime: Runtime;
  readonly #customers = new KeyedMutex();
  readonly #machines = new KeyedMutex();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Runs `sign` in the machine's turn. Throws `BUSY` if that comes too late. */
  run<Result>({ customer, id }: Machine, sign: () => Promise<Result>): Promise<Result> {
    const untilMs = this.#runtime.monotonic() + turnMsMax;
    const inTime = (task: () => Promise<Result>) => (): Promise<Result> => {
      if (this.#runtime.monotonic() <= untilMs) return task();
      throw new LicError('BUSY', 'Too many simultaneous refreshes for this license. Try again shortly.', {
        retryable: true,
      });
    };
    const inCustomersTurn = (): Promise<Result> => this.#customers.run(customer, inTime(sign));
    return this.#machines.run(`${customer} ${id}`, inTime(inCustomersTurn));
  }
}
