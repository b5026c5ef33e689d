import { expect, it } from 'vitest';
import { Shop } from '../shop/shop.ts';
import type { ShopOrder } from '../shop/shop-order.ts';
import { PageBrowser } from '../testing/page-browser.ts';
import { staffOffice } from '../testing/staff-office.ts';

const customer = 'acme';
const year = { type: 'subscription', customer, from: '2026-01-11', until: '2026-12-31' } as const;
const sale = { type: 'sale', customer: 'web', reference: 's', products: { compare: 1 }, for: '1y' } as const;

/** An office that has got these orders, and a browser in which a member of sales has signed in. */
async function served(...orders: readonly ShopOrder[]) {
  const office = await staffOffice();
  const shop = new Shop(office.sample.office);
  for (const order of orders) await shop.post(order);
  await office.start();
  await office.add('ann', 'sales');
  const browser = new PageBrowser((exchange) => office.service?.handleStaff(exchange));
  await browser.open('/sign-in', { token: office.tokens.get('ann') ?? '' });
  return Object.assign(office, { shop, browser });
}

it("shows in a customer's view what waits and what it would take away, and decides it there", async () => {
  await using office = await served(
    { ...year, reference: 'in_1', products: { compare: 20 }, at: '2026-01-11T08:00:00Z' },
    { type: 'end', customer, reference: 'gone', at: '2026-01-11T08:30:00Z', until: '2026-03-31' },
    sale,
    { type: 'refund', customer: 'web', reference: 'back', of: 's' },
  );
  const { text, hidden } = await office.browser.open(`/customer?customer=${customer}`);
  expect(text).toContain('End of the subscription on 2026-03-31');
  expect(text).toContain('Accepting takes away: compare: none instead of 20, from 2026-04-01 until 2026-12-31');
  expect(text).not.toContain('Refund of s');

  const decided = await office.browser.open('/accept', { ...hidden, customer, reference: 'gone' });
  expect(decided.target).toBe('/customer?customer=acme&decided=recorded');
  expect(decided.text).toContain('The order is recorded.');
  expect(decided.text).not.toContain('Accepting takes');
});

it("describes waiting orders in a clerk's words, also those that 0.6.0 has stored", async () => {
  const renewal = { type: 'renewal', customer: 'web' } as const;
  await using office = await served(
    { ...sale, machines: 2 },
    { ...renewal, reference: 'late', until: '2026-06-30', products: { compare: 3 }, machines: 4 },
    { ...renewal, reference: 'plan', until: '2028-01-10', products: { studio: 1 } },
    { type: 'addOn', customer: 'early', reference: 'more', products: { studio: 2 }, for: '18m' },
  );
  const { store } = office.sample.office;
  const shown = (await office.browser.open('/waiting')).text;
  expect(shown).toContain('Renewal until 2026-06-30: compare × 3 on 4 desktops');
  expect(shown).toContain('Add-on: studio × 2, for 18 months');
  expect(shown).not.toMatch(/--[a-z]|lic issue|addOn/);
  // No clerk can accept the late renewal or the early add-on.
  expect(shown.match(/Accept Dismiss/g)).toHaveLength(1);

  for (const name of await store.list('shop/waiting')) {
    const { causes: _causes, ...stored } = JSON.parse(await store.readFile(`shop/waiting/${name}`));
    await store.write(`shop/waiting/${name}`, JSON.stringify(stored));
  }
  expect((await office.browser.open('/waiting')).text).toBe(shown);
});
