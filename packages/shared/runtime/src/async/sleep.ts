import type { Runtime, TimerOptions } from '@lic/interfaces';

/** Options of {@link sleep}. */
export interface SleepOptions extends TimerOptions {
  /** Ends the sleep early. The promise then resolves too, so the caller checks the signal. */
  readonly signal?: AbortSignal | undefined;
}

/** Resolves after `forMs` on the runtime's monotonic clock. A sleep of 0 ms yields to the event loop. Never rejects. */
export function sleep(runtime: Pick<Runtime, 'setTimer'>, forMs: number, options?: SleepOptions): Promise<void> {
  const signal = options?.signal;
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const end = (): void => {
      timer.cancel();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = runtime.setTimer(forMs, end, options);
    signal?.addEventListener('abort', end);
  });
}
