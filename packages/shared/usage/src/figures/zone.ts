import { LicError } from '@lic/interfaces';
import type { TimeSpan } from '../records/selection.ts';
import { quarterMs } from '../tracking/tracker.ts';

const aheadMsMax = 14 * 3_600_000;

/** The days and hours of a time zone. */
export class Zone {
  /** Undefined for UTC, since loading the time zones takes longer than most queries. */
  readonly #format: Intl.DateTimeFormat | undefined;

  /** Throws `BAD_MESSAGE` for an unknown name. */
  constructor(timeZone: string) {
    try {
      if (timeZone !== 'UTC') this.#format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
    } catch (cause) {
      const message = `${JSON.stringify(timeZone)} is not a time zone: expected a name such as Europe/Berlin.`;
      throw new LicError('BAD_MESSAGE', message, { cause });
    }
  }

  /** How far the zone's clocks are ahead of UTC. */
  offsetMs(atMs: number): number {
    const [, sign = '+', hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(this.#format?.format(atMs) ?? '') ?? [];
    return (sign === '+' ? 60_000 : -60_000) * (60 * Number(hours) + Number(minutes));
  }

  /** `day` as `2026-12-17`; `weekday` from 0, which is Monday. */
  at(ms: number): { readonly day: string; readonly weekday: number; readonly hour: number } {
    const local = new Date(ms + this.offsetMs(ms));
    const day = local.toISOString().slice(0, -'T00:00:00.000Z'.length);
    return { day, weekday: (local.getUTCDay() + 6) % 7, hour: local.getUTCHours() };
  }

  /** When the given day, or the day `later` days after it, begins in this zone. A timestamp is returned unchanged. */
  startMs(dayOrTimestamp: string, later = 0): number {
    if (dayOrTimestamp.includes('T')) return Date.parse(dayOrTimestamp);
    const inUtcMs = Date.parse(dayOrTimestamp) + later * 86_400_000;
    let ms = inUtcMs - aheadMsMax;
    while (ms + this.offsetMs(ms) < inUtcMs) ms += quarterMs;
    return ms;
  }
}

/** The first and the last day of a query, or instants, and the zone of the days. */
export interface Range {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly zone?: string | undefined;
}

/** Throws `BAD_MESSAGE` for an unknown time zone, or if the range ends before it begins. */
export function spanOf({ from, to, zone: name = 'UTC' }: Range): TimeSpan {
  const zone = new Zone(name);
  const fromMs = from === undefined ? Number.NEGATIVE_INFINITY : zone.startMs(from);
  const toMs = to === undefined ? Number.POSITIVE_INFINITY : zone.startMs(to, 1);
  if (fromMs >= toMs)
    throw new LicError('BAD_MESSAGE', `Invalid period: the end (${to}) is earlier than the start (${from}).`);
  return { fromMs, toMs };
}
