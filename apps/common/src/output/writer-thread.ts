import { writeFileSync } from 'node:fs';
import type { Worker } from 'node:worker_threads';
import { runtime } from '@lic/runtime';
import { isWorkingDirectoryGone } from '@lic/runtime/internal/files';
import { isClosedPipe, type WriteFailure, writeFailureOf } from './write-failure.ts';

/** Indexes of the counters and flags that both threads share. */
const slots = { pending: 0, failed: 1, isStarted: 2, isAbandoned: 3 } as const;
/** A busy machine is slow to start a thread, which must not be taken for a stalled reader. */
const startMsMax = 10_000;
/** The pause before a full non-blocking pipe is tried again. */
const retryMs = 10;

/** The thread's program. It is text, because the single executable has no file that a thread could load. */
const program = `
const { openSync, writeSync } = require('node:fs');
const { parentPort, workerData: { target, shared } } = require('node:worker_threads');
// A Windows console would read bytes in its own code page.
const tty = process.platform === 'win32' ? require('node:tty') : undefined;
const windowsConsole = tty?.isatty(target) ? new tty.WriteStream(target).on('error', () => {}) : undefined;
let descriptor = typeof target === 'number' ? target : undefined;
let isInLine = false;
let hasFailed = false;

function write(text) {
  if (windowsConsole) return windowsConsole.write(text);
  descriptor ??= openSync(target, 'w', 0o600);
  // A full disk may have cut off the previous line.
  let rest = Buffer.from(isInLine ? '\\n' + text : text);
  while (rest.length > 0)
    try {
      rest = rest.subarray(writeSync(descriptor, rest));
      isInLine = rest.length > 0;
    } catch (error) {
      if (error.code !== 'EAGAIN' || Atomics.wait(shared, ${slots.isAbandoned}, 0, ${retryMs}) !== 'timed-out') throw error;
    }
}

parentPort.on('message', (text) => {
  if (text === null) return parentPort.close();
  try {
    write(text);
  } catch ({ errno, code }) {
    Atomics.add(shared, ${slots.failed}, 1);
    if (!hasFailed) parentPort.postMessage({ errno, code });
    hasFailed = true;
  }
  if (Atomics.sub(shared, ${slots.pending}, 1) === 1) Atomics.notify(shared, ${slots.pending});
});
Atomics.store(shared, ${slots.isStarted}, 1);
Atomics.notify(shared, ${slots.isStarted});
`;

/**
 * Writes to a file descriptor or a new file in a thread of its own. Node's standard streams block on terminals, on
 * files, and on Windows' pipes. An asynchronous write would not block, but a crashing process could not wait for it
 * without running the event loop again.
 */
export class WriterThread {
  readonly #target: number | string;
  #onFailure: ((failure: WriteFailure) => void) | undefined;
  readonly #shared = new Int32Array(new SharedArrayBuffer(Object.keys(slots).length * Int32Array.BYTES_PER_ELEMENT));
  /** Undefined if the system has refused a thread. Writes to a descriptor are then synchronous. */
  #worker: Worker | undefined;

  /** @param onFailure - Called for the first write that fails, unless the reader has closed its pipe. */
  constructor(target: number | string, onFailure?: (failure: WriteFailure) => void) {
    this.#target = target;
    this.#onFailure = onFailure;
    if (isWorkingDirectoryGone()) return;
    try {
      // Loaded here, since most commands never need it.
      const threads = process.getBuiltinModule('node:worker_threads');
      this.#worker = new threads.Worker(program, {
        eval: true,
        workerData: { target, shared: this.#shared },
        // It preloads nothing, and does not open this process's standard streams.
        execArgv: [],
        env: {},
        stdout: true,
        stderr: true,
        resourceLimits: { maxYoungGenerationSizeMb: 1, codeRangeSizeMb: 16 },
      });
      this.#worker.on('message', (error: NodeJS.ErrnoException) => this.#report(error));
      this.#worker.on('error', () => this.#lose()).unref();
    } catch {
      this.#lose();
    }
  }

  /** The number of writes that have not ended. */
  get pending(): number {
    return Atomics.load(this.#shared, slots.pending);
  }

  /** The number of writes that the system has refused, as when the disk is full or the reader is gone. */
  get failed(): number {
    return Atomics.load(this.#shared, slots.failed);
  }

  write(text: string): void {
    if (this.#worker !== undefined) {
      Atomics.add(this.#shared, slots.pending, 1);
      this.#worker.postMessage(text);
      return;
    }
    try {
      if (typeof this.#target === 'number') writeFileSync(this.#target, text);
    } catch (error) {
      Atomics.add(this.#shared, slots.failed, 1);
      this.#report(error as NodeJS.ErrnoException);
    }
  }

  /** Ends the thread after the pending writes, which frees its memory. Nothing may be written afterwards. */
  end(): void {
    this.#worker?.postMessage(null);
  }

  /**
   * Blocks until the pending writes have ended, and after `limitMs` abandons them. If some are still pending afterwards,
   * the thread is stuck in a system call.
   */
  finish(limitMs: number): void {
    if (this.pending === 0) return;
    Atomics.wait(this.#shared, slots.isStarted, 0, startMsMax);
    this.#wait(limitMs);
    Atomics.store(this.#shared, slots.isAbandoned, 1);
    this.#wait(limitMs / 2);
  }

  #wait(limitMs: number): void {
    const untilMs = runtime.monotonic() + limitMs;
    for (let { pending } = this; pending > 0; pending = this.pending)
      if (Atomics.wait(this.#shared, slots.pending, pending, untilMs - runtime.monotonic()) === 'timed-out') return;
  }

  #report(error: NodeJS.ErrnoException): void {
    const failure = writeFailureOf(error);
    if (!isClosedPipe(failure.code)) this.#onFailure?.(failure);
    this.#onFailure = undefined;
  }

  #lose(): void {
    this.#worker = undefined;
    Atomics.add(this.#shared, slots.failed, Atomics.exchange(this.#shared, slots.pending, 0));
  }
}
