import type { FeatureUse } from '@lic/protocol/api';
import { adviceDetails, adviceSentence } from '@lic/protocol/internal/api';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { denied, featureRow, november, summaryWith } from '../testing/feature-rows.ts';
import { advise } from './advise.ts';
import { adviceReasons } from './recommend.ts';

const counts = (before: number, licensed: number, day = '15') => ({
  licensed,
  counts: [
    { from: november.from, licensed: before },
    { from: `2026-11-${day}T00:00:00.000Z`, licensed },
  ],
});
const named = (owners: number, idle: number) =>
  ({ kind: 'named', licensed: 25, peak: 8, named: { owners, idle, idleOwners: [] } }) satisfies Partial<FeatureUse>;
const metered = (used: number, per: 'month' | 'year' = 'month') =>
  ({ kind: 'metered', licensed: 5_000, peak: used, units: { used, per } }) satisfies Partial<FeatureUse>;
const pool = { feature: 'credits', version: '1', kind: 'tokens', price: 5, licensed: 50, peak: 50, fullMs: 1 } as const;
const short = { ...denied('capacity', 3), fullMs: 31 * hourMs };

/** The licensed ten seats served a percentage of the requests, and `seats` are proposed. */
function sized(servedPercent: number, needed: number, seats: number, growth = 0): Partial<FeatureUse> {
  const proposed = { seats, short: 0, servedPercent: 100, people: 0, waits: 0, waitedMs: 0, denied: 0 };
  const present = { ...proposed, seats: 10, servedPercent };
  return {
    peak: Math.min(10, needed),
    sizing: { target: 99, requests: 500, needed, growth, margin: 1, present, proposed },
  };
}

const cases: readonly (readonly [string, Partial<FeatureUse>, string, string])[] = [
  ['unused', {}, 'cancel 0 UNUSED', 'Not used in 30 days.'],
  ['with seats to spare', sized(100, 5, 6), 'reduce 6 SPARE', 'requires 5 seats; 1 more allows for busier weeks.'],
  ['with just enough seats', sized(100, 10, 10), 'keep 10 ENOUGH', '100% of 500 requests'],
  ['scarce', { ...sized(80, 12, 13), ...short }, 'buy 13 SHORT', 'With 13 seats, no one would have waited'],
  ['rarely short', { ...sized(99.4, 10, 10), ...short }, 'keep 10 RARELY_SHORT', 'With 10 seats, 99.4%'],
  ['that grows', sized(100, 9, 13, 3), 'buy 13 GROWING', '3 more allow for growth; 1 more allows'],
  ['reserved', { feature: 'kept', peak: 2, demand: 4, ...short }, 'keep 10 RESERVED', 'the policy reserves'],
  ['beyond its overdraft', { overdraft: 5, ...sized(90, 16, 12), ...short }, 'buy 12 SHORT', 'overdraft covers 5'],
  ['cut too far', { ...counts(20, 10), ...sized(70, 14, 15) }, 'buy 15 ABOVE_COUNT', '70%'],
  [
    'raised since',
    { ...counts(5, 10), ...sized(100, 8, 9), ...short },
    'reduce 9 SPARE',
    'under an earlier, lower count',
  ],
  ['of tokens', { kind: 'tokens', ...sized(80, 14, 15), ...short }, 'buy 15 SHORT', 'With 10 tokens'],
  ['without a sizing', { peak: 10, demand: 13, ...short }, 'buy 13 SHORT', 'peaked at 13 seats'],
  [
    'of a full token pool',
    { kind: 'covered', peak: 6, seatMs: 2_064, pool: { ...pool, seatMs: 6_428 }, ...short },
    'none null COVERED',
    '3 people were denied. The feature accounted for 32% of the usage of the token pool credits.',
  ],
  ['with all names taken', { ...named(25, 0), ...short }, 'buy 28 NAMED_SHORT', '25 of 25 seats are assigned.'],
  ['with idle owners and refusals', { ...named(25, 5), ...short }, 'reduce 23 NAMED_SHORT', 'Reassign idle seats'],
  ['with idle owners', named(20, 5), 'reduce 15 NAMED_IDLE', '5 owners did not use theirs'],
  ['with active owners', named(25, 0), 'keep 25 ENOUGH', '25 of 25'],
  [
    'with units to spare',
    metered(3_688),
    'reduce 4200 SPARE',
    'a month needs 3,749 units, and the license allows 5,000',
  ],
  ['used up', { ...metered(5_000), ...short, fullMs: 240 * hourMs }, 'buy 8400 USED_UP', 'for lack of units'],
  ['that will be used up', metered(600, 'year'), 'buy 8100 USED_UP', 'At this rate, a year needs 7,300 units'],
  ['uncounted', { kind: 'uncounted', licensed: null, peak: 7 }, 'keep null UNCOUNTED', 'Peak usage was 7 seats'],
  ['uncounted and unused', { kind: 'uncounted', licensed: null }, 'cancel 0 UNUSED', 'Not used'],
  ['denied by the policy', denied('policy', 2), 'none null BLOCKED', '2 people were denied by the policy'],
  ['lapsed', { ...counts(2, 0), peak: 2 }, 'none 0 LAPSED', 'has not been requested'],
  ['lapsed and missed', { ...counts(4, 0), peak: 2, ...denied('other', 1) }, 'buy 2 LAPSED_WANTED', '1 person was'],
  ['in its grace period', { peak: 10, inGrace: true }, 'keep 10 ENOUGH', 'is in its grace period'],
  ['new and unused', counts(0, 10, '20'), 'none null TOO_SHORT', 'this period has 11 days'],
  ['new and hardly used', { ...counts(0, 10, '20'), peak: 1 }, 'none null TOO_SHORT', 'Peak usage was 1 seat.'],
  ['new and scarce', { ...counts(0, 10, '30'), peak: 10, demand: 12, ...short }, 'none null TOO_SHORT', 'were denied'],
];
const denials = [{ feature: 'kept', code: 'RESERVED', cause: 'capacity', times: 3, users: 3 } as const];

