import type { StateMachine } from '@lic/interfaces';
import { hashBytes, seededRandom } from '@lic/runtime/internal/virtual';

/** Each value of a byte once. Storage that treats bytes as text changes some of them. */
export const everyByte: Uint8Array = Uint8Array.from({ length: 256 }, (_, at) => at);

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
  /** The number of snapshots that the engine has begun. */
  snapshots = 0;
  /** Violations of the `StateMachine` contract by the engine. */
  readonly faults: string[] = [];
  /** Commands that this server can't prepare. */
  refuses: string | undefined;
  /** If set, `prepare` waits until the gate is open. */
  gate: Gate | undefined;
  /** If set, a snapshot yields its chunks only once the gate is open. */
  snapshotGate: Gate | undefined;
  /** Whether `prepare` succeeds synchronously, so that an engine can apply many commands without a break. */
  preparesAtOnce = false;
  #prepared: string | undefined;

  /** The texts of the applied commands. */
  get texts(): readonly string[] {
    return this.applied.map(({ text }) => text);
  }

  prepare(command: Uint8Array): Promise<void> | undefined {
    if (!this.preparesAtOnce) return this.#prepareLater(command);
    this.#prepared = textOf(command);
    return undefined;
  }

  async #prepareLater(command: Uint8Array): Promise<void> {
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
    this.snapshots += 1;
    return chunksOf(Uint8Array.from([...everyByte, ...command(this.hash())]), this.snapshotGate);
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const bytes: number[] = [];
    for await (const chunk of chunks) for (const byte of chunk) bytes.push(byte);
    if (everyByte.some((byte, at) => byte !== bytes[at])) {
      const fault = 'a snapshot came back with other bytes';
      this.faults.push(fault);
      throw new Error(fault);
    }
    const text = new TextDecoder().decode(Uint8Array.from(bytes.slice(everyByte.length)));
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

/** A binary command for each `serial`. It is large, since an engine may wait until its log outweighs its snapshot. */
export function bulkyCommand(serial: number): Uint8Array {
  return seededRandom(`command ${serial}`).bytes(2_000);
}

/** Decodes a command. A large or binary one is represented by its size and its FNV-1a hash. */
export function textOf(bytes: Uint8Array): string {
  const isText = bytes.length <= 1_000 && bytes.every((byte) => byte >= 0x20 && byte < 0x7f);
  if (isText) return new TextDecoder().decode(bytes);
  return `${bytes.length} bytes #${(hashBytes(bytes) >>> 0).toString(16)}`;
}

/** Yields `bytes` in small chunks, once the gate is open. */
export async function* chunksOf(bytes: Uint8Array, gate: Gate | undefined): AsyncGenerator<Uint8Array> {
  await gate?.opened;
  for (let at = 0; at < bytes.length; at += 100) {
    await Promise.resolve();
    yield bytes.subarray(at, at + 100);
  }
}
