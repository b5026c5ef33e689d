// Output of processes that serve or hold seats. They must never wait for a reader, or they would miss heartbeats.
import { plural } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { LineBuffer, type LineBufferOptions } from './line-buffer.ts';
import { WriterThread } from './writer-thread.ts';

/** How long an exiting process waits for the reader of one output. */
const exitWaitMs = 2_000;

interface OutputOptions extends Partial<LineBufferOptions> {
  /** Called during the exit if the reader has not taken the last lines. It may call {@link writeOnce}. */
  readonly onUnwritten?: () => void;
}

const threads: WriterThread[] = [];
const exitSteps: (() => void)[] = [];

/** Opens standard output (1) or standard error (2) for writes that never block. */
export function backgroundOutput(descriptor: 1 | 2, options: OutputOptions = {}): LineBuffer {
  const { gapLine = plainGapLine, keepAlive = false, onUnwritten } = options;
  const thread = startThread(descriptor);
  const buffer = new LineBuffer(thread, runtime, { gapLine, keepAlive });
  exitSteps.push(() => {
    buffer.flush();
    thread.finish(exitWaitMs);
    if (thread.pending > 0 || thread.failed > 0) onUnwritten?.();
  });
  return buffer;
}

/** Writes one text to a descriptor or a new file, and keeps no thread. */
export function writeOnce(target: number | string, text: string): void {
  const thread = startThread(target);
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

function startThread(target: number | string): WriterThread {
  if (threads.length === 0) process.prependOnceListener('exit', finishAll);
  const thread = new WriterThread(target);
  threads.push(thread);
  return thread;
}

function finishAll(code: number): void {
  for (const step of exitSteps) step();
  if (threads.some(({ pending }) => pending > 0)) exitWithoutThreads(code);
}
