import { dayMs, minuteMs } from '@lic/runtime/internal/durations';
import { countText, numberText } from './numbers.ts';

export const userZone = browserZone();

/** A browser that doesn't know the system's zone reports none, or `Etc/Unknown`, which it then rejects. */
function browserZone(): string {
  try {
    const { timeZone = 'UTC' } = new Intl.DateTimeFormat('en').resolvedOptions();
    new Intl.DateTimeFormat('en', { timeZone }).format();
    return timeZone;
  } catch {
    return 'UTC';
  }
}

const styles = {
  time: ['en-GB', { hour: '2-digit', minute: '2-digit' }],
  dayName: ['en-GB', { weekday: 'short' }],
  // Swedish dates are those of ISO 8601.
  date: ['sv-SE', { dateStyle: 'short' }],
} satisfies Record<string, [string, Intl.DateTimeFormatOptions]>;

/** Creating a format takes far longer than using it. */
const formats = new Map<string, Intl.DateTimeFormat>();

export function timeText(ms: number, style: keyof typeof styles, timeZone: string): string {
  const key = `${style} ${timeZone}`;
  const [locale, options] = styles[style];
  const format = formats.get(key) ?? new Intl.DateTimeFormat(locale, { ...options, timeZone });
  formats.set(key, format);
  return format.format(ms);
}

/** A moment in a zone and in UTC. The day in UTC is left out if it is the same. */
export function momentTexts(ms: number, zone = userZone): { local: string; utc: string } {
  const [day, utcDay] = [timeText(ms, 'date', zone), timeText(ms, 'date', 'UTC')];
  const [time, utcTime] = [timeText(ms, 'time', zone), timeText(ms, 'time', 'UTC')];
  if (time === utcTime) return { local: `${day} ${time}`, utc: 'UTC' };
  return { local: `${day} ${time}`, utc: `${day === utcDay ? '' : `${utcDay} `}${utcTime} UTC` };
}

/** The date in the user's zone, as `2026-12-17`. */
export function dayOf(date: Date): string {
  return new Date(date.getTime() - date.getTimezoneOffset() * minuteMs).toISOString().slice(0, 10);
}

/**
 * A length of time in hours and minutes. Sums of working time are not shown in days, which would be mistaken for
 * working days.
 */
export function durationText(ms: number): string {
  if (ms > 0 && ms < minuteMs) return 'under 1 min';
  const minutes = Math.floor(ms / minuteMs);
  if (minutes < 60) return `${minutes} min`;
  if (minutes % 60 === 0 || ms >= dayMs) return `${numberText(Math.round(minutes / 60))} h`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** The time between two moments. The user's clock may be behind that of the servers, so it can come out negative. */
export function elapsedText(ms: number): string {
  return ms < 2 * dayMs ? durationText(Math.max(1, ms)) : countText(Math.floor(ms / dayMs), 'day');
}
