import { ed25519Scheme, keyIdOf, verifyLicense } from '@lic/core';
import { expect, it } from 'vitest';
import { featuresIn, requestOf, salesOffice, vendorKeys } from '../testing/sales-office.ts';
import { products, refusal, vendorKey } from '../testing/sample-office.ts';

/** The count, last day and grace of each feature in the file of that day. */
async function fileOn(shop: Awaited<ReturnType<typeof salesOffice>>, today: string): Promise<string> {
  shop.sample.today = today;
  const record = await shop.activate('pc');
  expect(record.refreshAtMs).toBeGreaterThan(record.issuedAtMs);
  expect(record.urgentAtMs).toBeGreaterThanOrEqual(record.refreshAtMs);
  return featuresIn(record)
    .map(({ count, expiresAt, graceDays = 0 }) => `${count} until ${expiresAt}+${graceDays}`)
    .join();
}

it('grace follows only the paid end, and never lengthens a file', async () => {
  await using shop = await salesOffice();
  expect(await fileOn(shop, '2026-12-12')).toBe('1 until 2027-01-10+0');
  expect(await fileOn(shop, '2026-12-15')).toBe('1 until 2027-01-10+3');
  expect(await fileOn(shop, '2027-01-09')).toBe('1 until 2027-01-10+14');
  const record = await shop.activate('pc');
  expect(record).toMatchObject({ urgentAtMs: Date.parse('2027-01-11'), fileEndsAtMs: Date.parse('2027-01-25') });
  expect(await fileOn(shop, '2027-01-24')).toBe('1 until 2027-01-10+14');
  shop.sample.today = '2027-01-25';
  await expect(shop.refresh(record)).rejects.toMatchObject(refusal('SALE_ENDED', 'expired on 2027-01-10 UTC'));
  await shop.order({ renew: '1y' });
  expect(await shop.refresh(record)).toMatchObject({
    licenseId: record.licenseId,
    paidUntilMs: Date.parse('2028-01-25'),
  });
});

it('a count follows an add-on with its own dates, and a renewal with another quantity', async () => {
  await using shop = await salesOffice({ products: { compare: 3 } });
  await shop.order({ add: { compare: 2 }, start: '2026-01-20', for: '2026-01-31' });
  await shop.order({ renew: '1y', products: { compare: 1 } });
  expect(await fileOn(shop, '2026-01-19')).toBe('3 until 2026-02-17+0');
  expect((await shop.activate('pc')).urgentAtMs).toBe(Date.parse('2026-01-20'));
  expect(await fileOn(shop, '2026-01-20')).toBe('5 until 2026-02-01+0');
  expect(await fileOn(shop, '2026-02-01')).toBe('3 until 2026-03-02+0');
  expect(await fileOn(shop, '2027-01-10')).toBe('3 until 2027-01-11+0');
  expect(await fileOn(shop, '2027-01-11')).toBe('1 until 2027-02-09+0');
});

it('an add-on that ends does not end the file', async () => {
  await using shop = await salesOffice({ for: 'permanent' });
  await shop.order({ add: { compare: 1 }, for: '5d' });
  const { fileEndsAtMs, paidUntilMs } = await shop.activate('pc');
  expect([fileEndsAtMs, paidUntilMs]).toEqual([Date.parse('2026-02-10'), undefined]);
});

it('a sale that starts later activates once a file reaches its start', async () => {
  await using shop = await salesOffice({ start: '2026-03-01' });
  await expect(shop.activate('early')).rejects.toMatchObject(
    refusal('NEEDS_CLERK', 'starts on 2026-03-01 UTC. Activate the license on or after 2026-01-31 UTC'),
  );
  shop.sample.today = '2026-01-31';
  expect(featuresIn(await shop.activate('pc'))).toMatchObject([
    { startsAt: '2026-02-28T10:00:00Z', expiresAt: '2026-03-01' },
  ]);
});

it('an offline file begins when its first day begins in UTC+14', async () => {
  await using shop = await salesOffice({ start: '2026-06-01' }, { offline: true });
  const record = await shop.service.activateOffline(requestOf(shop.key, 'pc'));
  expect(featuresIn(record)).toMatchObject([{ startsAt: '2026-05-31T10:00:00Z', expiresAt: '2027-05-31' }]);
});

it.each([
  ['after a gap has its places and seats', '2026-02-20', 3, { count: 4, startsAt: '2026-02-28T10:00:00Z' }],
  ['without a gap changes nothing', '2026-02-28', 1, { count: 1 }],
])('on the evening before its first day in UTC, a period %s', async (_, until, places, feature) => {
  await using shop = await salesOffice({ products: { compare: 1 }, for: '5d' });
  const pay = (from: string, last: string, compare: number, machines: number) =>
    shop.order({ reference: from, period: { type: 'paid', products: { compare }, machines, from, until: last } });
  await pay('2026-01-16', until, 1, 1);
  await pay('2026-03-01', '2026-03-31', 4, 3);
  shop.sample.today = '2026-02-28';
  expect(featuresIn(await shop.activate('pc1'))).toMatchObject([feature]);
  await expect(shop.activate('pc2')).rejects.toMatchObject({ code: 'NO_PLACES' });
  shop.sample.time = '10:00:00';
  const outcomes = await Promise.allSettled(['pc1', 'pc2', 'pc3', 'pc4'].map((name) => shop.activate(name)));
  expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(places);
});

it.each(['1y', 'permanent'])(
  'an offline file for %s has what a single seat gets, of each kind of product',
  async (term) => {
    const { compare: _, ...all } = Object.fromEntries(Object.keys(products).map((name) => [name, 2]));
    const order = { products: all, for: term, maintenance: term === '1y' ? undefined : '1y' };
    await using shop = await salesOffice(order, { offline: true });
    const request = requestOf(shop.key, 'pc');
    const seat = await shop.sample.issue({ ...order, customer: 'seat', hostId: request.hostId });
    const byName = (license: string) => Object.fromEntries(featuresIn({ license }).map((one) => [one.name, one]));
    expect(new Set(featuresIn(await shop.activate('pc')).map((one) => one.expiresAt))).toEqual(new Set(['2026-02-09']));
    expect(byName((await shop.service.activateOffline(request)).license)).toEqual(byName(seat.text));
    expect(byName((await shop.activate('pc')).license)).toEqual(byName(seat.text));
  },
);

it('the first vendor key that a product knows signs, and a failed signature takes no place', async () => {
  await using shop = await salesOffice();
  const next = await ed25519Scheme.generate();
  await shop.restart({
    signers: [{ publicKey: vendorKey.publicKey, sign: () => Promise.reject(new Error('no card')) }],
  });
  await expect(shop.activate('a')).rejects.toThrow('no card');
  await shop.restart({ signers: [next.privateKeyPem, vendorKey.privateKeyPem] });
  await expect(shop.activate('b', { vendorKeys: ['other'] })).rejects.toMatchObject({ code: 'NO_COMMON_VENDOR_KEY' });
  const { token, license } = await shop.activate('c');
  await verifyLicense(license, vendorKey.publicKey);
  const updated = await shop.service.refresh({ token, vendorKeys: [...vendorKeys, keyIdOf(next.publicKey)] });
  expect((await verifyLicense(updated.license, next.publicKey)).signature.keyId).toBe(updated.keyId);
});
