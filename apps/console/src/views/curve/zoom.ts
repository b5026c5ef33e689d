import { minuteMs } from '@lic/runtime/internal/durations';

/** A range of time, without its end. */
export interface Range {
  readonly fromMs: number;
  readonly toMs: number;
}

const spanMsMin = 15 * minuteMs;

/** Rounds a range to minutes, the servers' shortest step, and moves and shortens it to lie within `bounds`. */
export function fitted({ fromMs, toMs }: Range, bounds: Range): Range {
  const spanMs = Math.max(spanMsMin, Math.round((toMs - fromMs) / minuteMs) * minuteMs);
  const startMs = Math.round((fromMs + toMs - spanMs) / 2 / minuteMs) * minuteMs;
  const from = Math.max(bounds.fromMs, Math.min(startMs, bounds.toMs - spanMs));
  return { fromMs: from, toMs: Math.min(bounds.toMs, from + spanMs) };
}

/** Moves the start and the end of a range by these multiples of its length. */
export function moved({ fromMs, toMs }: Range, start: number, end: number): Range {
  return { fromMs: fromMs + start * (toMs - fromMs), toMs: toMs + end * (toMs - fromMs) };
}

/** The days from `first` to `last` in the user's zone. Both are written as `2026-12-17`. */
export function rangeOfDays(first: string, last = first): Range {
  const end = new Date(`${last}T00:00`);
  return { fromMs: Date.parse(`${first}T00:00`), toMs: end.setDate(end.getDate() + 1) };
}

/** A range in a URL: an interval of ISO 8601. */
export const zoomText = ({ fromMs, toMs }: Range): string =>
  [fromMs, toMs].map((ms) => `${new Date(ms).toISOString().slice(0, 16)}Z`).join('/');

/** Undefined if the text is no range that overlaps `bounds`. */
export function parseZoom(text: string | undefined, bounds: Range): Range | undefined {
  const [fromMs = Number.NaN, toMs = Number.NaN] = text?.split('/').map(Date.parse) ?? [];
  const overlaps = fromMs < toMs && fromMs < bounds.toMs && bounds.fromMs < toMs;
  return overlaps ? { fromMs: Math.max(fromMs, bounds.fromMs), toMs: Math.min(toMs, bounds.toMs) } : undefined;
}
