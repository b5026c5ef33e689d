import { expect, it } from 'vitest';
import { durationText, elapsedText, momentTexts } from './times.ts';

it.each([
  ['2027-03-10T12:00Z', 'UTC', '2027-03-10 12:00', 'UTC'],
  ['2027-07-10T12:00Z', 'Europe/Berlin', '2027-07-10 14:00', '12:00 UTC'],
  ['2027-03-10T02:00Z', 'America/Los_Angeles', '2027-03-09 18:00', '2027-03-10 02:00 UTC'],
  ['2027-12-31T23:59Z', 'Europe/Berlin', '2028-01-01 00:59', '2027-12-31 23:59 UTC'],
])('writes %s in %s, with UTC beside it', (at, zone, local, utc) => {
  expect(momentTexts(Date.parse(at), zone)).toEqual({ local, utc });
});

it('writes durations in hours and minutes', () => {
  const texts = [0, 0.5, 59.9, 60, 125, 90_010].map((minutes) => durationText(minutes * 60_000));
  expect(texts).toEqual(['0 min', 'under 1 min', '59 min', '1 h', '2 h 5 min', '1,500 h']);
});

it("shows no negative time if the user's clock is behind", () => {
  expect(elapsedText(-5_000)).toBe('under 1 min');
});
