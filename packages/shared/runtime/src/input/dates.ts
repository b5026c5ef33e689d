/** A parsed date in ISO 8601, or the reason why the text is not a date. */
export type DateReading =
  | { readonly iso: string; readonly problem?: undefined }
  | { readonly iso?: undefined; readonly problem: string };

const dateCharsMax = 100;
const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

/** The zones that RFC 5322 names, in hours behind UTC. */
const zones: Readonly<Record<string, number>> = { edt: 4, est: 5, cdt: 5, cst: 6, mdt: 6, mst: 7, pdt: 7, pst: 8 };

const timePattern = /(?:^|[\s,t]|(?<=\d{4}):)(\d\d?):(\d\d)(:\d\d(?:\.\d+)?)?(?:\s*([ap])m)?/;
const zonePattern = /(?<![a-z])(?:z|utc?|gmt|[ecmp][sd]t)(?![a-z])/;
const offsetPattern = /^\s*(?:utc?|gmt)?\s*([+-])(\d\d?)(?::?(\d\d))?(?!\d)/;

const unknownForm = { problem: 'expected a date such as 2026-12-24, or a time such as 2026-12-24T18:00Z' };

/**
 * Reads a date that a person wrote, such as `2026-12-24`, `24.12.2026` or `Dec 24, 2026 6:00 PM UTC`. The result has a
 * time and a zone only if the text has. Unlike `Date.parse`, it guesses no year and no order of day and month, and does
 * not take 31 April for 1 May.
 */
export function readDate(text: string): DateReading {
  if (text.length > dateCharsMax) return unknownForm;
  // JavaScript prints the zone's name in parentheses after its offset.
  const written = text.toLowerCase().replace(/(?<=[+-]\d{4}) \(.*\)$/, '');
  const time = timePattern.exec(written);
  const [before, after] = time
    ? [written.slice(0, time.index), written.slice(time.index + time[0].length)]
    : ['', written];
  const { zone, rest } = takeZone(after);
  const day = readDay(`${before} ${rest}`);
  if (day.iso === undefined || (time === null && zone === '')) return day;
  const iso = `${day.iso}T${time === null ? '00:00' : timeOfDay(time)}${zone}`;
  return Number.isNaN(Date.parse(iso)) ? { problem: 'invalid time or time zone' } : { iso };
}

function timeOfDay([, hours, minutes, seconds = '', half]: RegExpExecArray): string {
  const hour = Number(hours);
  const ofDay = half === undefined || hour > 12 ? hour : (hour % 12) + (half === 'p' ? 12 : 0);
  return `${twoDigits(ofDay)}:${minutes}${seconds}`;
}

/** The zone in ISO 8601, which is empty if there is none, and the text without it. */
function takeZone(text: string): { readonly zone: string; readonly rest: string } {
  const [offset, sign, hours = '', minutes = '00'] = offsetPattern.exec(text) ?? [];
  if (offset !== undefined) return { zone: `${sign}${twoDigits(hours)}:${minutes}`, rest: text.slice(offset.length) };
  const [name] = zonePattern.exec(text) ?? [];
  if (name === undefined) return { zone: '', rest: text };
  const behind = zones[name];
  return { zone: behind === undefined ? 'Z' : `-${twoDigits(behind)}:00`, rest: text.replace(zonePattern, ' ') };
}

function readDay(text: string): DateReading {
  const words: string[] = text.match(/\d+|[a-z]+|[^\s,./-]/g) ?? [];
  const weekday = weekdays.indexOf(words[0]?.slice(0, 3) ?? '');
  const readings = readingsOf(weekday === -1 ? words : words.slice(1));
  if (readings.length === 0) return unknownForm;
  const [iso, other] = new Set(readings.filter(exists));
  if (iso === undefined) return { problem: 'there is no such day' };
  if (other !== undefined) return { problem: `it may mean ${iso} or ${other}: use one of these forms` };
  return weekday === -1 || weekday === new Date(iso).getUTCDay()
    ? { iso }
    : { problem: `${iso} falls on a different day of the week` };
}

/** Each day that the words may stand for, whether it exists or not. */
function readingsOf(words: readonly string[]): readonly string[] {
  const year = [words[0], words[2]].find((word = '') => /^\d{4}$/.test(word));
  const [first, second] = words.filter((word) => /^\d\d?$/.test(word));
  if (words.length !== 3 || year === undefined || first === undefined) return [];
  const dayOf = (month: string | number, day: string) => `${year}-${twoDigits(month)}-${twoDigits(day)}`;
  if (second !== undefined)
    return year === words[0] ? [dayOf(first, second)] : [dayOf(second, first), dayOf(first, second)];
  const month = months.findIndex((name) => words.some((word) => word.startsWith(name)));
  return month === -1 ? [] : [dayOf(month + 1, first)];
}

function exists(day: string): boolean {
  const ms = Date.parse(`${day}T00:00Z`);
  return !Number.isNaN(ms) && new Date(ms).toISOString().startsWith(day);
}

const twoDigits = (value: string | number): string => String(value).padStart(2, '0');
