import type { Runtime } from '@lic/interfaces';

/** Waits for `done`, for at most `ms`. Unlike an automatic request, the wait keeps the process alive. */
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
      abort?.removeEventListener('abort', end);
      resolve();
    };
    const timer = runtime.setTimer(ms, end);
    abort?.addEventListener('abort', end);
    void done.then(end);
  });
  abort?.throwIfAborted();
}
