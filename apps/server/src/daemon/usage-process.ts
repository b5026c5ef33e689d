import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { childFailure } from '@lic/common/src/system/child-failure.ts';
import { ownCommand } from '@lic/common/src/system/own-command.ts';
import { LicError, type Timer } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import type { UsageReader } from '@lic/usage';
import { jsonPieces } from './json-pieces.ts';

/** Limits of the reader process. If it exceeds the time or the memory, it is killed and its requests fail. */
export const readerLimits = { ms: 120_000, heapMiB: 1_024, answerBytes: 16 * 1024 * 1024 } as const;
/** The process ends after this long without a request, and frees its memory. A new one takes seconds on a large site. */
const idleMs = 120_000;
/** A request is written in parts of about this length. */
const writeChars = 65_536;

/** A line of the input of `lic report read`. */
export interface ReaderRequest {
  readonly id: number;
  readonly method: keyof UsageReader;
  readonly argument: object;
  /** The record that is meant. Default: that of the command line. */
  readonly directory?: string;
}

/** A line of its output, which also has the request's `id`. */
export type ReaderAnswer<Result> = { readonly result: Result } | { readonly code: string; readonly message: string };

/**
 * Reads a usage record in a child process, so that reading neither blocks the server's event loop nor uses its memory.
 * The process answers several requests at a time, and stays for the next ones.
 */
export function processReader(directory: string, command?: ReturnType<typeof ownCommand>): UsageReader {
  let running: ReaderProcess | undefined;
  return readerThat((request) => {
    if (running === undefined || running.isOver)
      running = new ReaderProcess(command ?? ownCommand('report', 'read', directory));
    return running.ask(request);
  });
}

/** A reader that sends each call to `ask`. */
export function readerThat(
  ask: <Result>(request: Omit<ReaderRequest, 'id'>) => Promise<Result>,
): Required<UsageReader> {
  const method =
    (name: keyof UsageReader) =>
    <Result>(argument: object): Promise<Result> =>
      ask({ method: name, argument });
  return {
    summary: method('summary'),
    curve: method('curve'),
    userHistory: method('userHistory'),
    users: method('users'),
    table: method('table'),
    estimate: method('estimate'),
    history: method('history'),
    acts: method('acts'),
    statement: method('statement'),
    prepare: method('prepare'),
  };
}

/** One child process that runs `lic report read`. */
export class ReaderProcess {
  isOver = false;
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #pending = new Map<number, (answer: ReaderAnswer<unknown>) => void>();
  readonly #exited: Promise<void>;
  /** Resolves once all requests so far are written. */
  #sent = Promise.resolve();
  #lastId = 0;
  #idle: Timer | undefined;
  #failure: string | undefined;

  constructor([program, args]: ReturnType<typeof ownCommand>) {
    const env = { ...process.env, NODE_OPTIONS: `--max-old-space-size=${readerLimits.heapMiB}` };
    this.#child = spawn(program, args, { env, stdio: ['pipe', 'pipe', 'ignore'], windowsHide: true });
    const { stdin, stdout } = this.#child;
    this.#exited = new Promise((resolve) => this.#child.on('exit', () => resolve()).on('error', () => resolve()));
    this.#child.on('error', (error) => this.#fail(error));
    this.#child.on('close', () => this.#fail());
    // If the system has no file descriptors left, there are no pipes, and an error follows.
    if (!(stdin instanceof Socket && stdout instanceof Socket)) return;
    stdin.on('error', () => this.#fail());
    createInterface({ input: stdout })
      .on('line', (line) => this.#take(line))
      .on('error', () => this.#fail());
    // It does not keep a stopping server alive, and it ends when its input does.
    for (const handle of [this.#child, stdin, stdout]) handle.unref();
  }

  async ask<Result>(request: Omit<ReaderRequest, 'id'>): Promise<Result> {
    const id = ++this.#lastId;
    this.#idle?.cancel();
    // Nobody waits for `prepare`, and the first one may have years to read.
    const overdue = request.method === 'prepare' ? undefined : runtime.setTimer(readerLimits.ms, () => this.#end());
    const answer = await new Promise<ReaderAnswer<unknown>>((resolve) => {
      this.#pending.set(id, resolve);
      this.#sent = this.#sent.then(() => inSlices(runtime, this.#send({ id, ...request })));
      if (this.isOver) this.#end();
    });
    overdue?.cancel();
    this.#pending.delete(id);
    if (this.#pending.size === 0) this.#idle = runtime.setTimer(idleMs, () => this.#end(), { keepAlive: false });
    // The answer was parsed in this iteration of the event loop, so the caller encodes it in another.
    await sleep(runtime, 0);
    if ('result' in answer) return answer.result as Result;
    throw new LicError(answer.code, answer.message);
  }

  /** Kills the process, and resolves once it has exited. */
  stop(): Promise<void> {
    this.#child.ref();
    this.#end();
    return this.#exited;
  }

  /** A request carries the licenses, the policy and the owners of named seats, which take long to encode. */
  *#send(request: ReaderRequest): Generator<void, void> {
    let text = '';
    for (const piece of jsonPieces(request)) {
      text += piece;
      if (text.length < writeChars) continue;
      this.#child.stdin?.write(text);
      text = '';
      yield;
    }
    this.#child.stdin?.write(`${text}\n`);
  }

  /** The output is not validated: this program wrote it, and validating a million numbers would block the event loop. */
  #take(line: string): void {
    try {
      const answer = JSON.parse(line) as ReaderAnswer<unknown> & { readonly id: number };
      this.#pending.get(answer.id)?.(answer);
    } catch {
      // The process was killed in the middle of a line.
      this.#end();
    }
  }

  /** The process has ended by itself, or has never started. */
  #fail(startError?: Error): void {
    if (!this.isOver) this.#failure = childFailure('The usage report process', startError);
    this.#end();
  }

  #end(): void {
    this.isOver = true;
    this.#child.kill('SIGKILL');
    const { ms, heapMiB } = readerLimits;
    const message =
      this.#failure ??
      `The usage report process failed or exceeded its limits (${ms / 1_000} s, ${heapMiB} MiB of memory). Try again to resume the report, or use \`lic report\`.`;
    for (const resolve of this.#pending.values()) resolve({ code: 'USAGE_RECORD_UNREADABLE', message });
  }
}
