import { hourMs } from '@lic/runtime/internal/durations';

/**
 * An hour of an earlier day, in the time zone of this machine: whoever looks at the demo sees work in their own office
 * hours.
 */
export function localMs(nowMs: number, daysAgo: number, hour: number): number {
  const today = new Date(nowMs);
  return new Date(today.getFullYear(), today.getMonth(), today.getDate() - daysAgo).getTime() + hour * hourMs;
}

/** The local weekday of an earlier day; 0 is Sunday. */
export function weekdayOf(nowMs: number, daysAgo: number): number {
  return new Date(localMs(nowMs, daysAgo, 12)).getDay();
}
