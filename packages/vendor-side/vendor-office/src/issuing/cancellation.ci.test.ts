import { expect, it } from 'vitest';
import { licensesIn, refusal, SampleOffice } from '../testing/sample-office.ts';

const confirmed = { confirmed: true };

it.each([{ cancel: true }, { undo: 'acme-0001' }, { reduce: { studio: 50, stock: 1 } }])(
  'a sale stays cancelled after %o',
  async (order) => {
    await using sample = await SampleOffice.make();
    sample.load(await sample.first({ studio: 50, stock: 1 }));
    sample.today = '2026-01-20';
    await expect(sample.issue(order)).rejects.toMatchObject(refusal('NOT_CONFIRMED', 'No seats remain'));
    await sample.issue(order, confirmed);
    expect(await sample.office.customers()).toMatchObject([{ state: 'cancelled', products: [], until: null }]);
    expect((await sample.office.revoked()).licenses).toEqual(['acme-0001']);
    sample.today = '2026-06-01';
    for (const later of [
      { renew: '1y' },
      { update: true },
      { reissue: true },
      { cancel: true },
      { add: { studio: 1 } },
    ])
      await expect(sample.issue(later, confirmed)).rejects.toMatchObject({ code: 'ORDER_INVALID' });
    const file = await sample.issue({ add: { studio: 1, stock: 1 }, for: '1y' });
    expect(sample.load(file)).toEqual({ compare: '1 seat until 2027-05-31', export: '100 units until 2027-05-31' });
    expect(licensesIn(file)[0]?.features[1]?.startsAt).toBe('2026-06-01');
  },
);

it('only the cancellation itself can be taken back', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5, suite: 1, stock: 1 });
  const had = sample.load(await sample.issue({ reduce: { suite: 1 } }, confirmed));
  await sample.issue({ cancel: true }, confirmed);
  await expect(sample.issue({ undo: 'acme-0002' }, confirmed)).rejects.toThrow('was cancelled by acme-0003');
  expect(sample.load(await sample.issue({ undo: 'acme-0003' }, confirmed))).toEqual(had);
  expect(await sample.office.customers()).toMatchObject([{ state: 'active' }]);
});

it('a customer with more licenses than one can supersede is cancelled, and buys again', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ compare: 1 }, { for: 'permanent' });
  for (let order = 0; order < 101; order++) await sample.issue({ add: { compare: 1 }, reference: `PO-${order}` });
  sample.load(await sample.office.lastFile('acme'));
  await sample.issue({ cancel: true }, confirmed);
  expect((await sample.office.revoked()).licenses).toHaveLength(102);
  const file = await sample.issue({ products: { compare: 1 }, for: 'permanent' });
  expect(sample.load(file)).toEqual({ compare: '1 seat permanently' });
}, 120_000);

it('the seats of a revoked license come back only on request', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 50 });
  await sample.office.revoke({ customer: 'acme', licenses: ['acme-0001'] }, confirmed);
  await expect(sample.issue({ add: { studio: 1 } })).rejects.toThrow(/studio=50.*--reissue.*--cancel/);
  expect(sample.load(await sample.issue({ reissue: true }))).toEqual({ compare: '50 seats until 2027-01-10' });
});
