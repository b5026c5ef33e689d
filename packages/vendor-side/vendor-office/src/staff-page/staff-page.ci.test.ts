import { seededRandom } from '@lic/runtime/internal/virtual';
import { expect, it } from 'vitest';
import { Shop } from '../shop/shop.ts';
import type { Role } from '../staff/roles.ts';
import { sellWithOldKey } from '../testing/old-keys.ts';
import { PageBrowser, type Shown } from '../testing/page-browser.ts';
import { products } from '../testing/sample-office.ts';
import { staffOffice } from '../testing/staff-office.ts';
import { ViewStates } from './view-states.ts';

const year = { products: { compare: 1 }, for: '1y' };

/** An office whose customer `solo` has ten desktops. */
async function served() {
  const office = await staffOffice();
  const { key } = await office.local('sell', { customer: 'solo', ...year, machines: 10 });
  await office.start();
  async function signIn(name: string, role: Role = 'sales'): Promise<PageBrowser> {
    await office.add(name, role);
    const browser = new PageBrowser((exchange) => office.service?.handleStaff(exchange));
    await browser.open('/sign-in', { token: office.tokens.get(name) ?? '' });
    return browser;
  }
  const desktops = async () => (await office.sample.office.customer('solo')).sale?.machines;
  return Object.assign(office, { key, signIn, desktops });
}

const preview = (browser: PageBrowser, fields: Record<string, string>) =>
  browser.open('/order', { customer: 'solo', step: 'preview', ...fields });
const confirm = (browser: PageBrowser, { hidden }: Shown) => browser.open('/order', { ...hidden, step: 'confirm' });

it('adds desktops once, also if the form is repeated or a second clerk adds as many', async () => {
  await using office = await served();
  const ann = await office.signIn('ann@example.com');
  const bob = await office.signIn('bob');
  const ofAnn = await preview(ann, { kind: 'add', formId: 'page-a', addMachines: '2' });
  const ofBob = await preview(bob, { kind: 'add', formId: 'page-b', addMachines: '2' });
  expect(ofAnn.text).toContain('Desktops 10 12');
  await Promise.all([confirm(ann, ofAnn), confirm(ann, ofAnn)]);
  expect((await ann.open(ofAnn.target)).text).toContain('will not be recorded again');
  expect(await office.desktops()).toBe(12);

  const changed = await confirm(bob, ofBob);
  expect(changed).toMatchObject({ status: 409, text: expect.stringMatching(/new plan.*Desktops 12 14/) as string });
  expect(await office.desktops()).toBe(12);
  await confirm(bob, changed);
  await confirm(ann, ofAnn);
  expect(await office.desktops()).toBe(14);
});

it('sells hosted seats once the catalog has their addresses', async () => {
  await using office = await served();
  const ann = await office.signIn('ann');
  expect((await ann.open('/order?kind=sell')).text).not.toContain('Hosted seats');
  await office.sample.sell(products, { hosting: { addresses: ['tls://seats.example.com:7443'] } });
  expect((await ann.open('/order?kind=sell')).text).toContain('Hosted seats');
  const sale = { kind: 'sell', formId: 'page-a', customer: 'team', for: '1y', hosted: 'yes', 'quantity:compare': '5' };
  expect((await preview(ann, { ...sale, machines: '2' })).text).toContain('Leave “Desktops” empty');
  const shown = await preview(ann, sale);
  expect(shown.text).toContain('Seats on a server that you host');
  await confirm(ann, shown);
  expect((await ann.open('/customer?customer=team')).text).toMatch(/Runs on a server that you host Label \w{20}/);
});

it('takes desktops away under Reduce, but not the last one, and never under Add', async () => {
  await using office = await served();
  const ann = await office.signIn('ann');
  const reduce = { kind: 'reduce', formId: 'page-a' };
  expect((await preview(ann, { ...reduce, reduceMachines: '10' })).text).toContain('solo has 10 desktops');
  const negative = await preview(ann, { kind: 'add', formId: 'page-b', addMachines: '-3' });
  expect(negative.text).toContain('Desktops to add: expected a whole number of at least 1');
  const shown = await preview(ann, { ...reduce, reduceMachines: '3' });
  expect(shown.text).toMatch(/Desktops 10 7.*falls from 10 to 7\. Confirm Change/);
  await confirm(ann, shown);
  expect(await office.desktops()).toBe(7);
});

it('points out that a total is lower, and asks for no confirmation', async () => {
  await using office = await served();
  const { plan } = await office.local('issue', { customer: 'solo', machines: 2 });
  expect(plan).toMatchObject({
    desktops: { before: [{ machines: 10 }], after: [{ machines: 2 }] },
    cautions: ['The number of desktops falls from 10 to 2.'],
    warnings: [],
  });
});

