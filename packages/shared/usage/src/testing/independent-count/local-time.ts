const quarterMs = 15 * 60_000;
const weekdays = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];

/** Zones with changes of the clocks, with offsets of half and quarter hours, and a day ahead. */
export const zones = [
  'UTC',
  'Europe/Berlin',
  'America/St_Johns',
  'Asia/Kathmandu',
  'Australia/Lord_Howe',
  'Pacific/Kiritimati',
];

/** What a calendar and a clock on the wall show. `hourOfWeek` counts from Monday. */
export interface LocalTime {
  readonly day: string;
  readonly hourOfWeek: number;
}

const known = new Map<string, LocalTime>();
const formats = new Map<string, Intl.DateTimeFormat>();

export function localTime(timeZone: string, atMs: number): LocalTime {
  const key = `${timeZone} ${Math.floor(atMs / quarterMs)}`;
  if (!known.has(key)) {
    const fields = { year: 'numeric', month: '2-digit', day: '2-digit', weekday: 'short', hour: 'numeric' } as const;
    if (!formats.has(timeZone))
      formats.set(timeZone, new Intl.DateTimeFormat('en', { timeZone, hourCycle: 'h23', ...fields }));
    const [, weekday = '', month, day, year, hour] = /(\w+), (\d+)\/(\d+)\/(\d+), (\d+)/.exec(
      formats.get(timeZone)!.format(atMs),
    )!;
    known.set(key, { day: `${year}-${month}-${day}`, hourOfWeek: 24 * weekdays.indexOf(weekday) + Number(hour) });
  }
  return known.get(key)!;
}

/** The first instant of the local day that has `atMs` (`-1`), or of the next day (`1`). */
export function midnightMs(timeZone: string, atMs: number, direction: -1 | 1): number {
  let ms = atMs - (atMs % quarterMs);
  while (localTime(timeZone, ms).day === localTime(timeZone, atMs).day) ms += direction * quarterMs;
  return direction === 1 ? ms : ms + quarterMs;
}
