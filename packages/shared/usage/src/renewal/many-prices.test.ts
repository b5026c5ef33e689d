import type { Price } from '@lic/core';
import { expect, it } from 'vitest';
import { CapacityReport } from '../queries/capacity-report.ts';
import { msAt, Story } from '../testing/records.ts';
import { advise } from './advise.ts';

it('looks at each price a few times, however many features there are', () => {
  const names = Array.from({ length: 100 }, (_, at) => `f${at}`);
  const report = new CapacityReport({ nowMs: msAt(24 * 30) });
  for (const record of new Story().license(0, ...names.map((name) => ({ name, count: 1 }))).records)
    report.take(record);
  let looks = 0;
  const priceOf = (name: string): Price => ({
    line: 1,
    amount: 100,
    per: 'year',
    get feature() {
      looks++;
      return name;
    },
  });
  const { features } = advise(report.end(), { currency: 'EUR', features: names.map(priceOf) });
  expect(features.map(({ advice }) => advice?.centsPerYear)).toEqual(names.map(() => -10_000));
  expect(looks).toBeLessThan(10 * names.length);
});
