// @module-tag long
import { licenseLimits } from '@lic/core/internal';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { compare, licensesIn, machine, products, refusal, SampleOffice } from './testing/sample-office.ts';
import { productNames } from './testing/ten-years/model/catalog.ts';
import { playTenYears } from './testing/ten-years/play.ts';
import { Tally } from './testing/ten-years/tally.ts';
import type { Habits } from './testing/ten-years/wishes.ts';

const slow = { timeout: 300_000 };

it.each<Pick<Habits, 'years' | 'products' | 'terms'>>([
  { years: 3, products: ['studio'], terms: ['year'] },
  { years: Infinity, products: productNames, terms: ['common'] },
  { years: Infinity, products: ['designer'], terms: ['year'] },
  { years: 1, products: productNames, terms: ['common', 'any'] },
])(
  'ten years of monthly add-ons for $terms, on a license for $years years',
  { ...slow, tags: 'long' },
  async (habits) => {
    await using directory = await TemporaryDirectory.make();
    const monthly = { ...habits, addOnChance: 1, eventChance: 0.06, refunds: false };
    await expect(playTenYears(directory.path, 1, { habits: [monthly] })).resolves.toHaveLength(2);
  },
);

const seedsThatFoundBugs = [
  18, // A stock keeps the version of an add-on that was taken back.
  16, // Monthly units start anew when an update is taken back.
  101, // Seats keep their age through a reduction and a merge.
  103, // A permanent add-on does not follow the other clerk's update of rented seats.
  131, // A pool ends earlier once a longer grace period has left it.
  4026, // An ended holding does not pass on the other clerk's edition.
  444775200, // An update of several versions fits after a hundred orders.
  444775242, // Seats that a late renewal drops keep their grace period beside a product with a shorter one.
  492994179, // A pool that moves to a lower version expires beside a higher one.
  421340635, // A merge warns of a later move that only the other clerk's file had.
];

it('fourteen vendors meet each kind of order, and none of the bugs that were found', slow, async () => {
  await using directory = await TemporaryDirectory.make();
  const tally = new Tally();
  for (const seed of [...seedsThatFoundBugs, 1, 2, 3, 4]) await playTenYears(directory.path, seed, { tally });
  expect([...tally.counts].filter(([, count]) => count === 0)).toEqual([]);
});

it.each([
  ['an update joins named seats of several versions', 444775600],
  ['seats that begin as the grace period of another version ends need confirmation', 492994050],
  ['a suite supersedes the licenses of its features', 492994100],
  ['an update that joined ten versions can be undone', 492996000],
  ['an update moves seats into a suite beside named seats', 492995160],
  ['a reduction ends the seats of several licenses', 156100630],
  ['other products have left room for named seats', 156100660],
  ['an undo has left room for named seats', 421340490],
  ["a merge supersedes the other copy's license for the same seats", 645617420],
  ['an undo needs no warning about terms that the seats had in their grace period', 1834372404],
  ['an add-on need not repeat the warning that use ends with its pool', 366849380],
  ['an update joins permanent seats with rented ones of a newer version', 366849610],
  ['an undo leaves the overdraft of a shrunken pool with its license', 1156266510],
  ['an update joins two pools that each have an overdraft', 603150140],
  ['an update has left room for the reissue of a revoked license', 741706710],
  ['seats that get a longer grace period back supersede the license that had it', 116827120],
  ['an update raises permanent seats to the version that rented ones had', 220412550],
])('after a hundred orders, %s', { ...slow, tags: 'long' }, async (_, seed) => {
  await using directory = await TemporaryDirectory.make();
  await expect(playTenYears(directory.path, seed)).resolves.toHaveLength(2);
});

it.each([
  ['an update may end a grace period that the file before it has rightly granted', 1431284639],
  ['a late renewal supersedes a license whose grace period an update has shortened', 2022679139],
  ["a merge warns of better terms that the customer's side of the fork had lost", 603150082],
  ['a warning about a move is repeated if the old pool now ends earlier', 389152639],
  ['a purchase after a cancellation need not inherit the changes of each version of named seats', 389152744],
  ['an add-on gets the edition of the oldest seats that the customer still holds', 53319862],
])('%s', slow, async (_, seed) => {
  await using directory = await TemporaryDirectory.make();
  await expect(playTenYears(directory.path, seed)).resolves.toHaveLength(2);
});

