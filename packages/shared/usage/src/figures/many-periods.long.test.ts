import { expect, it } from 'vitest';
import { CapacityReport } from '../queries/capacity-report.ts';
import { msAt, Story } from '../testing/records.ts';
import { usedPeriodsMax } from './usage-figures.ts';

it('refuses a report with too many days of use, and gives it by month', () => {
  const features = Array.from({ length: 500 }, (_, at) => ({ name: `f${at}`, count: 1 }));
  const story = new Story().license(0, ...features);
  for (const { name } of features) story.hold([1], 'ann', name);
  const { records } = story;
  const reportPer = (per: 'day' | 'month') => {
    const nowMs = msAt(24 * (usedPeriodsMax / features.length + 1));
    const report = new CapacityReport({ nowMs, per, detail: 'used', isWhole: true });
    for (const record of records) report.take(record);
    return report.end();
  };
  expect(() => reportPer('day')).toThrow('Report per month or year, or select a shorter period or fewer features.');
  expect(reportPer('month').features).toHaveLength(features.length);
});
