import { verifyLicense } from '@lic/core';
import { expect, it } from 'vitest';
import { featuresIn, salesOffice } from '../testing/sales-office.ts';
import { machines, refusal, vendorKey } from '../testing/sample-office.ts';

it('a key gives a desktop a short file, which is refreshed and moves to another machine', async () => {
  await using shop = await salesOffice();
  const first = await shop.activate('old', { key: shop.key.toLowerCase() });
  expect(await verifyLicense(first.license, vendorKey.publicKey)).toMatchObject({
    id: first.licenseId,
    hostId: first.hostId,
  });
  expect(featuresIn(first)).toEqual([{ name: 'merge', version: '1', count: 1, overdraft: 2, expiresAt: '2026-02-09' }]);
  await expect(shop.activate('new')).rejects.toMatchObject(refusal('NO_PLACES', 'maximum number of machines: old.'));
  shop.sample.today = '2026-03-01';
  expect(await shop.refresh(first)).toMatchObject({
    licenseId: first.licenseId,
    paidUntilMs: Date.parse('2027-01-11'),
    fileEndsAtMs: Date.parse('2026-03-31'),
    refreshAtMs: Date.parse('2026-03-02T09:00Z'),
    urgentAtMs: Date.parse('2026-03-21T03:00Z'),
  });
  await shop.service.deactivate(first);
  await shop.activate('new');
  await expect(shop.refresh(first)).rejects.toMatchObject({ code: 'MACHINE_RELEASED' });
});

it('a key gives servers one license, with the orders that came before', async () => {
  await using shop = await salesOffice({ machines: undefined, products: { studio: 25 } });
  await shop.order({ add: { studio: 5 } });
  const issue = () => shop.service.issueToServers(shop.key, { requests: machines });
  const issued = await issue();
  expect(issued.isFirstEver).toBe(true);
  expect(shop.sample.load(issued)).toEqual({ compare: '30 seats until 2027-01-10' });
  await expect(issue()).rejects.toMatchObject(refusal('NO_PLACES', ''));
  await expect(shop.activate('pc')).rejects.toMatchObject({ code: 'LICENSE_KEY_WRONG_KIND' });
});
