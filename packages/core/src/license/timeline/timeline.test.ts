import { describe, expect, it, vi } from 'vitest';
import { cancellationMark } from '../cancellation-mark.ts';
import { type LicenseFeature, licenseLimits } from '../license.ts';
import { seatTimelines, stepAt, stepCount, timelineFrom } from './seat-timelines.ts';
import { seatsServing } from './supplies.ts';
import { timelineLosses } from './timeline-losses.ts';
import { describeLoss, describeTimeline } from './timeline-text.ts';

const nowMs = Date.parse('2026-12-01T09:00:00Z');
type Entry = Partial<LicenseFeature>;

const file = (id: string, entries: readonly Entry[]) => ({
  id,
  features: entries.map((entry) => ({ name: 'compare', version: '12.0', count: 10, ...entry })),
});
const timelines = (entries: readonly Entry[]) => seatTimelines([file('A', entries)], nowMs);
const losses = (before: readonly Entry[], after: readonly Entry[]) =>
  timelineLosses(timelines(before), timelines(after)).map((loss) => describeLoss(loss, nowMs));
const compare = { name: 'compare', version: '12.0' };
const twoVersions = [compare, { ...compare, version: '13' }];
const twoPrices = twoVersions.map((one, at) => ({ ...one, tokens: 2 + at }));

describe('a timeline', () => {
  it.each<[string, Entry[]]>([
    ['10 seats permanently', [{}]],
    ['1 seat until 2027-01-10 12:30 UTC', [{ count: 1, expiresAt: '2027-01-10T12:30:00Z' }]],
    ['expired', [{ expiresAt: '2026-11-30' }]],
    ['30 seats until 2027-01-10, then 20 permanently', [{ expiresAt: '2027-01-10' }, { count: 20, version: '12' }]],
    ['no seats until 2027-01-31, then 10 permanently', [{ startsAt: '2027-02-01' }]],
    ['10 seats permanently', [{ expiresAt: '2027-01-10' }, { startsAt: '2027-01-11' }]],
    [
      '10 seats until 2027-01-10, then none until 2027-01-11, then 10 until 2028-01-11',
      [{ expiresAt: '2027-01-10' }, { startsAt: '2027-01-12', expiresAt: '2028-01-11' }],
    ],
    ['10 seats until 2027-01-10, then 10 in grace until 2027-01-15', [{ expiresAt: '2027-01-10', graceDays: 5 }]],
    [
      '10 seats until 2027-01-10, then 15 (10 in grace) until 2027-01-15, then 5 permanently',
      [
        { expiresAt: '2027-01-10', graceDays: 5 },
        { count: 5, startsAt: '2027-01-11' },
      ],
    ],
    [
      'uncounted seats until 2027-01-10, then 10 (+2 overdraft) permanently',
      [{ count: 'uncounted', expiresAt: '2027-01-10' }, { overdraft: 2 }],
    ],
    [
      '10 seats (+2 overdraft) until 2027-01-10, then 10 permanently',
      [{ overdraft: 2, expiresAt: '2027-01-10' }, { startsAt: '2027-01-11' }],
    ],
    ['uncounted seats permanently', [{ count: 'uncounted' }, { expiresAt: '2027-01-10', graceDays: 5 }]],
    [
      'uncounted seats until 2027-01-10, then uncounted in grace until 2027-01-15, then 10 permanently',
      [{ count: 'uncounted', expiresAt: '2027-01-10', graceDays: 5 }, {}],
    ],
    ['no units until 2027-01-31, then 10 permanently', [{ metered: 'month', startsAt: '2027-02-01' }]],
    ['10 units a month permanently', [{ metered: 'month' }]],
    ['10 units permanently', [{ metered: 'once' }]],
    ['10 tokens permanently', [{ name: 'credits', tokens: [{ ...compare, tokens: 3 }] }]],
    ['30 seats permanently', [{}, { name: 'studio', package: [{ ...compare, seats: 2 }] }]],
  ])('reads "%s"', (text, entries) => {
    expect(timelines(entries).map((timeline) => describeTimeline(timeline))).toEqual([text]);
  });

  it('leaves out superseded licenses', () => {
    const set = [file('A', [{}, { name: 'merge' }]), { ...file('B', [{ count: 5 }]), supersedes: ['A'] }];
    expect(seatTimelines(set, nowMs)).toEqual([
      { feature: 'compare', version: '12.0', steps: [{ fromMs: nowMs, count: 5 }] },
    ]);
  });

  it('leaves out the mark of a cancellation, but no feature that only resembles it', () => {
    const similar = [
      { ...cancellationMark, version: '1' },
      { ...cancellationMark, name: 'compare' },
    ];
    const listed = timelines([cancellationMark, ...similar]);
    expect(listed.map(({ feature, version }) => ({ name: feature, version }))).toEqual(similar);
  });

  it('is plain JSON, without undefined fields', () => {
    const all = timelines([{}, { name: 'render', metered: 'day' }, { name: 'studio', suite: [compare] }]);
    expect(all).toStrictEqual(JSON.parse(JSON.stringify(all)));
  });

  it('has no seats from the first millisecond after they expire', () => {
    const [timeline] = timelines([{ expiresAt: '2027-01-10' }]);
    const endMs = Date.parse('2027-01-11');
    expect([endMs - 1, endMs].map((atMs) => stepAt(timeline!, atMs).count)).toEqual([10, 0]);
    expect(timelineFrom(timeline!, endMs).steps).toEqual([{ fromMs: endMs, count: 0 }]);
  });

  it('can name the time zone, and leave out that it is permanent', () => {
    const [timeline] = timelines([{ expiresAt: '2027-01-10' }, {}]);
    expect(describeTimeline(timeline!, { withZone: true, withPermanence: false })).toBe(
      '20 seats until 2027-01-10 UTC, then 10',
    );
  });

  it('counts the steps that it has no room for', () => {
    const [timeline] = timelines([1, 2, 3].map((day) => ({ expiresAt: `2027-01-0${day}` })));
    expect(describeTimeline(timeline!, { stepsMax: 1 })).toBe('30 seats until 2027-01-01, then 2 more changes');
  });
});