it('the search counts a safe refusal near 100 ids', slow, async () => {
  await using directory = await TemporaryDirectory.make();
  const habits: Habits = {
    years: Infinity,
    products: ['designer'],
    terms: ['any', 'permanent'],
    addOnChance: 1,
    eventChance: 0.5,
    refunds: false,
  };
  const refused: string[] = [];
  await playTenYears(directory.path, 3, { habits: [habits], onRefusal: (customer) => refused.push(customer) });
  expect(refused).toEqual(['c0']);
});

it('an undo that brings back an ended holding keeps the version of a later add-on', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ graceful: 1 });
  await sample.issue({ add: { compare: 1 }, for: '1m' });
  sample.today = '2026-06-01';
  await sample.sell({ ...products, compare: [{ ...compare, version: '13' }] });
  await sample.issue({ add: { graceful: 1 }, reference: 'wrong' });
  await sample.issue({ add: { compare: 2 } });
  const features = licensesIn(await sample.issue({ undo: 'wrong' }, { confirmed: true })).flatMap(
    (one) => one.features,
  );
  expect(features.filter(({ name }) => name === 'compare')).toMatchObject([{ version: '13', count: 2 }]);
});

it('refuses the 31st period of a feature, but no common end date, renewal or rehost', slow, async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 }, { for: '3y' });
  const addOn = (term: string, product = 'studio') =>
    sample.issue({ add: { [product]: 1 }, for: term }, { confirmed: true });
  for (let months = 1; months < 30; months++) await addOn(`${months}m`);
  await expect(addOn('30m')).rejects.toMatchObject(refusal('ORDER_INVALID', 'common end date: --for 2029-01-10'));
  sample.load(await addOn('2029-01-10'));
  for (const term of ['1d', '2d', '3d']) await addOn(term, 'suite');
  await sample.issue({ renew: '1y', products: { studio: 3 } });
  const { compare } = sample.load(await sample.issue({ rehost: await machine(4, 'primary') }));
  expect(compare).toMatch(/^35 seats until 2026-02-10, /);
});

it.each([
  ['an overdraft', 'graceful', { merge: expect.stringMatching(/^1 seat \(\+2 overdraft\) until 2031-01-10,/) }],
  ['named seats', 'named', { design: expect.stringMatching(/^1 seat until 2031-01-10,/) }],
])('refuses to join two long histories of %s, with advice that works', slow, async (_, product, timelines) => {
  await using sample = await SampleOffice.make();
  await sample.first({ [product]: 1 }, { for: 'permanent' });
  await sample.issue({ add: { [product]: 1 }, for: '5y' }, { confirmed: true });
  for (let order = 0; order < 55; order++) sample.load(await sample.issue({ reissue: true, reference: `PO-${order}` }));
  const rentedSeat = { products: { [product]: 1 }, for: '2031-01-10' };
  const advice = refusal(
    'ORDER_INVALID',
    '--start-over to give all seats a common end date. If that is also rejected, use --cancel, and then order',
  );
  for (const order of [
    { reduce: { [product]: 1 }, seats: 'permanent' },
    { ...rentedSeat, startOver: true },
  ])
    await expect(sample.issue(order, { confirmed: true })).rejects.toMatchObject(advice);
  await sample.issue({ cancel: true }, { confirmed: true });
  expect(sample.load(await sample.issue(rentedSeat))).toEqual(timelines);
});

it('signs a permanent license again under its id once its list of ids is full', slow, async () => {
  await using sample = await SampleOffice.make();
  const first = await sample.first({ named: 1 }, { for: 'permanent' });
  for (let order = 0; order <= licenseLimits.supersedesMax; order++)
    sample.load(await sample.issue({ add: { named: 1 }, reference: `PO-${order}` }));
  const moved = await sample.issue({ rehost: await machine(4, 'primary') });
  expect(licensesIn(moved).map(({ id, supersedes }) => [id, supersedes?.length])).toEqual([['acme-0096', 95]]);
  for (const file of [moved, first]) expect(sample.load(file)).toEqual({ design: '102 seats permanently' });
});
