import { afterEach, expect, it, vi } from 'vitest';
import type { Subscription } from './refunds.ts';
import { invoice, line, parentFor, send } from './samples.ts';
import { daySeconds } from './testing/paid-days.ts';
import { type ServedShop, serveShop } from './testing/served-shop.ts';

afterEach(() => void vi.useRealTimers());

const now = (): number => Math.floor(Date.now() / 1000);

function subscribe({ shop }: ServedShop, number: number, metadata: Record<string, string> = {}) {
  const month = line('price_studio_hosted', number, { start: now(), end: now() + 30 * daySeconds }, `si_${number}`);
  const paid = invoice(`in_${number}`, 'subscription_create', month);
  return send('invoice.paid', { ...paid, parent: parentFor(`sub_${number}`, metadata) }, shop);
}

it("keeps a returning team's key, console and administrator, and mails none of them again", async () => {
  await using served = await serveShop();
  const { sales, shop, mails } = served;
  await subscribe(served, 1);
  await sales.key('sub_1', { replace: true });
  // A hosting process brings a removed administrator back only if this secret changes.
  const access = async () => [await sales.key('sub_1'), await sales.adminSecret('sub_1')];
  const before = await access();

  vi.setSystemTime((now() + 90 * daySeconds) * 1000);
  const deleted: Subscription = { id: 'sub_1', customer: 'cus_1', ended_at: now() };
  await send('customer.subscription.deleted', deleted, shop);
  expect((await subscribe(served, 2)).text).toBe('in_2 is recorded, and continues sub_1.');
  expect(await sales.sale('sub_1')).toMatchObject({ kind: 'hosted', products: 'studio=2' });
  expect([await access(), mails.length]).toEqual([before, 1]);
});

it('gives a second subscription its key at once only if the checkout says that it is no return', async () => {
  await using served = await serveShop();
  await subscribe(served, 1);
  expect((await subscribe(served, 2)).text).toBe('in_2 is waiting.');
  expect((await subscribe(served, 3, { lic_customer: 'new' })).text).toBe('in_3 is recorded.');
  expect(served.mails).toHaveLength(2);
});
