/**
 * The real clock, timers and randomness for browsers.
 *
 * @packageDocumentation
 */
import type { Runtime } from '@lic/interfaces';
import { clampDelayMs, clockMonotonic, clockNow } from './clocks.ts';
import { type Page, pageTimers, workerAlarm } from './page-timers.ts';

const plainTimers: Runtime['setTimer'] = (delayMs, callback) => {
  const timer = setTimeout(callback, clampDelayMs(delayMs));
  return { cancel: () => clearTimeout(timer) };
};

let timers: Runtime['setTimer'] | undefined;
/**
 * Called with the first timer, so that an import has no effect. Workers have no document, and their timers are not
 * delayed.
 */
const chooseTimers = (): Runtime['setTimer'] => {
  const { document } = globalThis as { readonly document?: Page };
  return document === undefined ? plainTimers : pageTimers(document, workerAlarm);
};

/** The real {@link Runtime} of this page or worker. `keepAlive` has no effect. */
export const runtime: Runtime = {
  now: clockNow,
  monotonic: clockMonotonic,
  setTimer(delayMs, callback) {
    timers ??= chooseTimers();
    return timers(delayMs, callback);
  },
  random: (byteCount) => crypto.getRandomValues(new Uint8Array(byteCount)),
};
