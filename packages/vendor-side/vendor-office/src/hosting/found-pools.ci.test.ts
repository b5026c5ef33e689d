import { cp } from 'node:fs/promises';
import { keyIdOf } from '@lic/core';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import type { HostingPullAnswer } from '../hosting-protocol/hosting-pull.ts';
import { hostedIdentityOf, pullTokenOf } from '../hosting-protocol/hosting-secret.ts';
import { signerOf } from '../issuing/sign-file.ts';
import { Secret } from '../lifecycle/secret.ts';
import { Sales } from '../sales/sales.ts';
import { Shop } from '../shop/shop.ts';
import type { ShopOrder } from '../shop/shop-order.ts';
import { runCall } from '../staff/calls.ts';
import { httpOffice, workingSigner } from '../testing/http-office.ts';
import { serverKeyPair } from '../testing/key-pairs.ts';
import { vendorKeys } from '../testing/sales-office.ts';
import { checkedOffice, products } from '../testing/sample-office.ts';

const bought = { customer: 'acme', reference: 'in-1', products: { compare: 5 }, hosted: true };
const sale = { type: 'sale', ...bought, for: '1y' } as const;
const january = { type: 'subscription', ...bought, from: '2026-01-11', until: '2026-02-10' } as const;
const february = { ...january, reference: 'in-2', from: '2026-02-11', until: '2026-03-10' } as const;

/** A served office with a backup that has no sale yet. */
async function restorableOffice() {
  const served = await httpOffice();
  const { sample } = served;
  await sample.sell(products, { hosting: { addresses: ['tls://*.seats.example.com:443'] } });
  const secret = (await Secret.load(served.office)).hostingSecret(1);
  const backup = await TemporaryDirectory.make();
  const filter = (path: string): boolean => !/service|lock/.test(path.slice(sample.directory.path.length));
  const backUp = () => cp(sample.directory.path, backup.path, { recursive: true, filter });
  const sales = () => new Sales(served.office);
  await backUp();
  await served.start();
  return {
    sample,
    sales,
    start: served.start,
    backUp,
    post: (order: ShopOrder) => new Shop(served.office, { signers: [workingSigner] }).post(order),
    redeem: (key: string | undefined) =>
      served.ask('/v1/activate', { licActivation: 1, vendor: 'vendor', key, vendorKeys, hosted: true }),
    refreshCode: async (token: string) => (await served.refresh(token)).body.error?.code,
    async restore(today = '2026-01-20'): Promise<void> {
      sample.today = today;
      served.office = checkedOffice(backup.path, { runtime: served.office.store.runtime });
      sample.office = served.office;
      await served.start();
    },
    /** Pulls as a process does that has stored this answer. */
    async pull(stored?: Pick<HostingPullAnswer, 'file' | 'receipt'>) {
      const { label = '' } = await sales().sale('acme');
      const identity = (await hostedIdentityOf(secret, label)).publicKey;
      const known = stored ? { knownFile: stored.file, receipt: stored.receipt } : { startId: 'a'.repeat(22) };
      const authorization = `Bearer ${pullTokenOf(secret)}`;
      return (await served.ask('/v1/hosting/pull', { label, identity, ...known }, { authorization })).body;
    },
    async approvals(): Promise<string[]> {
      const { office } = served;
      const context = { office, clerk: { name: 'ann', role: 'admin' }, order: office.issue.bind(office) } as const;
      return (await runCall('waiting', {}, context)).approvals.map(({ customer }) => customer);
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await served[Symbol.asyncDispose]();
      await backup[Symbol.asyncDispose]();
    },
  };
}

it.each([
  ['the same sale', sale, sale, true],
  ["the subscription's next period", january, february, true],
  ['another reference', sale, { ...sale, reference: 'in-2' }, false],
  ['another customer', sale, { ...sale, customer: 'other' }, false],
])('after a restore, compares the key, the label and the secret of %s', async (_, lost, entered, isSame) => {
  await using office = await restorableOffice();
  const first = await office.post(lost);
  await office.restore();
  const second = await office.post(entered);
  for (const field of ['key', 'consoleUrl', 'adminSecret'] as const) {
    expect(second[field]).toBeDefined();
    expect(second[field] === first[field], field).toBe(isSame);
  }
});

it.each([
  ['with a command', undefined, undefined],
  ['on the staff page', 'page-0123abcd', 'page-4567cdef'],
])('continues the pool of a sale that is entered %s without a reference', async (_, lost, entered) => {
  await using office = await restorableOffice();
  const order = { customer: 'acme', products: { compare: 1 }, for: '1y', hosted: true };
  const { key, consoleUrl, adminSecret } = await office.sales().sell({ ...order, reference: lost });
  const stored = await office.pull();
  await office.restore();
  expect(await office.sales().sell({ ...order, reference: entered })).toMatchObject({ key, consoleUrl, adminSecret });
  expect((await office.pull(stored)).error?.code).toBe('NEEDS_CLERK');
  await office.sales().approve('acme');
  expect(await office.pull(stored)).toMatchObject({ accessIds: stored.accessIds, adminKey: stored.adminKey });
});