describe('a change of licenses', () => {
  it('is judged for the largest license', { tags: 'slow' }, () => {
    const entries = Array.from({ length: licenseLimits.featuresMax }, (_, at) => ({ name: `f${at}` }));
    expect(losses(entries, entries.slice(1))).toEqual(['"f0" 12.0 has no seats instead of 10 from now on']);
  });

  it.each<[string, Entry[], Entry[]]>([
    ['more seats for longer', [{ expiresAt: '2027-01-10' }], [{ count: 11 }]],
    ['a newer version', [{}], [{ version: '13' }]],
    ['a suite that serves the feature', [{}], [{ name: 'studio', suite: [compare] }]],
    ['enough tokens', [{}], [{ name: 'credits', count: 30, tokens: [{ ...compare, tokens: 3 }] }]],
    ['seats in place of overdraft', [{ overdraft: 2 }], [{ count: 12 }]],
    ['dropping what has expired', [{}, { name: 'merge', expiresAt: '2026-01-01' }], [{}]],
  ])('loses nothing by %s', (_, before, after) => {
    expect(losses(before, after)).toEqual([]);
  });

  it.each<[string, Entry[], Entry[]]>([
    ['12.0 has no seats instead of 10 from now on', [{}], [{ startsAt: '2027-01-01' }]],
    ['12.0 has no seats instead of 10 from now on', [{}], [{ version: '11', count: 50 }]],
    ['12.0 has no seats instead of 10 from now on', [{}], [{ metered: 'day' }]],
    ['12.0 has 10 seats instead of 20 from now on', [{}, { version: '13' }], [{ version: '13' }]],
    ['12.0 is limited to 10 seats from now on', [{ count: 'uncounted' }], [{}]],
    ['12.0 has no seats from now on', [{ count: 'uncounted' }], [{ version: '11' }]],
    ['12.0 has 4 seats instead of 10 from 2027-01-11', [{}], [{ expiresAt: '2027-01-10' }, { count: 4 }]],
    ['12.0 has 10 seats instead of 12 (overdraft included) from now on', [{ overdraft: 2 }], [{}]],
    ['12.0 has 5 units a day instead of 10 from now on', [{ metered: 'day' }], [{ metered: 'day', count: 5 }]],
    [
      '12.0 has 3 seats instead of 5 from now on',
      [{ name: 'credits', tokens: [{ ...compare, tokens: 2 }] }],
      [{ name: 'credits', tokens: [{ ...compare, tokens: 3 }] }],
    ],
    [
      '12.0 has 10 seats instead of 20 from now on',
      [{ count: 20 }],
      [{ name: 'studio', suite: [compare, { ...compare, version: '13' }] }],
    ],
  ])('finds that "compare" %s', (text, before, after) => {
    expect(losses(before, after)).toEqual([`"compare" ${text}`]);
  });

  it('reports a loss of overdraft only if it comes before the loss of seats', () => {
    const before = [{ overdraft: 2 }];
    expect(losses(before, [{ expiresAt: '2027-01-10' }])).toEqual([
      '"compare" 12.0 has 10 seats instead of 12 (overdraft included) from now on',
    ]);
    expect(losses(before, [{ count: 5 }])).toEqual(['"compare" 12.0 has 5 seats instead of 10 from now on']);
  });

  it('reports the earliest loss among the versions of a feature, and of two at one moment the newer', () => {
    const before = [{}, { version: '13' }];
    const newer = { version: '13', expiresAt: '2027-01-10' };
    expect(losses(before, [newer])).toEqual(['"compare" 12.0 has 10 seats instead of 20 from now on']);
    expect(losses(before, [newer, {}])).toEqual(['"compare" 13 has no seats instead of 10 from 2027-01-11']);
  });

  it('finds a loss that comes before a step of the old licenses, and can name the time zone', () => {
    const [loss] = timelineLosses(timelines([{ expiresAt: '2028-01-10' }]), timelines([{ expiresAt: '2027-01-10' }]));
    expect(loss).toStrictEqual({
      feature: 'compare',
      version: '12.0',
      atMs: Date.parse('2027-01-11'),
      before: 10,
      after: 0,
    });
    expect(describeLoss(loss!, nowMs, { withZone: true })).toContain('from 2027-01-11 UTC');
  });

  it('counts a pool that lists two versions of a feature once', () => {
    expect(losses([{ count: 20 }], [{ name: 'credits', count: 30, tokens: twoPrices }])).toEqual([
      '"compare" 12.0 has 15 seats instead of 20 from now on',
    ]);
  });

  it('reports the loss of a token pool in tokens', () => {
    const credits = { name: 'credits', count: 31, tokens: [{ ...compare, tokens: 3 }] };
    expect(losses([credits], [{ ...credits, count: 30 }])).toEqual([
      '"credits" 12.0 has 30 tokens instead of 31 from now on',
    ]);
  });

  it('names the earliest loss first', () => {
    expect(losses([{}, { name: 'merge' }], [{ expiresAt: '2027-01-10' }])).toEqual([
      '"merge" 12.0 has no seats instead of 10 from now on',
      '"compare" 12.0 has no seats instead of 10 from 2027-01-11',
    ]);
  });
});

it('counts each version once to find the seats that serve all of them', () => {
  const features = Array.from({ length: 100 }, (_, at) => ({ name: 'cad', version: `${at + 1}`, count: 2 }));
  const serving = seatsServing(seatTimelines([{ id: 'a', features }], 0));
  const countOf = vi.fn(() => 2);
  expect(features.map(({ version }) => serving('cad', version, countOf))).toEqual(
    features.map((_, at) => 200 - 2 * at),
  );
  expect(countOf).toHaveBeenCalledTimes(100);
});

it.each<[string, Entry, number[]]>([
  ['a suite', { suite: twoVersions }, [30, 30, 0]],
  ['an uncounted suite', { suite: twoVersions, count: 'uncounted' }, [Infinity, Infinity, 0]],
  ['a token pool', { tokens: twoPrices }, [15, 10, 0]],
])('the seats of %s that lists two versions of a feature serve it once', (_, entry, seats) => {
  const serving = seatsServing(timelines([{ name: 'pool', count: 30, ...entry }]));
  const servingNow = (version: string) => serving('compare', version, (one) => stepCount(stepAt(one, nowMs)));
  expect(['12', '13', '14'].map(servingNow)).toEqual(seats);
});
