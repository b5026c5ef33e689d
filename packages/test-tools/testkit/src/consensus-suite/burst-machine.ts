import { hashBytes } from '@lic/runtime/internal/virtual';
import { chunksOf, command, type Recorded, RecordingMachine } from './recording-machine.ts';

/** The state behind a snapshot: the first `count` commands of a list that only grows. */
export interface SavedState {
  readonly applied: readonly Recorded[];
  readonly count: number;
  readonly hash: string;
}

/**
 * A machine for thousands of commands. The suite's engines take a snapshot every few entries, so copying the state each
 * time would take quadratic time. A snapshot therefore only names a state in a list that the triad's machines share.
 */
export class BurstMachine extends RecordingMachine {
  readonly #saved: SavedState[];
  #hash = '';

  constructor(saved: SavedState[]) {
    super();
    this.#saved = saved;
  }

  override apply(index: number, bytes: Uint8Array): string {
    const result = super.apply(index, bytes);
    this.#hash = `${this.applied.length} #${hashBytes(command(`${this.#hash} ${index} ${result}`))}`;
    return result;
  }

  override snapshot(): AsyncIterable<Uint8Array> {
    const name = String(this.#saved.length);
    this.#saved.push({ applied: this.applied, count: this.applied.length, hash: this.#hash });
    return chunksOf(command(name), this.snapshotGate);
  }

  override async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    let name = '';
    for await (const chunk of chunks) name += new TextDecoder().decode(chunk);
    const state = this.#saved[Number.parseInt(name, 10)];
    if (state === undefined) throw new Error('a snapshot came back with other bytes');
    this.applied = state.applied.slice(0, state.count);
    this.#hash = state.hash;
  }

  override hash(): string {
    return this.#hash;
  }
}
