import { SerialQueue } from './serial-queue.ts';

interface KeyQueue {
  readonly queue: SerialQueue;
  /** The tasks that are running or waiting. */
  tasks: number;
}

/**
 * Runs the tasks of each key one after the other, in the order of the calls.
 *
 * In front of a shared queue it gives each key one entry there, so that keys are served round-robin.
 */
export class KeyedMutex<Key = string> {
  readonly #queues = new Map<Key, KeyQueue>();

  /** Starts `task` once the key's earlier tasks have settled. Its failure does not affect later tasks. */
  run<Result>(key: Key, task: () => Promise<Result>): Promise<Result> {
    const entry = this.#queues.get(key) ?? { queue: new SerialQueue(), tasks: 0 };
    this.#queues.set(key, entry);
    entry.tasks++;
    const forget = (): void => {
      entry.tasks--;
      if (entry.tasks === 0) this.#queues.delete(key);
    };
    const result = entry.queue.run(task);
    result.then(forget, forget);
    return result;
  }
}
