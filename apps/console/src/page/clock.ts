import type { Runtime } from '@lic/interfaces';
import { signal } from '@preact/signals';
import { isPaused } from './pause.ts';

const tickMs = 10_000;

/** The browser's clock. `@lic/runtime` starts a worker in a hidden page, which the Content-Security-Policy forbids. */
export const clock: Pick<Runtime, 'now' | 'setTimer'> = {
  now: () => Date.now(),
  setTimer(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

/** The browser's randomness, for the same reason. */
export const random: Runtime['random'] = (bytes) => crypto.getRandomValues(new Uint8Array(bytes));

/** The time, for texts such as "for 5 min". */
export const nowMs = signal(clock.now());
setInterval(() => {
  if (!isPaused.value) nowMs.value = clock.now();
}, tickMs);
