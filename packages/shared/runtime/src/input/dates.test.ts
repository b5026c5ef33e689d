import fc from 'fast-check';
import { expect, it } from 'vitest';
import { readDate } from './dates.ts';

it.each([
  ['2027-01-02', '2027-01-02'],
  [' 2027/1/2 ', '2027-01-02'],
  ['24.12.2026', '2026-12-24'],
  ['12/24/2026', '2026-12-24'],
  ['1.1.2027', '2027-01-01'],
  ['2-jan-2027', '2027-01-02'],
  ['2. Januar 2027', '2027-01-02'],
  ['29 February 2028', '2028-02-29'],
  ['2-oct-2027:13:00', '2027-10-02T13:00'],
  ['2027-01-02 8:05', '2027-01-02T08:05'],
  ['2027-01-02T24:00Z', '2027-01-02T24:00Z'],
  ['2027-01-02 UTC', '2027-01-02T00:00Z'],
  ['2027-01-02 18:00:00.123456-0330', '2027-01-02T18:00:00.123456-03:30'],
  ['Jan 2, 2027 12:30 AM EST', '2027-01-02T00:30-05:00'],
  ['August 2, 2027, 6:00\u202fPM GMT+2', '2027-08-02T18:00+02:00'],
  ['Sat Jan  2 18:00:00 UTC 2027', '2027-01-02T18:00:00Z'],
  ['Sat Jan  2 18:00:00 +03 2027', '2027-01-02T18:00:00+03:00'],
])('reads %j as %s', (text, iso) => {
  expect(readDate(text)).toEqual({ iso });
});

it.each([
  ['2027-01-02 or 2027-02-01', ['02.01.2027', '2/1/2027 18:00', '02-01-2027']],
  ['no such day', ['2027-04-31', '2027-04-31T10:00Z', '31 April 2027', '29.02.2027', '2027-13-01']],
  ['invalid time', ['2027-01-02T25:00', '2027-01-02 10:61', '2027-01-02T10:00+25:00']],
  ['a different day of the week', ['Fri, 2 Jan 2027']],
  [
    'expected a date',
    ['', '5', '2027', '2027-01', 'Jan 2', '24.12.26', '18:00', 'week 2 2027', '2027-01-02 18:00 IST'],
  ],
  ['expected a date', ['2027-01-02'.padEnd(101)]],
])('says "%s" about %j', (problem, texts) => {
  for (const text of texts) expect(readDate(text), text).toEqual({ problem: expect.stringContaining(problem) });
});

it('reads every time as JavaScript prints it', () => {
  const property = fc.property(fc.integer({ min: 1e9, max: 4e9 }), (seconds) => {
    const date = new Date(seconds * 1000);
    for (const text of [date.toISOString(), date.toUTCString(), date.toString()])
      expect(new Date(readDate(text).iso ?? ''), text).toEqual(date);
  });
  fc.assert(property, { seed: 1 });
});

it('never takes a day for another, in either order of day and month', () => {
  const property = fc.property(fc.integer({ min: 1, max: 12 }), fc.integer({ min: 1, max: 31 }), (month, day) => {
    const meant = `2027-${String(month).padStart(2, '0')}-${String(day).padStart(2, '0')}`;
    for (const text of [`${day}.${month}.2027`, `${month}/${day}/2027`])
      expect([meant, undefined]).toContain(readDate(text).iso);
  });
  fc.assert(property, { seed: 1 });
});
