/**
 * Runs the tasks of each key one after the other, in the order of the calls.
 *
 * In front of a shared queue it gives each key one entry there, so that keys are served round-robin.
 */
export class KeyedMutex {
  /** The end of each key's last task. */
  readonly #ends = new Map<string, Promise<unknown>>();

  /** Starts `task` once the key's earlier tasks have settled. Its failure does not affect later tasks. */
  run<Result>(key: string, task: () => Promise<Result>): Promise<Result> {
    const result = (this.#ends.get(key) ?? Promise.resolve()).then(task);
    const forget = (): boolean => this.#ends.get(key) === end && this.#ends.delete(key);
    const end = result.then(forget, forget);
    this.#ends.set(key, end);
    return result;
  }
}
