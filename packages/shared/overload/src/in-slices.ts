import type { Clock } from './clock.ts';
import { limits } from './limits.ts';

/**
 * Runs work in time slices of several steps, and awaits `pause` between them, which by default lets the event loop run
 * once. Throws what the work throws.
 */
export async function inSlices<Result>(
  clock: Clock,
  work: Iterator<void, Result>,
  sliceMsMax: number = limits.lowPriority.sliceMsMax,
  pause: () => Promise<void> = () => new Promise((resolve) => void clock.setTimer(0, resolve)),
): Promise<Result> {
  for (;;) {
    const beganMs = clock.monotonic();
    do {
      const step = work.next();
      if (step.done === true) return step.value;
    } while (clock.monotonic() - beganMs < sliceMsMax);
    await pause();
  }
}
