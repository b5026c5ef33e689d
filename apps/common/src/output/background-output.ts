// Output of processes that serve or hold seats. They must never wait for a reader, or they would miss heartbeats.

import { runtime } from '@lic/runtime';
import { plural } from '@lic/runtime/internal/text';
import { LineBuffer, type LineBufferOptions } from './line-buffer.ts';
import type { WriteFailure } from './write-failure.ts';
import { WriterThread } from './writer-thread.ts';

/** How long an exiting process waits for the reader of one output. */
const exitWaitMs = 2_000;

type OnFailure = (failure: WriteFailure) => void;

interface OutputOptions extends Partial<LineBufferOptions> {
  /** Called for the first write that fails, unless the reader has closed its pipe. */
  readonly onFailure?: OnFailure;
  /** Called during the exit if the reader has not taken the last lines. It may call {@link writeOnce}. */
  readonly onUnwritten?: () => void;
}

const threads: WriterThread[] = [];
const exitSteps: (() => void)[] = [];

/** Opens standard output (1) or standard error (2) for writes that never block. */
export function backgroundOutput(descriptor: 1 | 2, options: OutputOptions = {}): LineBuffer {
  const { gapLine = plainGapLine, keepAlive = false, onUnwritten, onFailure } = options;
  const thread = startThread(descriptor, onFailure);
  const buffer = new LineBuffer(thread, runtime, { gapLine, keepAlive });
  exitSteps.push(() => {
    buffer.flush();
    thread.finish(exitWaitMs);
    if (thread.pending > 0 || thread.failed > 0) onUnwritten?.();
  });
  return buffer;
}

/** Writes one text to a descriptor or a new file, and keeps no thread. */
export function writeOnce(target: number | string, text: string, onFailure?: OnFailure): void {
  const thread = startThread(target, onFailure);
  thread.write(text);
  thread.end();
  exitSteps.push(() => thread.finish(exitWaitMs));
}

/**
 * Ends this process by a signal, because Node's exit waits for every thread, even one that is stuck in a system call.
 * Service managers take SIGTERM for a clean stop, and SIGKILL for a failure.
 */
export function exitWithoutThreads(code: number): void {
  const signal = code === 0 ? 'SIGTERM' : 'SIGKILL';
  process.removeAllListeners(signal).kill(process.pid, signal);
}

const plainGapLine = (dropped: number): string => `lic: ${plural(dropped, 'line')} of output dropped so far\n`;

function startThread(target: number | string, onFailure?: OnFailure): WriterThread {
  if (threads.length === 0) process.prependOnceListener('exit', finishAll);
  const thread = new WriterThread(target, onFailure);
  threads.push(thread);
  return thread;
}

function finishAll(code: number): void {
  for (const step of exitSteps) step();
  if (threads.some(({ pending }) => pending > 0)) exitWithoutThreads(code);
}
