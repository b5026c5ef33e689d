import { minuteMs } from '@lic/runtime/internal/durations';

const seconds = Array.from({ length: 60 }, (_, second) => String(second).padStart(2, '0'));
const milliseconds = Array.from({ length: 1000 }, (_, ms) => String(ms).padStart(3, '0'));
let minute = Number.NaN;
let minuteText = '';

/**
 * Formats UTC milliseconds in ISO 8601, as `Date.toISOString` does. The ledger writes a record with nearly every
 * command, and most are in the same minute as the one before. So only the minute is formatted by `Date`, and cached.
 */
export function instant(ms: number): string {
  const ofMinute = ms % minuteMs;
  const begun = ms - ofMinute;
  if (begun !== minute) {
    // `toISOString` throws if the time is out of range, so `minute` is set after it.
    minuteText = new Date(begun).toISOString().slice(0, -'00.000Z'.length);
    minute = begun;
  }
  return `${minuteText}${seconds[Math.floor(ofMinute / 1000)]}.${milliseconds[ofMinute % 1000]}Z`;
}
