import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { adminKeyOf } from '@lic/core/internal';
import { expect, it, vi } from 'vitest';
import { hostedIdentityOf, pullTokenOf } from '../hosting-protocol/hosting-secret.ts';
import { dateOf, dayAt } from '../input/calendar.ts';
import { Secret } from '../lifecycle/secret.ts';
import { Shop } from '../shop/shop.ts';
import type { Role } from '../staff/roles.ts';
import { PageBrowser } from '../testing/page-browser.ts';
import { products, refusal } from '../testing/sample-office.ts';
import { send, staffOffice } from '../testing/staff-office.ts';

const addresses = ['tls://seats.example.com:7443', 'tls://*.seats.example.com:443'];
const sale = { products: { compare: 5 }, for: '1y', hosted: true };
const secretPattern = /lic-admin-[\da-f]{64}/;

/** A served office that has sold hosted seats to `team`. */
async function served() {
  const office = await staffOffice();
  await office.sample.sell(products, { hosting: { addresses } });
  const sold = await office.local('sell', { customer: 'team', ...sale, reference: 'PO-1' });
  const label = (await office.local('customer', { customer: 'team' })).sale?.label ?? '';
  const secret = (await Secret.read(office.sample.office)).hostingSecret(1);
  const { publicKey: identity } = await hostedIdentityOf(secret, label);
  await office.start();
  const request = { target: '/v1/hosting/pull', headers: { authorization: `Bearer ${pullTokenOf(secret)}` } };
  return Object.assign(office, {
    sold,
    label,
    pull: (fields = {}) => send(office.service?.handle, request, { label, identity, ...fields }),
    async signIn(role: Role): Promise<PageBrowser> {
      await office.add(role, role);
      const browser = new PageBrowser((exchange) => office.service?.handleStaff(exchange));
      await browser.open('/sign-in', { token: office.tokens.get(role) ?? '' });
      return browser;
    },
  });
}

const publicKeyOf = async (secret = '') => (await adminKeyOf(secret)).publicKey;

it('issues no file for a pull that only checks a secret, since a stranger can cause it', async () => {
  await using office = await served();
  const before = await office.sample.office.customer('team');
  const { body } = await office.pull({ isSecretCheck: true });
  expect(await office.sample.office.customer('team')).toEqual(before);
  expect(body.adminKey).toBe(await publicKeyOf(office.sold.adminSecret));
  expect(body).not.toHaveProperty('license');
  expect((await office.pull()).body.revision).toBeGreaterThan(body.revision);
});

it('gives a sale a second secret, which is replaced independently of the key', async () => {
  await using office = await served();
  const { key, adminSecret, consoleUrl } = office.sold;
  expect(adminSecret).toMatch(secretPattern);
  expect(consoleUrl).toBe(`https://${office.label}.seats.example.com`);
  expect(await office.local('sell', { customer: 'team', ...sale, reference: 'PO-1' })).toMatchObject({
    key,
    adminSecret,
  });
  expect((await office.local('sell', { customer: 'other', ...sale })).adminSecret).not.toBe(adminSecret);
  const { body: first } = await office.pull();
  expect(first.adminKey).toBe(await publicKeyOf(adminSecret));

  const next = await office.local('replaceAdminSecret', { customer: 'team' });
  expect(next.adminSecret).not.toBe(adminSecret);
  expect(await office.local('key', { customer: 'team' })).toEqual({ key, ...next });
  const { body: second } = await office.pull();
  expect(second).toMatchObject({ adminKey: await publicKeyOf(next.adminSecret), accessIds: first.accessIds });
  expect(second.revision).toBeGreaterThan(first.revision);
  expect(await office.local('replaceKey', { customer: 'team' })).toMatchObject(next);
  expect(await office.local('replaceAdminSecret', { customer: 'team' })).not.toEqual(next);

  expect(await office.local('sell', { customer: 'solo', ...sale, hosted: false })).not.toHaveProperty('adminSecret');
  await expect(office.local('replaceAdminSecret', { customer: 'solo' })).rejects.toMatchObject(
    refusal('ORDER_INVALID', 'no hosted seats'),
  );
});

