import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { type Comparison, type Difference, DocumentError } from './compare.ts';
import type { WorkerAnswer } from './worker.ts';

/** Compares in worker threads, so that the main thread stays free for requests and for the client's heartbeats. */
export class WorkerPool {
  readonly #program: URL;
  readonly #idle: Worker[] = [];
  /** The comparisons that wait for a slot. Each holds a seat, so the license limits their number. */
  readonly #queue: (() => void)[] = [];
  #freeSlots: number;

  constructor(program: URL, workersMax: number) {
    this.#program = program;
    this.#freeSlots = workersMax;
  }

  /** Rejects with a {@link DocumentError}, or with the reason of `signal`, which also stops the computation. */
  async compare(comparison: Comparison, signal: AbortSignal): Promise<Difference> {
    await this.#takeSlot();
    try {
      signal.throwIfAborted();
      const answer = await this.#askWorker(comparison, signal);
      if ('difference' in answer) return answer.difference;
      throw new DocumentError(answer.side, answer.problem);
    } finally {
      this.#releaseSlot();
    }
  }

  async #askWorker(comparison: Comparison, signal: AbortSignal): Promise<WorkerAnswer> {
    const worker = this.#idle.pop() ?? this.#startWorker();
    try {
      worker.ref();
      worker.postMessage(comparison);
      const [answer] = (await once(worker, 'message', { signal })) as [WorkerAnswer];
      // An idle worker must not keep the process alive.
      worker.unref();
      this.#idle.push(worker);
      return answer;
    } catch (error) {
      await worker.terminate();
      signal.throwIfAborted();
      throw error;
    }
  }

  #startWorker(): Worker {
    const worker = new Worker(this.#program);
    // `once` reports the error of a comparison. An error after an abort has no other listener, and would end the process.
    worker.on('error', () => {});
    // An answer may be nested too deeply for this thread's stack.
    worker.on('messageerror', (error) => worker.emit('error', error));
    return worker;
  }

  async #takeSlot(): Promise<void> {
    if (this.#freeSlots > 0) this.#freeSlots--;
    else await new Promise<void>((resolve) => this.#queue.push(resolve));
  }

  #releaseSlot(): void {
    const next = this.#queue.shift();
    if (next === undefined) this.#freeSlots++;
    else next();
  }
}
