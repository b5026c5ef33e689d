import { endText } from '@lic/core/internal';

/**
 * A time up to this long after an expiry is recorded, which makes the expiry final, ms. A later time is refused too,
 * but not recorded, because it may come from a wrong clock (guarantee L7 Borrowed seats).
 */
export const recordedPastEndMsMax = 30 * 86_400_000;

/** The day of a time, such as `2026-12-31 UTC`. The user's calendar may show another day. */
export const dayText = (atMs: number): string => `${new Date(atMs).toISOString().slice(0, 10)} UTC`;

/** Builds the message for a date far past an expiry, which may also mean that the clock is wrong. */
export function expiredOrWrongClock(what: string, endMs: number, wallMs: number): string {
  return `The ${what} is valid until ${endText(endMs)}, but this machine's date is ${dayText(wallMs)}. Either the ${what} has expired, or the clock is wrong.`;
}