it('gives a shop the secret with each answer that has the key', async () => {
  await using office = await served();
  const shop = new Shop(office.sample.office);
  const today = dayAt(office.sample.office.store.runtime.now());
  const period = { type: 'subscription', customer: 'monthly', products: sale.products, hosted: true } as const;
  for (const order of [
    { type: 'sale', customer: 'once', reference: 'a', ...sale } as const,
    { ...period, reference: 'b', from: dateOf(today), until: dateOf(today + 29) },
  ]) {
    const answer = await shop.post(order);
    expect(answer).toMatchObject({ adminSecret: expect.stringMatching(secretPattern), consoleUrl: expect.any(String) });
    expect(answer).toEqual({ state: 'recorded', ...(await office.local('key', { customer: order.customer })) });
    expect(await shop.post(order)).toEqual(answer);
  }
  const later = await shop.post({ ...period, reference: 'c', from: dateOf(today + 30), until: dateOf(today + 59) });
  expect(later).toEqual({ state: 'recorded' });
});

it('lets support replace the secret on the page, and shows it to no viewer, log or file', async () => {
  await using office = await served();
  const support = await office.signIn('support');
  const viewer = await office.signIn('viewer');
  const fields = { customer: 'team' };
  expect((await support.open('/replace-secret', fields)).text).toContain('will stop working');
  expect((await support.open('/key', fields)).text).toContain(office.sold.adminSecret);
  await support.open('/replace-secret', { ...fields, confirmed: 'yes' });
  const shown = await support.open('/key', fields);
  expect(shown.text).toMatch(secretPattern);
  expect(shown.text).not.toContain(office.sold.adminSecret);
  expect(office.log).toContainEqual(expect.objectContaining({ call: 'replaceAdminSecret', by: 'support', ...fields }));

  expect((await viewer.open('/replace-secret', { ...fields, confirmed: 'yes' })).status).toBe(403);
  const view = await viewer.open('/customer?customer=team');
  expect(view.text).toMatch(/New administrator&#39;s secret/);
  const path = office.sample.directory.path;
  const files = (await readdir(path, { recursive: true, withFileTypes: true })).filter((one) => one.isFile());
  const seen = [
    view,
    await viewer.open('/key', fields),
    await viewer.open(shown.target),
    await office.ask('viewer', 'customer', fields),
    await office.ask('viewer', 'customers'),
    await office.pull(),
    office.log,
    await Promise.all(files.map((one) => readFile(join(one.parentPath, one.name), 'utf8').catch(() => ''))),
  ];
  expect(JSON.stringify(seen)).not.toMatch(secretPattern);
});

it("tells a process where to renew, by default at the link of the customers' page", async () => {
  await using office = await served();
  expect((await office.pull()).body).not.toHaveProperty('renewUrl');
  const page = { renew: 'https://example.com/renew' };
  await office.sample.sell(products, { page, hosting: { addresses } });
  expect((await office.pull()).body.renewUrl).toBe(page.renew);
  await office.sample.sell(products, { page, hosting: { addresses, renew: 'https://example.com/seats' } });
  expect((await office.pull()).body.renewUrl).toBe('https://example.com/seats');
});

it("shows a viewer a pull's figures, and answers a pull whose figures can't be stored", async () => {
  await using office = await served();
  const { store } = office.sample.office;
  const viewer = await office.signIn('viewer');
  expect((await viewer.open('/customer?customer=team')).text).toContain('has not reported any usage yet');
  const atMs = store.runtime.now();
  const days = [{ day: dateOf(dayAt(atMs)), peak: 5, denials: 7 }];
  const figures = { atMs, features: [{ feature: 'compare', licensed: 5, inUse: 3, days }] };
  expect((await office.pull({ figures: { atMs: 'now' } })).status).toBe(200);
  vi.spyOn(store, 'reviseExpendable').mockRejectedValueOnce(new Error('The disk is full.'));
  expect((await office.pull({ figures })).status).toBe(200);
  expect((await office.pull({ figures })).status).toBe(200);
  await vi.waitFor(async () => {
    expect((await viewer.open('/customer?customer=team')).text).toMatch(
      /compare 3 of 5 5 7 As of [\d-]+ \d\d:\d\d UTC/,
    );
  });

  const surplus = { seats: 2, sinceMs: Date.UTC(2026, 0, 2, 3, 4) };
  await office.pull({ figures: { atMs, features: [{ feature: 'compare', licensed: 1, inUse: 3, surplus, days }] } });
  await vi.waitFor(async () => {
    expect((await viewer.open('/customer?customer=team')).text).toContain(
      'compare has exceeded its license since 2026-01-02 03:04 UTC, currently by 2 seats.',
    );
  });
});
