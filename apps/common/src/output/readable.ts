import { dayMs, hourMs, minuteMs } from '@lic/runtime/internal/durations';

const secondMs = 1_000;

/** A duration in its two largest units: `4 s`, `3 min`, `2 h 5 min`, `6 d 1 h`. */
export function spanText(ms: number): string {
  if (ms < minuteMs) return `${Math.max(0, Math.floor(ms / secondMs))} s`;
  if (ms < hourMs) return `${Math.floor(ms / minuteMs)} min`;
  const [large, largeUnit, small, smallUnit] = ms < dayMs ? [hourMs, 'h', minuteMs, 'min'] : [dayMs, 'd', hourMs, 'h'];
  const rest = Math.floor((ms % large) / small);
  return `${Math.floor(ms / large)} ${largeUnit}${rest === 0 ? '' : ` ${rest} ${smallUnit}`}`;
}

/** An ISO time to the minute, UTC: `2027-11-24 23:59 UTC`. */
export function momentText(iso: string): string {
  return `${iso.slice(0, 16).replace('T', ' ')} UTC`;
}
