import type { Runtime } from '@lic/interfaces';
import { setAnswerTimeout } from '@lic/runtime/internal/blocked-time';
import { onAbort } from '../../calls/aborts.ts';

/**
 * Waits for `done`, for at most `ms` besides the time in which this thread is blocked. Unlike an automatic request, the
 * wait keeps the process alive.
 */
export async function waitAtMost(
  runtime: Runtime,
  done: Promise<unknown>,
  ms: number,
  signal?: AbortSignal,
): Promise<void> {
  // A source reports a signal of the wrong type.
  const abort = signal instanceof AbortSignal ? signal : undefined;
  abort?.throwIfAborted();
  await new Promise<void>((resolve) => {
    const end = (): void => {
      timer.cancel();
      unlisten?.();
      resolve();
    };
    const timer = setAnswerTimeout(runtime, ms, end);
    const unlisten = abort && onAbort(abort, end);
    void done.then(end);
  });
  abort?.throwIfAborted();
}

/** Waits for `done`, for at most `ms` of real time, since a product that closes its client wants to exit. */
export function waitWhileClosing(runtime: Runtime, done: Promise<unknown>, ms: number): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      resolve();
    };
    const timer = runtime.setTimer(ms, end);
    void done.then(end);
  });
}
