import type { StatusReport } from '../values.ts';

/** The number of reservations that are named: as many as fit in a line. */
export const reservationsDescribed = 3;

/**
 * For whom a pool's seats are reserved: "2 reserved for group design, 1 for user ann". Undefined if none is reserved,
 * or if the names are masked.
 */
export function describeReservations({
  reserved = 0,
  reservations = [],
}: StatusReport['pools'][number]): string | undefined {
  const shown = reservations.slice(0, reservationsDescribed).filter(({ name }) => name !== '***');
  if (shown.length === 0) return undefined;
  const rest = shown.reduce((left, { count }) => left - count, reserved);
  const texts = shown.map(({ by, name, count }, at) => `${count}${at === 0 ? ' reserved' : ''} for ${by} ${name}`);
  return [...texts, ...(rest > 0 ? [`${rest} for others`] : [])].join(', ');
}
