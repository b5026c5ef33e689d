import { expect, it } from 'vitest';
import { forecast } from '../figures/forecast.ts';
import { patterns, scoreOf, trial } from '../testing/simulated-year.ts';

/** Each week has ten requests with every need up to its peak. */
const forecastOf = (weeks: number, peakOf: (week: number) => number) => {
  const needsOf = (week: number) => new Map(Array.from({ length: peakOf(week) }, (_, at) => [at + 1, 10]));
  return forecast(new Map(Array.from({ length: weeks }, (_, week) => [week, needsOf(week)])), 1);
};

it('keeps a wider margin if the weeks differ, and if they are few', () => {
  const uneven = (week: number) => (week % 2 === 0 ? 10 : 30);
  expect(forecastOf(10, uneven).margin).toBeGreaterThan(forecastOf(10, () => 30).margin);
  expect(forecastOf(4, uneven).margin).toBeGreaterThan(forecastOf(10, uneven).margin);
});

it('continues growth, but not that of a few weeks, nor a decline', () => {
  expect(forecastOf(20, (week) => 21 + week).expected).toBeGreaterThan(50);
  expect(forecastOf(8, (week) => 21 + week).expected).toBe(28);
  expect(forecastOf(20, (week) => 40 - week).expected).toBe(40);
});

// forecast.long.test.ts has the whole test. In these small pools, one seat is a tenth of the cost.
it('advises counts from half a year that mostly meet the target in the next', { tags: 'slow' }, () => {
  const { met, extra } = scoreOf(
    patterns.map((pattern) => trial(pattern, 'small', 95, 4)),
    95,
  );
  expect(met).toBeGreaterThanOrEqual(3 / 4);
  expect(extra).toBeLessThan(0.3);
});
