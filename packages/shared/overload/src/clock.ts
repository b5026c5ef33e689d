/** The part of a `Runtime` (`@lic/interfaces`) that this package needs. */
export interface Clock {
  /** Milliseconds that never run backwards. */
  monotonic(): number;
  /** Calls `callback` once, after `delayMs`. With a delay of 0 it is called in the next event-loop iteration. */
  setTimer(delayMs: number, callback: () => void, options?: { readonly keepAlive?: boolean }): { cancel(): void };
}
