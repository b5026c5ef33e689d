import { seededRandom } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { summaryCsv } from '../csv/summary-csv.ts';
import { CapacityReport } from '../queries/capacity-report.ts';
import { summaryWith } from '../testing/feature-rows.ts';
import { Story, timeAt } from '../testing/records.ts';
import { batch, desks, weeksOf } from '../testing/scarce-pools.ts';
import { cheapestCount, reportOn, serve } from '../testing/simulated-pool.ts';

describe('an account that starts 30 to 40 jobs each evening', () => {
  const jobs = (jobsPerHost = 1) => weeksOf(5, batch(seededRandom('evenings'), 40, { jobsPerHost }));

  it.each([
    ['give up', {}],
    ['retry', { retry: { everyMs: 1_200_000, forMs: 14_400_000 } }],
    ['queue', { waits: true }],
  ])('has a request for each host, if its jobs %s', { tags: 'slow' }, (_, reaction) => {
    const requests = jobs().map((job) => ({ ...job, ...reaction }));
    const { sizing } = reportOn(requests, 19, 99);
    expect(sizing?.present.servedPercent).toBeCloseTo(serve(requests, 19), 1);
    expect(sizing?.needed).toBe(cheapestCount(requests, 99));
  });

  it('gets a range, in the text and in CSV, unless the record has most of its demand', { tags: 'slow' }, () => {
    const use = reportOn(jobs(), 19, 99);
    const { low, high } = use.advice!.range!;
    expect(use.advice?.text).toContain(`estimated from denials, so the right count may be ${low} to ${high}.`);
    expect(summaryCsv(summaryWith({ features: [use] }), 'features')).toContain(`,${low},${high}\r\n`);
    const { advice } = reportOn(jobs(), 33, 99);
    expect([advice?.action, advice?.range]).toEqual(['buy', undefined]);
    const firstWeek = reportOn(jobs().slice(0, 150), 19, 99).advice;
    expect([firstWeek?.reason, firstWeek?.range]).toEqual(['TOO_SHORT', undefined]);
  });

  it('is told that jobs on one host look like retries, with a range that allows for them', () => {
    const { advice } = reportOn(jobs(40), 19, 99);
    expect(advice?.text).toMatch(/at most 95%.*count as retries, but may be separate jobs on one host/);
    expect(advice?.range?.high).toBeGreaterThanOrEqual(cheapestCount(jobs(40), 99));
  });
});

it.each([false, true])(
  'does not overrate the demand for holds of five minutes (queued: %s)',
  { tags: 'slow' },
  (waits) => {
    const requests = weeksOf(1, desks(seededRandom('short'), 5, 300_000)).map((one) => ({ ...one, waits }));
    const excess = reportOn(requests, 5, 99).sizing!.proposed.seats / cheapestCount(requests, 99);
    expect(excess).toBeGreaterThanOrEqual(1);
    expect(excess).toBeLessThanOrEqual(1.3);
  },
);

describe('a denied request', () => {
  const oneSeat = () => new Story().license(0, { name: 'cad', count: 1 });
  function sizingOf({ records }: Story) {
    const report = new CapacityReport({ nowMs: 0, target: 100 });
    for (const record of records) report.take(record);
    return report.end().features[0]?.sizing;
  }

  it('lasts all day if holds do, and is the same request when it is repeated hours later', () => {
    const story = oneSeat().hold([8, 16], 'ann', 'cad').hold([32, 40], 'ann', 'cad');
    story.deny(33, 'bob', 'cad').deny(36, 'bob', 'cad').deny(39, 'cy', 'cad');
    expect(sizingOf(story)).toMatchObject({ requests: 4, needed: 3 });
  });

  it('lasts as long as seats linger', () => {
    const story = oneSeat().hold([8, 8.1], 'ann', 'cad', { grant: 'g' });
    const seat = { grant: 'g', feature: 'cad', version: '1', count: 1, user: 'ann', host: 'desk' };
    story.add(8.1, 'lingering', { ...seat, until: timeAt(12) });
    expect(sizingOf(story.deny(9, 'bob', 'cad').deny(11, 'cy', 'cad'))?.needed).toBe(3);
  });

  it('does not take its duration from a checkout that shared a seat', () => {
    const story = oneSeat().hold([8, 16], 'ann', 'cad', { share: 's' }).hold([32], 'ann', 'cad');
    for (let hour = 8.1; hour < 9; hour += 0.1) story.hold([hour, hour + 0.01], 'ann', 'cad', { share: 's' });
    expect(sizingOf(story.deny(33, 'bob', 'cad').deny(36, 'cy', 'cad'))?.needed).toBe(3);
  });

  it('stays apart from others of its host that were in the queue with it', () => {
    const story = oneSeat().hold([0], 'ann', 'cad');
    for (const hour of [1, 1.2])
      for (const place of ['q1', 'q2', 'q3'])
        story
          .add(hour, 'queued', { place, user: 'batch', feature: 'cad', count: 1, host: 'node', until: '' })
          .add(hour + 0.1, 'unqueued', { place, feature: 'cad', count: 1, why: 'waitOver', code: 'WAIT_OVER' });
    expect(sizingOf(story)).toMatchObject({ requests: 4, needed: 4 });
  });
});
