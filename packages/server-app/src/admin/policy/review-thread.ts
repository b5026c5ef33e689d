import type { Worker } from 'node:worker_threads';
import { errorMessage, LicError, type Runtime, type Timer } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import { isWorkingDirectoryGone } from '@lic/runtime/internal/files';
import { type Review, type ReviewRequest, review } from './review.ts';

/** Limits of a {@link ReviewThread}. */
export const threadLimits = {
  /** A review that takes longer fails, so that the next one gets its turn. */
  reviewMsMax: 60_000,
  /** The thread ends after this long without a request, and frees its memory. */
  idleMs: 5_000,
} as const;

/** Reviews one policy at a time in a worker thread, because the YAML parser can't work in time slices. */
export class ReviewThread {
  readonly #program: string;
  readonly #runtime: Runtime;
  readonly #queue = new SerialQueue();
  #worker: Worker | undefined;
  #idle: Timer | undefined;

  /** @param program The bundle of `review-program.ts`. */
  constructor(program: string, runtime: Runtime) {
    this.#program = program;
    this.#runtime = runtime;
  }

  /** Throws `ADMIN_FAILED` if the thread fails or takes too long. The next request gets a new thread. */
  review(request: ReviewRequest): Promise<Review> {
    return this.#queue.run(async () => {
      this.#idle?.cancel();
      this.#worker ??= this.#start();
      if (this.#worker === undefined) return review(request);
      try {
        const answer = await this.#ask(this.#worker, request);
        this.#idle = this.#runtime.setTimer(threadLimits.idleMs, () => this.#end(), { keepAlive: false });
        return answer;
      } catch (cause) {
        this.#end();
        const message = `The policy could not be checked, and nothing has changed: ${errorMessage(cause)}`;
        throw new LicError('ADMIN_FAILED', message, { cause });
      }
    });
  }

  /** Undefined if this process may start no thread, as under Node's permission model. */
  #start(): Worker | undefined {
    if (isWorkingDirectoryGone()) return undefined;
    const threads = process.getBuiltinModule('node:worker_threads');
    // The thread preloads nothing, and does not open this process's standard streams.
    const options = { eval: true, execArgv: [], env: {}, stdout: true, stderr: true };
    try {
      return new threads.Worker(this.#program, options).on('error', () => {});
    } catch {
      return undefined;
    }
  }

  #ask(worker: Worker, request: ReviewRequest): Promise<Review> {
    const { reviewMsMax } = threadLimits;
    return new Promise((resolve, reject) => {
      const giveUp = (): void => reject(new Error(`the check took more than ${reviewMsMax / 1_000} s.`));
      const overdue = this.#runtime.setTimer(reviewMsMax, giveUp, { keepAlive: false });
      worker.once('error', reject).once('message', (answer: Review) => {
        overdue.cancel();
        worker.off('error', reject);
        resolve(answer);
      });
      // The thread must not keep a stopped server's process alive, as each new listener for messages would.
      worker.unref();
      worker.postMessage(request);
    });
  }

  #end(): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
  }
}
