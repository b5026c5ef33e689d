import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { msAt } from '../testing/records.ts';
import { HoldTimes } from './hold-times.ts';

/** Each entry is a number of holds, the hour at which they begin, and their hours. */
function timesOf(...holds: (readonly [number, number, number])[]): HoldTimes {
  const times = new HoldTimes();
  for (const [count, hour, hours] of holds)
    for (let at = 0; at < count; at++) times.add(msAt(hour), msAt(hour + hours));
  return times;
}

const hoursAt = (times: HoldTimes, hour: number) =>
  Array.from({ length: 100 }, () => times.sampleMs(msAt(hour)) / hourMs);

it('keeps the hours of the day apart, and assumes an hour without any hold', () => {
  const times = timesOf([20, 9, 0.25], [20, 19, 3]);
  expect([9, 12, 19, 26].map((hour) => [...new Set(hoursAt(times, hour))])).toEqual([[0.25], [0.25], [3], [3]]);
  expect(timesOf().sampleMs(msAt(9))).toBe(hourMs);
});

it('gives a forgotten seat only its share, and at most a week', () => {
  expect(hoursAt(timesOf([99, 9, 0.25], [1, 9, 1_000]), 9).filter((hours) => hours !== 0.25)).toEqual([168]);
});

it('forgets old holds', () => {
  expect(new Set(hoursAt(timesOf([2_000, 9, 8], [2_000, 9, 0.25]), 9))).toEqual(new Set([0.25]));
});

it('goes on alike after it was stored', () => {
  const times = timesOf([300, 9, 1], [70, 9, 5]);
  times.sampleMs(msAt(9));
  expect(hoursAt(new HoldTimes(JSON.parse(JSON.stringify(times.store()))), 9)).toEqual(hoursAt(times, 9));
});
