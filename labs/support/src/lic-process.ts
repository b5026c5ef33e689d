import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fromChild, programMsMax } from './children.ts';
import { inRepository } from './repository.ts';

/** The path of the `lic` command: the bundle that vitest's global setup has made, or else the build. */
export const lic = process.env.LIC_COMMAND ?? inRepository('apps/server/bin/lic.js');

/** The command line that starts `lic`. */
export const licCommand = [process.execPath, lic] as const;

/** A child process whose output can be awaited line by line. */
export class RunningProcess implements AsyncDisposable {
  /** Lines of standard output and standard error, in the order of their arrival. */
  readonly lines: string[] = [];
  readonly #child: ChildProcess;
  readonly #ended: Promise<number | null>;
  #hasEnded = false;
  #onChange: () => void = () => {};

  constructor(command: string, ...args: readonly string[]) {
    this.#child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      if (stream === null) continue;
      createInterface({ input: stream }).on('line', (line) => {
        this.lines.push(line);
        this.#onChange();
      });
    }
    this.#ended = once(this.#child, 'close').then(() => {
      this.#hasEnded = true;
      this.#onChange();
      return this.#child.exitCode;
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Whether the process has not exited yet. */
  get isRunning(): boolean {
    return !this.#hasEnded;
  }

  /** Waits for a line that contains `text`. Throws if the process ends without one. */
  line(text: string): Promise<string> {
    return fromChild(this.#child, `a line with ${text}`, this.#line(text), programMsMax);
  }

  async #line(text: string): Promise<string> {
    for (;;) {
      const found = this.lines.find((line) => line.includes(text));
      if (found !== undefined) return found;
      if (this.#hasEnded) throw new Error(`ended without a line with ${text}:\n${this.lines.join('\n')}`);
      await new Promise<void>((resolve) => {
        this.#onChange = resolve;
      });
    }
  }

  /** Waits for the exit code; null if a signal ended the process. */
  ended(): Promise<number | null> {
    return fromChild(this.#child, 'the exit', this.#ended, programMsMax);
  }

  /** Sends a signal, without waiting. */
  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Sends a signal, and waits for the exit code. */
  stop(signal: NodeJS.Signals): Promise<number | null> {
    this.#child.kill(signal);
    return fromChild(this.#child, `the exit after ${signal}`, this.#ended);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#hasEnded) await this.stop('SIGKILL');
  }
}

/** A `lic` command as a child process. */
export class LicProcess extends RunningProcess {
  constructor(...args: readonly string[]) {
    super(...licCommand, ...args);
  }
}

/** Whether a process with this id exists. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
