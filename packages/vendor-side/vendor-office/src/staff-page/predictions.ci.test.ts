import { expect, it } from 'vitest';
import { Shop } from '../shop/shop.ts';
import { PageBrowser } from '../testing/page-browser.ts';
import { requestOf } from '../testing/sales-office.ts';
import { machines, products } from '../testing/sample-office.ts';
import { send, staffOffice } from '../testing/staff-office.ts';

const year = { products: { compare: 1 }, for: '1y' };

/** An office with these settings in its catalog, and a browser in which an admin has signed in. */
async function served(settings: object = {}) {
  const office = await staffOffice();
  await office.sample.sell(products, settings);
  await office.start();
  await office.add('ann', 'admin');
  const browser = new PageBrowser((exchange) => office.service?.handleStaff(exchange));
  await browser.open('/sign-in', { token: office.tokens.get('ann') ?? '' });

  /** Previews and confirms an order, and returns the texts of both views. */
  async function order(fields: Record<string, string>): Promise<{ preview: string; outcome: string }> {
    const { text, hidden } = await browser.open('/order', { step: 'preview', ...fields });
    return { preview: text, outcome: (await browser.open('/order', { ...hidden, step: 'confirm' })).text };
  }
  const activate = (key: string, name: string) =>
    send(office.service?.handle, { target: '/v1/activate' }, requestOf(key, name));

  /** Releases the only active machine of `solo`, and returns the question before that. */
  async function release(): Promise<string> {
    const { sale } = await office.local('customer', { customer: 'solo' });
    const machine = sale?.machines.find(({ isReleased }) => !isReleased)?.id ?? expect.unreachable();
    const { text, hidden } = await browser.open('/release', { customer: 'solo', machine });
    await browser.open('/release', { ...hidden, confirmed: 'yes' });
    return text;
  }
  return Object.assign(office, { browser, order, activate, release });
}

it("names the products in each order's preview", async () => {
  await using office = await served();
  const previewOf = async (fields: Record<string, string>) =>
    (await office.order({ customer: 'solo', ...fields })).preview;
  expect(await previewOf({ kind: 'sell', for: '1y', 'quantity:site': '1', 'quantity:studio': '2' })).toContain(
    'Products site × 1 until 2027-01-10 studio × 2 until 2027-01-10',
  );
  expect(await previewOf({ kind: 'reduce', 'quantity:site': '1' })).toMatch(
    /Products site × 1 until \S+ studio × 2 until \S+ studio × 2 until .*print&quot; 1 has no seats from now on/,
  );
  expect(await previewOf({ kind: 'cancel' })).toMatch(/^ Cancel the license .*Products studio × 2 until \S+ nothing/);

  await office.sample.issue({ customer: 'trial', trial: 7, products: { compare: 1 } });
  expect(await previewOf({ customer: 'trial', kind: 'rename', licensee: 'Tom' })).not.toContain('permanently');
});

it('says before a release when another machine can activate', async () => {
  await using office = await served({ activation: { earlyMoves: 1 } });
  const { key } = await office.local('sell', { customer: 'solo', ...year, machines: 1 });
  await office.activate(key, 'first');
  expect(await office.release()).toMatch(
    /keep working until 2026-02-09, .* early moves .* another machine immediately/,
  );
  expect((await office.activate(key, 'second')).status).toBe(200);

  expect(await office.release()).toContain('activate another machine before 2026-02-10, unless you add a desktop');
  expect((await office.activate(key, 'third')).body.error.message).toContain('available on 2026-02-10');
  await office.order({ customer: 'solo', kind: 'add', addMachines: '1' });
  expect((await office.activate(key, 'third')).status).toBe(200);

  await office.order({ customer: 'solo', kind: 'cancel' });
  expect(await office.release()).toContain('The license is no longer active');
});

it('says that a permanent file never frees its place, and takes the confirmation twice', async () => {
  await using office = await served({ activation: { earlyMoves: 0, wholeTerm: true } });
  const { key } = await office.local('sell', { customer: 'solo', ...year, for: 'permanent', machines: 1 });
  await office.activate(key, 'first');
  const { sale } = await office.local('customer', { customer: 'solo' });
  const fields = { customer: 'solo', machine: sale?.machines[0]?.id ?? '' };
  const { text, hidden } = await office.browser.open('/release', fields);
  expect(text).toMatch(/keep working permanently\. .* another machine unless you add a desktop/);

  const confirm = async () => (await office.browser.open('/release', { ...hidden, confirmed: 'yes' })).text;
  expect(await confirm()).toContain('The machine was released');
  expect(await confirm()).toContain('The machine was released');
  expect((await office.browser.open('/release', fields)).target).toBe('/customer?customer=solo');
  expect((await office.activate(key, 'second')).body.error.code).toBe('NO_PLACES');
});

it('says how an order reaches each kind of customer', async () => {
  await using office = await served({ hosting: { addresses: ['tls://seats.example.com:7443'] } });
  await office.sample.issue({ customer: 'seat', hostId: 'host:m0000000000000009', ...year });
  await office.sample.issue({ customer: 'site', requests: machines, ...year });
  await office.local('sell', { customer: 'pending', ...year });
  await office.local('sell', { customer: 'desktop', ...year, machines: 1 });
  await office.local('sell', { customer: 'team', ...year, hosted: true });
  const outcomes = {
    seat: 'recorded. Send the customer the latest file.',
    site: 'a reduction needs the approval',
    pending: 'when they are set up with the key',
    desktop: 'machines will download the updated license',
    team: 'will receive the updated license within ten minutes',
  };
  for (const [customer, expected] of Object.entries(outcomes))
    expect((await office.order({ customer, kind: 'renew', renew: '1y' })).outcome).toContain(expected);

  const { text } = await office.browser.open('/replace-key', { customer: 'team' });
  expect(text).toContain('except those who have a personal key');
  const { outcome } = await office.order({ customer: 'team', kind: 'cancel' });
  expect(outcome).toContain('The license was cancelled. The hosted server will disconnect its clients');
  expect((await office.order({ customer: 'desktop', kind: 'cancel' })).outcome).toContain('already sent remain valid');
});

it('says that a period stays recorded if its reduction is dismissed', async () => {
  await using office = await served();
  const shop = new Shop(office.sample.office);
  const period = { type: 'subscription', customer: 'sub', from: '2026-01-11' } as const;
  await shop.post({ ...period, reference: 'in_1', products: { compare: 5 }, until: '2026-02-10' });
  await shop.post({ ...period, reference: 'in_2', products: { compare: 2 }, until: '2026-03-10' });
  const { text, hidden } = await office.browser.open('/dismiss', { customer: 'sub', reference: 'in_2' });
  expect(text).toContain('The period in_2 of sub stays recorded.');
  expect((await office.browser.open('/dismiss', { ...hidden, confirmed: 'yes' })).text).toContain('stays recorded');
  expect((await office.sample.office.customer('sub')).products).toMatchObject([{ quantity: 5 }, { quantity: 2 }]);
});
