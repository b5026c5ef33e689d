import type { StateMachine } from '@lic/interfaces';

/** Blocks state machines: see {@link RecordingMachine.gate}. */
export interface Gate {
  readonly opened: Promise<void>;
  readonly open: () => void;
}

/** One command as a {@link RecordingMachine} applied it. */
export interface Recorded {
  readonly index: number;
  readonly text: string;
}

/** A state machine that records all commands. The result of a command is its position and text. */
export class RecordingMachine implements StateMachine<string> {
  applied: Recorded[] = [];
  restores = 0;
  /** Violations of the `StateMachine` contract by the engine. */
  readonly faults: string[] = [];
  /** Commands that this server can't prepare. */
  refuses: string | undefined;
  /** If set, `prepare` waits until the gate is open. */
  gate: Gate | undefined;
  #prepared: string | undefined;

  /** The texts of the applied commands. */
  get texts(): readonly string[] {
    return this.applied.map(({ text }) => text);
  }

  async prepare(command: Uint8Array): Promise<void> {
    await this.gate?.opened;
    const text = textOf(command);
    if (text === this.refuses) throw new Error(`${text} is refused`);
    this.#prepared = text;
  }

  apply(index: number, command: Uint8Array): string {
    const text = textOf(command);
    if (this.#prepared !== text) this.faults.push(`${text} was applied before it was prepared`);
    if (index <= (this.applied.at(-1)?.index ?? 0)) this.faults.push(`entry ${index} was applied late, or again`);
    this.#prepared = undefined;
    this.applied.push({ index, text });
    return `${this.applied.length}: ${text}`;
  }

  snapshot(): AsyncIterable<Uint8Array> {
    return chunksOf(new TextEncoder().encode(JSON.stringify(this.applied)));
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const decoder = new TextDecoder();
    let text = '';
    for await (const chunk of chunks) text += decoder.decode(chunk, { stream: true });
    this.applied = JSON.parse(text) as Recorded[];
    this.restores += 1;
  }

  hash(): string {
    return JSON.stringify(this.applied);
  }
}

export function closedGate(): Gate {
  let open!: () => void;
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}

/** Encodes `text` as a command. */
export function command(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** Decodes a command. A large one is represented by its size. */
function textOf(bytes: Uint8Array): string {
  return bytes.length > 1_000 ? `${bytes.length} bytes` : new TextDecoder().decode(bytes);
}

async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += 100) {
    await Promise.resolve();
    yield bytes.subarray(at, at + 100);
  }
}