it.each(cases)('advises on a feature %s', (_, fields, expected, text) => {
  const { advice } = advise(summaryWith({ features: [featureRow(fields)], denials })).features[0]!;
  expect(`${advice?.action} ${advice?.recommended} ${advice?.reason}`).toBe(expected);
  expect(advice?.text).toContain(text);
});

function advised(name: string) {
  const [, fields] = cases.find(([one]) => one === name)!;
  return advise(summaryWith({ features: [featureRow(fields)], denials })).features[0]!;
}

it.each([
  ['unused', 'Cancel this unused feature.'],
  ['scarce', 'Buy 3 more seats, for a total of 13.'],
  ['of tokens', 'Buy 5 more tokens, for a total of 15.'],
  ['with units to spare', 'Reduce to 4,200 units.'],
  ['with idle owners and refusals', 'Reassign the idle seats and reduce to 23 seats.'],
  ['rarely short', 'Keep 10 seats.'],
  ['reserved', 'Keep 10 seats and review the seat reservations in the policy.'],
  ['uncounted', 'Keep this feature.'],
  ['of a full token pool', 'See the advice for credits.'],
  ['denied by the policy', 'Check why checkouts were denied.'],
  ['lapsed', 'No action needed.'],
  ['lapsed and missed', 'Renew with 2 seats.'],
  ['new and scarce', 'The period is too short for a recommendation.'],
])('has one sentence for a feature %s', (name, sentence) => {
  const use = advised(name);
  expect(adviceSentence(use, use.advice!)).toBe(sentence);
});

it('gives the price, the gain and the last use as reasons, and never 0 days as evidence', () => {
  const gain = { people: 2, waitedMs: 3 * hourMs, centsPerPerson: 450 };
  const advice = { ...advised('scarce').advice!, centsPerYear: 900, gain, evidenceDays: 0 };
  expect(adviceDetails(advice, { lastUsedOn: '2026-11-30', money: (cents) => `${cents} ct` })).toEqual([
    advice.text,
    'The change costs 900 ct a year.',
    'The change would have prevented waits or denials for 2 people, at 450 ct per person per year.',
    'The change would have avoided 3 hours of waiting.',
    'The feature was last used on 2026-11-30.',
  ]);
});

it('has a case for each reason', () => {
  expect(new Set(cases.map(([, , expected]) => expected.split(' ')[2]))).toEqual(new Set(Object.keys(adviceReasons)));
});

it('names the other version of a feature', () => {
  const features = [
    featureRow(),
    featureRow({ version: '2', peak: 10 }),
    featureRow({ version: '0', ...counts(3, 0) }),
  ];
  expect(advise(summaryWith({ features })).features?.map(({ advice }) => advice?.text)).toEqual([
    'This version was not used in 30 days, but version 2 was.',
    expect.stringContaining('10 seats'),
    'This version is no longer licensed, but version 2 is.',
  ]);
});

it('ranks scarce and unused features first, and prices the change', () => {
  const features = [
    featureRow({ feature: 'fits', peak: 10 }),
    featureRow({ feature: 'spare', peak: 6 }),
    featureRow({ feature: 'refusing', ...named(25, 5), ...denied('capacity', 1) }),
    featureRow({ feature: 'scarce', peak: 10, demand: 12, ...short }),
    featureRow({ feature: 'cheap' }),
    featureRow({ feature: 'dear' }),
  ];
  const prices = ['dear', 'scarce', 'spare'].map((feature) => ({ line: 1, feature, amount: 1, per: 'month' }) as const);
  const advised = advise(summaryWith({ features }), { currency: 'EUR', features: prices }).features ?? [];
  expect(advised.map(({ feature, advice }) => [advice?.rank, feature, advice?.centsPerYear])).toEqual([
    [0, 'scarce', 2_400],
    [1, 'dear', -12_000],
    [2, 'cheap', undefined],
    [3, 'refusing', undefined],
    [4, 'spare', -4_800],
    [5, 'fits', undefined],
  ]);
});
