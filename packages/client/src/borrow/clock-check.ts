import { LicError } from '@lic/interfaces';

/** The largest difference from the servers' time that is not reported to the product, ms. */
export const clockDifferenceMsMax = 600_000;
/** The largest fraction of a borrow's duration that may be lost to a clock that is ahead. */
export const clockCostShareMax = 0.1;

/** When a requested borrow ends. */
export type BorrowEnd = { readonly inMs: number } | { readonly atMs: number };

/**
 * How far the wall clock is ahead of the servers' time, if that is worth reporting. Throws `CLOCK_AHEAD` if it would
 * cost too much of the borrow. Nothing unsigned may move a borrow's end, so the difference can't be compensated.
 */
export function checkClock(wallMs: number, serversMs: number, ends: BorrowEnd): number | undefined {
  const aheadMs = wallMs - serversMs;
  if (Math.abs(aheadMs) <= clockDifferenceMsMax) return undefined;
  const durationMs = 'inMs' in ends ? ends.inMs : ends.atMs - serversMs;
  // The servers deny an end in the past.
  if (durationMs <= 0 || aheadMs <= durationMs * clockCostShareMax) return aheadMs;
  const minutes = Math.round(aheadMs / 60_000);
  throw new LicError(
    'CLOCK_AHEAD',
    `This machine's clock is ${Math.floor(minutes / 60)} h ${minutes % 60} min ahead of the license servers, so the borrow would expire early. Correct the clock and borrow again. If the clock is right, retry in ten minutes: the servers may have just restarted after a long outage.`,
    { details: { aheadMs } },
  );
}
