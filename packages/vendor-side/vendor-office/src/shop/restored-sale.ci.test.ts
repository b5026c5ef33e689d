import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { requestOf, salesOffice } from '../testing/sales-office.ts';
import { Shop } from './shop.ts';

const sale = { type: 'sale', customer: 'sub-1', reference: 'in-1', products: { compare: 1 }, for: '1y' } as const;

it.each([
  ['desktops gets the same key', 1, true],
  ['servers gets another key, since the first may have its pool', undefined, false],
])('after a restore, a repeated sale for %s', async (_, machines, isSame) => {
  await using office = await salesOffice();
  const shop = new Shop(office.sample.office);
  const { key } = await shop.post({ ...sale, machines });
  rmSync(office.sample.journalPath(sale.customer));
  office.sample.today = '2026-01-12';
  await office.restart({ isRestored: true });
  expect((await shop.post({ ...sale, machines })).key === key).toBe(isSame);
  if (isSame) await office.service.activate(requestOf(key ?? '', 'pc'));
});

it('a derived key differs by customer, by office and by sale, and is replaced by a random one', async () => {
  await using office = await salesOffice();
  await using other = await salesOffice();
  const keyOf = async ({ sample }: typeof office, order: object = {}) =>
    (await new Shop(sample.office).post({ ...sale, machines: 1, ...order })).key;
  const keys = [await keyOf(office), await keyOf(office, { customer: 'sub-2' }), await keyOf(other)];
  keys.push(await office.sales.key(sale.customer, { replace: true }));
  await office.order({ customer: sale.customer, cancel: true });
  await keyOf(office, { reference: 'in-2' });
  keys.push((await new Shop(office.sample.office).accept(sale.customer, 'in-2')).key);
  expect(new Set([...keys, undefined]).size).toBe(6);
});

it.each([
  ['is about to end', '2027-01-20', 'shorter'],
  ['has ended', '2027-02-01', 'SALE_ENDED'],
])('a restored sale that %s shortens no file until it is approved', async (_, today, afterApproval) => {
  await using office = await salesOffice();
  const first = await office.activate('pc');
  const backup = readFileSync(office.sample.journalPath());
  await office.order({ renew: '1y' });
  office.sample.today = today;
  const renewed = await office.refresh(first);
  writeFileSync(office.sample.journalPath(), backup);
  await office.restart({ isRestored: true });
  await expect(office.refresh(renewed)).rejects.toMatchObject({ code: 'ACTIVATION_UNAVAILABLE' });
  await office.sales.approve('acme');
  const outcome = await office.refresh(renewed).then(
    ({ fileEndsAtMs = 0 }) => (fileEndsAtMs < (renewed.fileEndsAtMs ?? 0) ? 'shorter' : 'as long'),
    ({ code }) => code,
  );
  expect(outcome).toBe(afterApproval);
});
