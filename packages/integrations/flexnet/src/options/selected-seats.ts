import { pluralForm } from '@lic/runtime/internal/text';
import { readDate } from '../license/dates.ts';
import { expiryOf, startOf } from '../license/periods.ts';
import type { Seats } from '../license/seats.ts';
import { compareDecimal, isVersion } from '../license/versions.ts';

/** The seats of a feature that a line applies to. FlexNet keeps the seats of license lines apart; a policy can't. */
export interface Selection {
  readonly feature: string;
  readonly selected: readonly Seats[];
  readonly others: readonly Seats[];
}

/** Keywords whose values a condition compares as text. */
const textKeys = /^(?:HOSTID|KEY|SIGN2?|ISSUER|NOTICE|VENDOR_STRING|(?:DIST|USER|ASSET|VENDOR)_INFO|SN)$/;

/**
 * Reads conditions such as `VERSION=2.0`, all of which seats must meet. Undefined if one has a keyword that can't be
 * checked against a license file.
 */
export function readConditions(text: string): ((seats: Seats) => boolean) | undefined {
  const tests = (text === '' ? [] : text.split(/[\s:](?=\w+=)/)).map(readCondition);
  return tests.every((test) => test !== undefined) ? (seats) => tests.every((test) => test(seats)) : undefined;
}

function readCondition(text: string): ((seats: Seats) => boolean) | undefined {
  const key = text.slice(0, text.indexOf('=')).toUpperCase();
  const value = text.slice(key.length + 1).trim();
  if (key === 'VERSION') return isVersion(value) ? ({ version }) => compareDecimal(version, value) === 0 : undefined;
  if (key === 'EXPDATE') {
    const date = readDate(value);
    return date === undefined ? undefined : ({ entry }) => (entry.expiresAt ?? 'permanent') === date;
  }
  if (!textKeys.test(key)) return undefined;
  const keys = key === 'KEY' || key === 'SIGN' ? ['SIGN', 'LICENSE_KEY'] : [key];
  // A signature may also stand within AUTH={ … }.
  const isInAuth = ({ entry }: Seats) =>
    key === 'SIGN' && value !== '' && folded(entry.attributes.get('AUTH')?.value)?.includes(folded(value)!) === true;
  return (seats) =>
    keys.some((one) => folded(seats.entry.attributes.get(one)?.value) === folded(value)) || isInAuth(seats);
}

const folded = (text: string | undefined) => text?.replaceAll(/\s/g, '').toLowerCase();

/** The number of seats today. If none is valid, or today is not known, the most on any day. Infinite if uncounted. */
export function countOf(seats: readonly Seats[], today = ''): number {
  const countOn = (day: string): number =>
    seats
      .filter((one) => startOf(one) <= day && day <= expiryOf(one))
      .reduce((sum, { count }) => sum + (count === 'uncounted' ? Infinity : count), 0);
  const current = today === '' ? 0 : countOn(today);
  return current > 0
    ? current
    : [...new Set(seats.map(startOf))].reduce((most, day) => Math.max(most, countOn(day)), 0);
}

/** `25 seats`, or with an adjective `25 open seats`. */
export function seatsText(seats: readonly Seats[], adjective = '', today = ''): string {
  const count = countOf(seats, today);
  return [count === Infinity ? 'uncounted' : count, adjective, pluralForm(count, 'seat')].filter(Boolean).join(' ');
}
