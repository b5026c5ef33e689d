import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fromChild } from '@lic/support/children';
import { shortRun } from '@lic/support/java-build';
import { outputOf } from '@lic/support/shell';
import { until } from '@lic/support/waiting';

/** Root is exempt from the limit on threads. */
const unprivileged = process.getuid?.() === 0 ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : [];
const answerMsMax = 180_000;

/** A running program of `clients/java/hosts`. */
export class JavaHost implements AsyncDisposable {
  /** What it has written to standard error. */
  errors = '';
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string, undefined>;
  readonly #ended: Promise<unknown>;

  constructor(args: readonly string[], cwd: string, env: NodeJS.ProcessEnv) {
    // The JVM would report each thread that fails to start on standard output.
    const [command = '', ...rest] = [
      ...unprivileged,
      'java',
      ...shortRun,
      '-Xlog:disable',
      '-XX:-UsePerfData',
      ...args,
    ];
    this.#child = spawn(command, rest, { cwd, env: { PATH: process.env.PATH, ...env } });
    this.#ended = once(this.#child, 'close');
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
    // A host that has failed shows that by its output and its exit code.
    this.#child.stdin.on('error', () => {});
    this.#child.stderr.on('data', (text: Buffer) => {
      this.errors += text.toString();
    });
  }

  /** Its next line of output, or its errors if it has ended. */
  async line(): Promise<string> {
    const { value } = await fromChild(this.#child, 'a line', this.#lines.next(), answerMsMax);
    return value ?? this.errors;
  }

  ask(command: string): Promise<string> {
    this.#child.stdin.write(`${command}\n`);
    return this.line();
  }

  /** Repeats a command until its answer matches. */
  askUntil(command: string, expected: RegExp): Promise<string> {
    return until(`the answer ${expected.source}`, async () => {
      const answer = await this.ask(command);
      if (!expected.test(answer)) throw new Error(answer);
      return answer;
    });
  }

  /** Runs commands that must succeed. */
  async run(...commands: readonly string[]): Promise<void> {
    for (const command of commands) {
      const answer = await this.ask(command);
      if (answer !== 'ok') throw new Error(`${command}: ${answer}`);
    }
  }

  /** Lowers a limit of the process until the result is disposed of. */
  async limit(resource: 'nproc' | 'nofile' | 'fsize', to: number): Promise<AsyncDisposable> {
    const prlimit = (...args: string[]) => outputOf([...unprivileged, 'prlimit', `--pid=${this.#child.pid}`, ...args]);
    const before = await prlimit(`--${resource}`, '--output=SOFT', '--noheadings');
    await prlimit(`--${resource}=${to}:`);
    return {
      async [Symbol.asyncDispose]() {
        await prlimit(`--${resource}=${before.trim()}:`);
      },
    };
  }

  terminate(): void {
    this.#child.kill('SIGTERM');
  }

  async exitCode(): Promise<number | null> {
    await fromChild(this.#child, 'the exit', this.#ended);
    return this.#child.exitCode;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.exitCode();
  }
}