it("keeps a search in a URL that hides it, outlasts the process, and is only its clerk's", async () => {
  await using office = await served();
  const ann = await office.signIn('ann');
  const { target } = await ann.open('/find', { text: 'Solo <solo@example.com>' });
  const state = target.replace('/find?state=', '');
  expect(target + Buffer.from(state, 'base64url').toString('latin1')).not.toContain('example.com');
  await office.start();
  expect((await ann.open(target)).text).toMatch(/solo.*name/);
  const bob = await office.signIn('bob');
  const refused = [await bob.open(target), await ann.open(`/key?state=${state}`), await ann.open(`${target}AA`)];
  expect(refused.map((one) => one.target)).toEqual(['/', '/', '/']);
  expect((await ann.open('/key?customer=solo')).text).not.toContain(office.key);
});

it('puts no license key into a URL, not even encrypted or with a typing error', async () => {
  await using office = await served();
  const { key } = office;
  const ann = await office.signIn('ann');
  const states = new ViewStates(office.sample.office);
  await sellWithOldKey(office.sample.office, { customer: 'moved', ...year }, 'KQXM-DPLW');
  const searches = [
    { text: 'kqxm dplw', shown: /moved.*key from the previous system/ },
    { text: key, shown: /solo.*license key/ },
    { text: `Key: ${key.toLowerCase().replaceAll('-', ' ')}, thanks`, shown: /solo.*license key/ },
    { text: key.slice(0, -1), shown: /No customer matches/ },
  ];
  for (const { text, shown } of searches) {
    const { target } = await ann.open('/find', { text });
    const viewer = { clerk: { name: 'ann', role: 'sales' }, path: '/find' } as const;
    const state = await states.decode(target.replace('/find?state=', ''), viewer);
    expect(state?.fields).toEqual({});
    expect((await ann.open(target)).text).toMatch(shown);
  }

  for (const one of [key, 'KQXM-DPLW']) {
    const noted = await preview(ann, { kind: 'cancel', formId: 'page-a', note: `Refund of ${one}.` });
    expect(noted).toMatchObject({ target: '/order', text: expect.stringContaining('Preview') as string });
  }
});

it('shows the form of an order that is too long for a URL', async () => {
  await using office = await served();
  const shown = await preview(await office.signIn('ann'), { kind: 'cancel', note: 'x'.repeat(4_000) });
  expect(shown).toMatchObject({ target: '/order', status: 422, text: expect.stringContaining('Note: ') as string });
});

it('names no option or command, whatever a clerk orders for whom', { timeout: 120_000 }, async () => {
  await using office = await served();
  const { sample } = office;
  await sample.first({ studio: 5 });
  await sample.issue({ add: { compare: 2 }, for: 'permanent', maintenance: '1y' }, { confirmed: true });
  await sample.issue({ customer: 'seat', hostId: 'host:m0000000000000009', ...year });
  await sample.issue({ customer: 'trial', trial: 7, ...year });
  const period = { products: { compare: 1 }, machines: 1, from: '2026-01-11', until: '2026-02-10' };
  await new Shop(sample.office).post({ type: 'subscription', customer: 'sub', reference: 'in_1', ...period });
  const ann = await office.signIn('ann');

  const random = seededRandom('orders');
  const pick = (...values: string[]): string => random.pick(values);
  const sometimes = (...values: string[]): string => (random.chance(0.2) ? pick(...values) : '');
  const messages = new Set<string>();
  for (let round = 0; round < 150; round++) {
    const customer = pick('solo', 'acme', 'seat', 'trial', 'sub', 'Solo');
    const fields = {
      customer,
      kind: pick('sell', 'renew', 'renew', 'add', 'add', 'reduce', 'reduce', 'rename', 'undo', 'cancel', 'merge'),
      formId: `page-${round}`,
      undo: `${customer}-000${pick('1', '2', '3')}`,
      renew: pick('', '1y', '1y', 'permanent'),
      for: pick('', '', '1y', 'permanent', '2020-01-01'),
      start: sometimes('2026-06-01', '2030-01-01'),
      maintenance: sometimes('1y', 'soon'),
      seats: sometimes('permanent', 'all', '2027-01-10'),
      edition: sometimes('sold'),
      termsOf: sometimes('studio'),
      addMachines: sometimes('2'),
      reduceMachines: sometimes('2'),
      [`quantity:${pick('compare', 'compare', 'studio', 'site')}`]: pick('', '1', '1', '9'),
    };
    const shown = await preview(ann, fields);
    const isConfirmed = 'digest' in shown.hidden && fields.kind !== 'cancel' && random.chance(0.3);
    for (const { text } of isConfirmed ? [shown, await confirm(ann, shown)] : [shown]) {
      expect(text, JSON.stringify(fields)).not.toMatch(
        /--[a-z]|\blic (?:issue|office|sell|customers)|\w=\d|first, sale/,
      );
      if (shown.status !== 200) messages.add(text.slice(0, 60));
    }
  }
  // The orders must have met many different refusals.
  expect(messages.size).toBeGreaterThan(25);
});
