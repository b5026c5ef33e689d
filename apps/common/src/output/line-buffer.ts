import type { Runtime, Timer } from '@lic/interfaces';
import type { WriterThread } from './writer-thread.ts';

/** The lines that the writer gets at a time, and the characters that may wait behind them. */
export const bufferLimits = { pendingLines: 256, waitingChars: 1024 * 1024 } as const;
const pollMs = 20;

type Writer = Pick<WriterThread, 'write' | 'pending' | 'failed'>;

export interface LineBufferOptions {
  /** The line that marks a gap, given the number of all lines that were dropped so far. */
  readonly gapLine: (dropped: number) => string;
  /** Whether unwritten lines keep the process alive. */
  readonly keepAlive: boolean;
}

/** A bounded queue before a writer that may stall. It drops the oldest lines, since the newest explain a crash. */
export class LineBuffer {
  readonly #writer: Writer;
  readonly #runtime: Pick<Runtime, 'setTimer'>;
  readonly #options: LineBufferOptions;
  readonly #waiting: string[] = [];
  #waitingChars = 0;
  #overflowed = 0;
  #reported = 0;
  #poll: Timer | undefined;

  constructor(writer: Writer, runtime: Pick<Runtime, 'setTimer'>, options: LineBufferOptions) {
    this.#writer = writer;
    this.#runtime = runtime;
    this.#options = options;
  }

  /** The lines that found no room, or whose write has failed. */
  get dropped(): number {
    return this.#overflowed + this.#writer.failed;
  }

  write(line: string): void {
    this.#waiting.push(line);
    this.#waitingChars += line.length;
    this.#pump();
    while (this.#waitingChars > bufferLimits.waitingChars && this.#waiting.length > 1) {
      this.#take();
      this.#overflowed++;
    }
  }

  /** Gives all waiting lines to the writer, for an exit. */
  flush(): void {
    while (this.#waiting.length > 0) this.#writeNext();
  }

  #pump(): void {
    while (this.#waiting.length > 0 && this.#writer.pending < bufferLimits.pendingLines) this.#writeNext();
    const { keepAlive } = this.#options;
    if (this.#waiting.length === 0 && !(keepAlive && this.#writer.pending > 0)) return;
    const again = (): void => {
      this.#poll = undefined;
      this.#pump();
    };
    this.#poll ??= this.#runtime.setTimer(pollMs, again, { keepAlive });
  }

  /** The mark shares a write with the next line. So if that write fails, the count grows and the mark is repeated. */
  #writeNext(): void {
    const { dropped } = this;
    const mark = dropped > this.#reported ? this.#options.gapLine(dropped) : '';
    this.#reported = dropped;
    this.#writer.write(mark + this.#take());
  }

  #take(): string {
    const line = this.#waiting.shift() ?? '';
    this.#waitingChars -= line.length;
    return line;
  }
}
