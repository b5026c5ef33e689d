import type { StateMachine } from '@lic/interfaces';

const chunkBytes = 1_000;
const decoder = new TextDecoder();

/**
 * A state machine for the tests of a consensus engine. Its state is the list of the applied commands, as text. It
 * prepares a command that starts with `slow:` asynchronously, and all others synchronously.
 */
export class ListMachine implements StateMachine<string> {
  /** The applied commands, oldest first. */
  list: string[] = [];
  /** The log index of each command in {@link ListMachine.list}. */
  indexes: number[] = [];
  /** The number of snapshots that this machine has restored. */
  restores = 0;
  /** A command that this machine fails to prepare. */
  refuses: string | undefined;

  prepare(command: Uint8Array): Promise<void> | undefined {
    const text = decoder.decode(command);
    if (text === this.refuses) return Promise.reject(new Error('the signature is wrong'));
    return text.startsWith('slow:') ? Promise.resolve() : undefined;
  }

  /** Returns the command's position in the list, counted from 1. Throws if the index has not grown. */
  apply(index: number, command: Uint8Array): string {
    if (index <= (this.indexes.at(-1) ?? 0)) throw new Error(`entry ${index} was applied twice`);
    this.indexes.push(index);
    this.list.push(decoder.decode(command));
    return `${this.list.length}`;
  }

  snapshot(): AsyncGenerator<Uint8Array> {
    return chunksOf(new TextEncoder().encode(this.hash()));
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const streamDecoder = new TextDecoder();
    let text = '';
    for await (const chunk of chunks) text += streamDecoder.decode(chunk, { stream: true });
    Object.assign(this, JSON.parse(text) as object);
    this.restores += 1;
  }

  /** Returns the whole state as JSON, so that a failed comparison shows the difference. */
  hash(): string {
    return JSON.stringify({ list: this.list, indexes: this.indexes });
  }
}

async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.slice(at, at + chunkBytes);
}
