import { expect, it } from 'vitest';
import type { IssuedFile } from '../office/office.ts';
import { compare, licensesIn, refusal, SampleOffice } from '../testing/sample-office.ts';

const endsIn = (file: IssuedFile) =>
  Object.fromEntries(licensesIn(file).flatMap(({ features }) => features.map((one) => [one.name, one.supportedUntil])));

it('is sold, shared by add-ons, listed as due, and renewed for all or some products', { tags: 'slow' }, async () => {
  await using sample = await SampleOffice.make();
  const due = async () => (await sample.office.customers({ endingDays: 30 })).map(({ until }) => until);
  await sample.first({ studio: 5 }, { for: 'permanent', maintenance: '1y' });
  sample.today = '2026-06-01';
  await expect(sample.issue({ add: { studio: 1 }, maintenance: '1y' })).rejects.toMatchObject(
    refusal('NOT_CONFIRMED', 'the permanent studio=5 gets more than was sold'),
  );
  expect(endsIn(await sample.issue({ add: { studio: 1, site: 1 } }))).toEqual({
    compare: '2027-01-10',
    print: '2027-01-10',
  });
  expect(await due()).toEqual([]);
  sample.today = '2027-02-01';
  expect(await due()).toEqual(['2027-01-10']);
  await expect(sample.issue({ add: { suite: 1 } })).rejects.toThrow('Add --maintenance TERM');
  await expect(sample.issue({ renew: '1y', products: { studio: 9 } })).rejects.toThrow('Use --add or --reduce');
  expect(endsIn(await sample.issue({ renew: '1y', products: { site: 0 } }))).toEqual({
    compare: '2028-01-10',
    print: '2027-01-10',
  });
  await expect(sample.issue({ maintenance: '1y' })).rejects.toMatchObject(
    refusal('NOT_CONFIRMED', 'already renewed the maintenance'),
  );
  sample.today = '2028-04-09';
  expect(await due()).toEqual(['2028-01-10']);
  sample.today = '2028-04-10';
  expect(await due()).toEqual([]);
  expect(endsIn(await sample.issue({ maintenance: '1y' }))).toEqual({ compare: '2029-01-10', print: '2029-04-09' });
});

it("continues the catalog's fixed date, which comes back if the renewal is undone", async () => {
  await using sample = await SampleOffice.make();
  await sample.sell({ compare: [{ ...compare, supportedUntil: '2026-12-31' }] });
  await sample.first({ compare: 5 }, { for: 'permanent' });
  expect(await sample.office.customers({ endingBy: '2026-12-31' })).toHaveLength(1);
  await expect(sample.issue({ renew: '2026-06-30' })).rejects.toThrow('does not extend any maintenance');
  expect(endsIn(await sample.issue({ renew: '1y' }))).toEqual({ compare: '2027-12-31' });
  await expect(sample.issue({ startOver: true, products: { compare: 6 }, for: 'permanent' })).rejects.toThrow(
    'had a maintenance term',
  );
  expect(endsIn(await sample.issue({ undo: 'acme-0002' }, { confirmed: true }))).toEqual({ compare: '2026-12-31' });
});
