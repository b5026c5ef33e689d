// Preloaded into `lic`: shortens the wait after a recovery from the hold of the default lease to that of a lease of 10 s.
// That is safe for a license whose features all have this lease. No other timer has the same delay.
const defaultHoldMs = 361_000;
const shortHoldMs = 13_000;
/** The runtime adds a little to each delay. */
const toleranceMs = 10;

const realSetTimeout = globalThis.setTimeout;
globalThis.setTimeout = (callback, delayMs, ...rest) =>
  realSetTimeout(callback, Math.abs(delayMs - defaultHoldMs) < toleranceMs ? shortHoldMs : delayMs, ...rest);
