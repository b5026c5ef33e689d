import { parseLicense } from '@lic/core';
import { expect, it } from 'vitest';
import { Sales } from '../sales/sales.ts';
import { Shop } from '../shop/shop.ts';
import { compare, products, refusal, SampleOffice } from '../testing/sample-office.ts';

const [laptop, desktop] = [`host:m${'a'.repeat(16)}`, `host:m${'b'.repeat(16)}`];

it('a single seat keeps its id when it is renewed, and leaves a revoked one behind when it moves', async () => {
  await using sample = await SampleOffice.make();
  await sample.issue({ hostId: laptop, products: { studio: 1 }, for: '1y' });
  await expect(sample.issue({ renew: '1y', products: { studio: 2 } })).rejects.toThrow('one count and one expiry');
  const renewed = parseLicense((await sample.issue({ renew: '1y' })).text);
  const features = [{ ...compare, count: 1, expiresAt: '2028-01-10' }];
  expect([renewed.id, renewed.servers, renewed.hostId, renewed.features]).toEqual(['acme-0001', [], laptop, features]);
  expect(parseLicense((await sample.issue({ hostId: desktop })).text)).toMatchObject({
    id: 'acme-0003',
    hostId: desktop,
    features,
  });
  expect(await sample.office.customers()).toMatchObject([{ rehosts: 1, until: '2028-01-10' }]);
  sample.today = '2026-02-09';
  expect((await sample.office.revoked()).licenses).toEqual([]);
  sample.today = '2026-02-10';
  expect((await sample.office.revoked()).licenses).toEqual(['acme-0001']);
});

it('a trial counts days from its first use, and nothing of it carries over to a purchase', async () => {
  await using sample = await SampleOffice.make();
  const trial = { trial: 30, products: { studio: 1, stock: 5 } };
  expect(parseLicense((await sample.issue(trial)).text).features[0]).toEqual({ ...compare, count: 1, days: 30 });
  expect(await sample.office.customers()).toMatchObject([{ state: 'trial', trialDays: 30 }]);
  await expect(sample.issue(trial)).rejects.toMatchObject(refusal('NOT_CONFIRMED', 'was already a trial'));
  await expect(sample.issue({ renew: '1y' })).rejects.toThrow('has a trial');
  await expect(sample.issue({ products: { studio: 1 }, for: '1y' })).rejects.toThrow('--host-id');
  expect(sample.load(await sample.first({ stock: 1 }))).toEqual({ export: '100 units until 2027-01-10' });
});

it('says when only products in JavaScript accept a file', async () => {
  await using sample = await SampleOffice.make();
  const seat = await sample.issue({ hostId: laptop, products: { studio: 1, suite: 1 }, for: '1y' });
  const withOverdraft = await sample.issue({ add: { graceful: 1 } });
  const served = await sample.first({ graceful: 1 }, { customer: 'other' });
  expect(
    [seat, withOverdraft, served].map(({ plan }) => plan?.notes.filter((note) => note.includes('JavaScript'))),
  ).toEqual([
    [],
    [
      'Only JavaScript products accept this file: the other client libraries need a license server to support overdraft.',
    ],
    [],
  ]);
});

it('warns of such terms on desktops, and lets the order pass without a confirmation', { tags: 'slow' }, async () => {
  await using sample = await SampleOffice.make();
  const sale = { products: { graceful: 1 }, for: '1y', machines: 1 };
  const sell = async (customer: string, order: object) =>
    (await new Sales(sample.office).sell({ ...sale, customer, ...order })).plan?.cautions;
  const cautions = [expect.stringContaining('only JavaScript products support overdraft')];
  expect(await sell('desktops', {})).toEqual(cautions);
  expect(await sell('servers', { machines: undefined })).toBeUndefined();
  expect(await sell('plain', { products: { studio: 1 } })).toBeUndefined();
  expect(await sample.office.plan({ customer: 'plain', add: { graceful: 1 } })).toMatchObject({ cautions });
  const posted = await new Shop(sample.office).post({ ...sale, type: 'sale', customer: 'buyer', reference: 'in_1' });
  expect(posted.state).toBe('recorded');
});

it('asks before an add-on moves all seats to a second machine', async () => {
  await using sample = await SampleOffice.make();
  await sample.issue({ hostId: laptop, products: { studio: 1 }, for: '1y' });
  await expect(sample.issue({ hostId: desktop, add: { studio: 1 } })).rejects.toThrow('under another customer name');
});

it('says when only one process will run, and allows any number with a word in the catalog', {
  tags: 'slow',
}, async () => {
  await using sample = await SampleOffice.make();
  const { plan } = await sample.issue({ hostId: laptop, products: { studio: 1 }, for: '1y' });
  expect(plan?.notes).toEqual([expect.stringMatching(/^Only one process.*"compare".*localSeats: uncounted/)]);
  await sample.sell(products, { localSeats: 'uncounted' });
  const counts = ({ text }: { text: string }) => parseLicense(text).features.map(({ count }) => count);
  expect(counts(await sample.issue({ add: { monthly: 1, tokens: 1 } }))).toEqual([1, 100, 10]);
  await sample.issue({ update: true });
  expect(counts(await sample.issue({ renew: '1y' }))).toEqual(['uncounted', 100, 10]);
  expect(counts(await sample.first({ studio: 1 }, { customer: 'served' }))).toEqual([1]);
});
