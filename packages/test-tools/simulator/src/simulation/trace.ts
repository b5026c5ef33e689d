import { createHash } from 'node:crypto';

/** Number of lines that are kept. The hash covers all lines. */
const linesMax = 4_000;

/** The events of a run, for reading and for comparing two runs byte for byte. */
export class Trace {
  readonly #hash = createHash('sha256');
  readonly #nowMs: () => number;
  #lines: string[] = [];

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Adds a line with the true time, the actor and the event. */
  add(who: string, what: string): void {
    const line = `${this.#nowMs().toFixed(3).padStart(11)}  ${who.padEnd(12)} ${what}`;
    this.#hash.update(line).update('\n');
    this.#lines.push(line);
    if (this.#lines.length > 2 * linesMax) this.#lines = this.#lines.slice(-linesMax);
  }

  /** The newest lines, oldest first. */
  lines(count: number): readonly string[] {
    return this.#lines.slice(-count);
  }

  /** Equal for two runs only if their traces are equal. */
  hash(): string {
    return this.#hash.copy().digest('hex');
  }
}
