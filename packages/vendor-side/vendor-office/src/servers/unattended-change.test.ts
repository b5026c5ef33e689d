import { ed25519Scheme } from '@lic/core';
import { expect, it } from 'vitest';
import type { Order } from '../input/order.ts';
import { compare, licensesIn, machine, products, SampleOffice } from '../testing/sample-office.ts';
import { whyNotUnattended } from './unattended-change.ts';

it('lets renewals and add-ons pass, and names any other change', { tags: 'slow' }, async () => {
  await using sample = await SampleOffice.make();
  let last = await sample.first(
    Object.fromEntries(Object.keys(products).map((name) => [name, 5])),
    {},
    { confirmed: true },
  );
  const reasonAfter = async (order: Partial<Order>, options = {}) => {
    const before = licensesIn(last);
    last = await sample.issue(order, { confirmed: true, ...options });
    return whyNotUnattended(before, licensesIn(last), sample.nowMs);
  };
  expect(await reasonAfter({ renew: '1y' })).toBeUndefined();
  expect(await reasonAfter({ add: { studio: 1, named: 1, stock: 1 }, for: '3m' })).toBeUndefined();
  await sample.sell({ ...products, studio: [compare] });
  expect(await reasonAfter({ update: true })).toBe('The new license has more restrictive terms for "compare": borrow.');
  expect(await reasonAfter({ rehost: await machine(3) })).toBe('The new license lists different servers.');
  const signer = (await ed25519Scheme.generate()).privateKeyPem;
  expect(await reasonAfter({ rekey: true }, { signer })).toContain('different vendor key');
});
