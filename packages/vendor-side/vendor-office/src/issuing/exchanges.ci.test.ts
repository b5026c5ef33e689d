import { expect, it } from 'vitest';
import { compare, products, refusal, SampleOffice } from '../testing/sample-office.ts';

const borrow = { longestSeconds: 604_800, countMax: 5 };
const basic = { ...compare, borrow, graceDays: 7, vendorData: 'colour' };
const merge = { name: 'merge', version: '1' };
const { version: _, name: __, ...terms } = basic;

it.each<[string, object[], number, RegExp]>([
  ['a further feature', [basic, merge], 5, /^$/],
  ['more seats', [basic], 6, /^$/],
  ['better terms', [{ ...basic, graceDays: 14, borrow: { ...borrow, countMax: 9 } }], 5, /^$/],
  ['a newer version', [{ ...basic, version: '13' }], 5, /^$/],
  ['fewer seats', [basic, merge], 4, /^loss: .*\nother: .*correction[^\n]*$/],
  ['an older version', [{ ...basic, version: '11' }], 5, /^loss: .*correction/s],
  ['no borrowing', [{ ...basic, borrow: undefined }], 5, /^loss: .*worse terms.*: borrow\..*correction/s],
  ['a newer version without borrowing', [{ ...basic, version: '13', borrow: undefined }], 5, /: borrow\..*correction/s],
  [
    'a suite without borrowing',
    [{ ...merge, ...terms, borrow: undefined, suite: [compare] }],
    5,
    /: borrow\..*correction/s,
  ],
  ['a shorter grace period', [{ ...basic, graceDays: 1 }], 5, /: graceDays\..*correction/s],
  ['other data', [{ ...basic, vendorData: 'grey' }], 5, /: vendorData\..*correction/s],
])('asks only about losses if 5 seats are exchanged for a product with %s', async (_, pro, quantity, concerns) => {
  await using sample = await SampleOffice.make();
  await sample.sell({ basic: [basic], pro });
  await sample.first({ basic: 5 });
  // The reduced seats keep their grace period, so a change of their pool has warnings of its own.
  const lines = (await sample.concerns({ reduce: { basic: 5 }, add: { pro: quantity } })).split('\n');
  expect(lines.filter((line) => /^(loss|other)/.test(line)).join('\n')).toMatch(concerns);
});

it.each(['1y', 'permanent'])('issues an upgrade of seats for %s without confirmation', async (term) => {
  await using sample = await SampleOffice.make();
  await sample.sell({ ...products, pro: [...products.studio, merge] });
  sample.load(await sample.first({ studio: 8 }, { for: term }));
  expect(sample.load(await sample.issue({ reduce: { studio: 5 }, add: { pro: 5 } }))).toEqual({
    compare: expect.stringMatching(/^8 seats [^,]*$/),
    merge: expect.stringMatching(/^5 seats [^,]*$/),
  });
});

async function withRental(product: string): Promise<SampleOffice> {
  const sample = await SampleOffice.make();
  await sample.first({ [product]: 5 }, { for: 'permanent' });
  await sample.issue({ add: { [product]: 10 }, for: '2026-06-30' }, { confirmed: true });
  return sample;
}

it.each(['2026-07-01', '2027-01-01'])(
  'adds permanent seats on %s, after a rental beside them has ended',
  async (today) => {
    await using sample = await withRental('studio');
    sample.today = today;
    expect(sample.load(await sample.issue({ add: { studio: 1 } }))).toEqual({ compare: '6 seats permanently' });
    const renewed = await sample.issue({ renew: '1y', seats: 'subscription' });
    expect(sample.load(renewed).compare).toMatch(/^16 seats until .*, then 6 permanently$/);
  },
);

it.each([
  ['is in its grace period', '2026-07-05', {}],
  ['ends before the add-on starts', '2026-05-01', { start: '2026-08-01' }],
])('asks before it adds permanent seats if the rental %s', async (_, today, order) => {
  await using sample = await withRental('graceful');
  sample.today = today;
  const concerns = await sample.concerns({ add: { graceful: 1 }, ...order });
  expect(concerns).toMatch(/^ambiguous: .*the added ones are permanent.*--for permanent/);
  expect(concerns).not.toContain('--for 2026-06-30');
});

it('refuses an add-on to an ended subscription without permanent seats', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 });
  sample.today = '2027-07-01';
  await expect(sample.issue({ add: { studio: 1 } })).rejects.toMatchObject(
    refusal('ORDER_INVALID', 'The license expires on'),
  );
});