it('keeps the label that a customer has', async () => {
  await using office = await restorableOffice();
  const order = { customer: 'acme', products: { compare: 1 }, for: '1y', hosted: true };
  const first = await office.sales().sell(order);
  await office.sample.issue({ cancel: true }, { confirmed: true });
  const second = await office.sales().sell(order, { confirmed: true });
  expect(second.consoleUrl).toBe(first.consoleUrl);
  expect(second.key).not.toBe(first.key);
});

it.each([
  ['later', '2026-01-20', 'acme'],
  ['behind', '2026-01-09', undefined],
])('continues the pool after the approval, with a clock that is %s', async (_, today, approved) => {
  await using office = await restorableOffice();
  const { key } = await office.post(sale);
  const { body: record } = await office.redeem(key);
  await office.sample.issue({ add: { compare: 1 } });
  const stored = await office.pull();
  await office.restore(today);
  expect(await office.refreshCode(record.token)).toBe('ACTIVATION_UNAVAILABLE');
  await office.post(sale);
  expect((await office.redeem(key)).body.access).toEqual(record.access);
  expect(await office.approvals()).toEqual([]);

  expect((await office.pull(stored)).error?.code).toBe('NEEDS_CLERK');
  await office.sample.issue({ add: { compare: 1 } });
  expect((await office.pull(stored)).error?.code).toBe('NEEDS_CLERK');
  expect(await office.approvals()).toEqual(['acme']);
  expect((await office.sales().sale('acme')).needsApproval).toBe(true);

  await office.sales().approve(approved);
  const continued = await office.pull(stored);
  expect(continued).toMatchObject({ accessIds: stored.accessIds, adminKey: stored.adminKey });
  expect(await office.pull(continued)).toMatchObject({ file: continued.file, revision: continued.revision });
  await office.sample.issue({ renew: '1y' });
  const renewed = await office.pull(continued);
  for (const number of ['file', 'revision']) {
    expect(continued[number]).toBeGreaterThan(stored[number]);
    expect(renewed[number]).toBeGreaterThan(continued[number]);
  }
});

it.each(['acme', undefined])('counts an approval of %s that is given while the pool sleeps', async (approved) => {
  await using office = await restorableOffice();
  await office.post(sale);
  const stored = await office.pull();
  await office.restore();
  await office.post(sale);
  await office.sales().approve(approved);
  expect((await office.pull(stored)).file).toBeGreaterThan(stored.file);
});

it('does not count an approval from before the sale, also for a process that keeps no receipt', async () => {
  await using office = await restorableOffice();
  await office.post(sale);
  const { file } = await office.pull();
  await office.restore();
  await office.sales().approve();
  await office.post(sale);
  expect((await office.pull({ file })).error?.code).toBe('NEEDS_CLERK');
});

it('serves a sale without a pool immediately, but grants it no first start', async () => {
  await using office = await restorableOffice();
  await office.restore();
  await office.post(sale);
  const first = await office.pull();
  expect(first).toMatchObject({ license: expect.any(String), isFirstStart: false });
  expect((await office.pull(first)).revision).toBe(first.revision);
});

it.each(['lost', 'in the backup'])('gets the replaced key and secret back for a sale that is %s', async (where) => {
  await using office = await restorableOffice();
  const leaked = await office.post(sale);
  await office.redeem(leaked.key);
  if (where !== 'lost') await office.backUp();
  office.sample.today = '2026-01-15';
  const key = await office.sales().key('acme', { replace: true });
  const access = await office.sales().adminSecret('acme', { replace: true });
  const { body: record } = await office.redeem(key);
  const stored = await office.pull();
  await office.restore();
  await office.post(sale);
  expect(await office.refreshCode(record.token)).toBe('ACTIVATION_UNAVAILABLE');
  expect((await office.pull(stored)).revision ?? 0).toBeLessThan(stored.revision);

  await office.sales().approve('acme');
  expect(await office.pull(stored)).toMatchObject({ accessIds: stored.accessIds, adminKey: stored.adminKey });
  expect(await office.post(sale)).toMatchObject({ key, ...access });
  expect(await office.refreshCode(record.token)).toBeUndefined();
  expect((await office.redeem(leaked.key)).body.error.code).toBe('LICENSE_KEY_UNKNOWN');
});

it('keeps a key that a clerk has replaced since the restore', async () => {
  await using office = await restorableOffice();
  await office.post(sale);
  await office.sales().key('acme', { replace: true });
  const stored = await office.pull();
  await office.restore();
  await office.post(sale);
  const key = await office.sales().key('acme', { replace: true });
  await office.pull(stored);
  expect(await office.sales().key('acme')).toBe(key);
});

it('ends the pool of a sale that is entered again and cancelled before it has a file', async () => {
  await using office = await restorableOffice();
  await office.post(sale);
  const stored = await office.pull();
  await office.restore();
  await office.post(sale);
  await office.sample.issue({ cancel: true }, { confirmed: true });
  await office.sales().approve('acme');
  expect(await office.pull(stored)).toMatchObject({ hasEnded: true });
});

it("signs with the vendor key of the lost file, since the pool's products may know no other", async () => {
  await using office = await restorableOffice();
  await office.post(sale);
  const stored = await office.pull();
  await office.restore();
  await office.start({ signers: [await signerOf((await serverKeyPair(1)).privateKeyPem), workingSigner] });
  await office.post(sale);
  await office.sales().approve('acme');
  expect((await office.pull(stored)).license).toContain(keyIdOf(workingSigner.publicKey));
});
