/** The longest delay of a JavaScript timer. A longer one would fire immediately. */
const delayMsMax = 2 ** 31 - 1;

export const clockNow = (): number => Date.now();

/** Milliseconds since the start of the process or page. */
export const clockMonotonic = (): number => performance.now();

/**
 * Platforms compute timers in whole milliseconds, by a clock that may lag one more. By the monotonic clock a timer may
 * fire this much too early.
 */
const platformErrorMs = 2;

/**
 * Converts a delay for `setTimeout`, so that it never fires early. Negative ones and NaN count as 0, too long ones as
 * the longest.
 */
export function clampDelayMs(delayMs: number): number {
  if (!(delayMs > 0)) return 0;
  return Math.min(Math.ceil(delayMs) + platformErrorMs, delayMsMax);
}
