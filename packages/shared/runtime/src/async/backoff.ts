/** The first and the longest pause of an exponential backoff. The unit is the caller's, and so is any jitter. */
export interface BackoffRange {
  readonly min: number;
  readonly max: number;
}

/** The pause after `retries` earlier retries: `min` before the first one, and then twice as long each time. */
export function backoff(retries: number, { min, max }: BackoffRange): number {
  return Math.min(min * 2 ** retries, max);
}

/** The same series, for a caller that stores its last pause instead of a count. `last` is 0 before the first pause. */
export function backoffAfter(last: number, { min, max }: BackoffRange): number {
  return Math.min(Math.max(2 * last, min), max);
}
