import { errorMessage, type StateMachine } from '@lic/interfaces';
import type { SharedEntry, SharedSnapshot } from './shared-log.ts';

/** Callbacks of a {@link MachineFeed}. */
export interface MachineFeedEvents<Result> {
  /** An entry was applied. `result` is set if it was a command. */
  onApplied(entry: SharedEntry, result: Result | undefined): void;
  /** The state machine has failed to prepare a command or to restore a snapshot, and can't continue. */
  onRefused(why: string): void;
}

/** Applies the log to a state machine, in order. */
export class MachineFeed<Result> {
  /** The last applied index. */
  index = 0;
  readonly #machine: StateMachine<Result>;
  readonly #events: MachineFeedEvents<Result>;
  readonly #queue: (SharedEntry | SharedSnapshot)[] = [];
  #isBusy = false;
  #isHeld = false;
  #isStopped = false;

  constructor(machine: StateMachine<Result>, events: MachineFeedEvents<Result>) {
    this.#machine = machine;
    this.#events = events;
  }

  /** Queues the next items of the log. */
  add(items: readonly (SharedEntry | SharedSnapshot)[]): void {
    this.#queue.push(...items);
    void this.#run();
  }

  /** The queued commands; null if a snapshot is queued. */
  commands(): readonly Uint8Array[] | null {
    if (this.#queue.some((item) => 'chunks' in item)) return null;
    return this.#queue.flatMap((item) => ('chunks' in item || item.command === null ? [] : [item.command]));
  }

  /** While held nothing is applied. */
  hold(on: boolean): void {
    this.#isHeld = on;
    void this.#run();
  }

  /** Stops applying and reporting. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Collects a snapshot of the current state. */
  async snapshot(): Promise<SharedSnapshot> {
    const { index } = this;
    const chunks: Uint8Array[] = [];
    for await (const chunk of this.#machine.snapshot()) chunks.push(chunk.slice());
    return { index, chunks };
  }

  async #run(): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      for (let next = this.#queue[0]; next !== undefined && !this.#isIdle; next = this.#queue[0]) {
        if ('chunks' in next) await this.#restore(next);
        else await this.#apply(next);
      }
    } catch (error) {
      if (!this.#isStopped) this.#events.onRefused(errorMessage(error));
      this.#isStopped = true;
    }
    this.#isBusy = false;
  }

  get #isIdle(): boolean {
    return this.#isHeld || this.#isStopped;
  }

  async #restore(snapshot: SharedSnapshot): Promise<void> {
    await this.#machine.restore(replay(snapshot.chunks));
    this.#queue.shift();
    this.index = snapshot.index;
  }

  async #apply(entry: SharedEntry): Promise<void> {
    // Servers share no memory.
    const command = entry.command?.slice();
    if (command !== undefined) await this.#machine.prepare(command);
    // If the feed was held meanwhile, the command is prepared again later.
    if (this.#isIdle) return;
    const result = command === undefined ? undefined : this.#machine.apply(entry.index, command);
    this.#queue.shift();
    this.index = entry.index;
    this.#events.onApplied(entry, result);
  }
}

async function* replay(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  for (const chunk of chunks) {
    await Promise.resolve();
    yield chunk.slice();
  }
}
