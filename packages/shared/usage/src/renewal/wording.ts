import { hourMs } from '@lic/runtime/internal/durations';
import { pluralForm } from '@lic/runtime/internal/text';

/** `toLocaleString` would look up the locale for each of thousands of features. */
const numbers = new Intl.NumberFormat('en-US');

export const numberText = (count: number): string => numbers.format(count);

/** `1 seat`, `1,200 seats`. */
export const countText = (count: number, one: string, many?: string): string =>
  `${numberText(count)} ${pluralForm(count, one, many)}`;

export const peopleText = (count: number): string => countText(count, 'person', 'people');

/** `40 min`, `2.5 h`, `31 h`. */
export function hoursText(ms: number): string {
  if (ms < hourMs) return `${Math.max(1, Math.round(ms / 60_000))} min`;
  return `${Number((ms / hourMs).toFixed(ms < 10 * hourMs ? 1 : 0))} h`;
}

export const percentText = (percent: number): string => `${percent}%`;

/** What the count of a feature counts. */
export const unitOf = (kind: string): string => (kind === 'tokens' ? 'token' : kind === 'metered' ? 'unit' : 'seat');
