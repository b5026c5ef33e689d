import type { Runtime, Timer } from '@lic/interfaces';

/** A timer that is this late shows that the process was stalled, ms. */
export const stalledTimerMs = 50;

/**
 * Starts the timeout for a peer's answer. After a stall of this process, overdue timers run before sockets are read, so
 * the answer may be waiting. The peer then gets the lost time once more, up to `limitMs`.
 */
export function setAnswerTimer(runtime: Runtime, limitMs: number, onTimeout: () => void): Timer {
  const dueMs = runtime.monotonic() + limitMs;
  let timer = runtime.setTimer(limitMs, () => {
    const lateMs = runtime.monotonic() - dueMs;
    if (lateMs > stalledTimerMs) timer = runtime.setTimer(Math.min(lateMs, limitMs), onTimeout);
    else onTimeout();
  });
  return { cancel: () => timer.cancel() };
}
