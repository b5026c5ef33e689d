import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Questions } from '@lic/common/src/command-line/questions.ts';
import { sha256Hex } from '@lic/core';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { Office, Shop } from '@lic/vendor';
import { expect, it, onTestFinished, vi } from 'vitest';
import { lic } from '../../../testing/lic.ts';

it('lic office orders says what accepting an order would take away', async () => {
  await using directory = await TemporaryDirectory.make();
  const shop = new Shop(await Office.create(directory.path, { vendor: 'acme' }));
  const names = { customer: 'web', reference: 'in_1' };
  const period = { products: { studio: 5 }, from: '2099-01-01', until: '2099-12-31', at: '2020-01-01T00:00:00Z' };
  await shop.post({ type: 'subscription', ...names, ...period });
  await shop.post({ type: 'end', ...names, reference: 'end', at: '2020-01-02T00:00:00Z', until: '2099-03-31' });
  const { stdout } = await lic('office', 'orders', '--office', directory.path);
  expect(stdout).toContain('  Accepting removes:\n    studio: none instead of 5, from 2099-04-01 until 2099-12-31\n');
});

it('lic office orders asks a person before it accepts a cancellation', async () => {
  await using directory = await TemporaryDirectory.make();
  const shop = new Shop(await Office.create(directory.path, { vendor: 'acme' }));
  await shop.post({ type: 'sale', customer: 'web', reference: 'in_1', products: { studio: 1 }, for: '1y' });
  await shop.post({ type: 'refund', customer: 'web', reference: 'back', of: 'in_1' });
  const confirm = vi.spyOn(Questions.prototype, 'confirm').mockResolvedValue(false);
  const { isTTY } = process.stdin;
  process.stdin.isTTY = true;
  onTestFinished(() => {
    process.stdin.isTTY = isTTY;
    confirm.mockRestore();
  });
  const accept = ['office', 'orders', 'web', '--accept', 'back', '--office', directory.path];
  expect(await lic(...accept)).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('Accepting removes') as string,
  });
  expect((await lic(...accept, '--yes')).stdout).toBe('The order is recorded.\n');
});

it('lic office orders lists an order whose reasons and losses only a newer office knows', async () => {
  const order = { type: 'refund', customer: 'web', reference: 'in_1' };
  const future = { reasons: ['A new reason.'], causes: [{ code: 'newReason' }], losses: [{ code: 'newLoss' }] };
  const waiting = [{ at: '2026-01-01T00:00:00.000Z', order, digest: 'd', ...future }];
  await using office = createServer((_, response) => {
    response.setHeader('content-type', 'application/json').end(JSON.stringify({ waiting }));
  }).listen(0, '127.0.0.1');
  await once(office, 'listening');
  vi.stubEnv('LIC_OFFICE_TOKEN', 'token');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { stdout } = await lic(
    'office',
    'orders',
    '--office',
    `http://127.0.0.1:${(office.address() as AddressInfo).port}`,
  );
  expect(stdout).toContain('\n  A new reason.\n  Accepting removes:\n    newLoss (update lic to see the details)\n');
});

it('lic office orders lists and dismisses an unusable invoice, and accepts none', async () => {
  await using directory = await TemporaryDirectory.make();
  const { store } = await Office.create(directory.path, { vendor: 'acme' });
  const report = { at: store.now(), customer: 'web', reference: 'in_1', licensee: 'Web Ltd', reason: 'No price.' };
  await store.write(`shop/invoices/web+${sha256Hex('web in_1').slice(0, 16)}.json`, JSON.stringify(report));
  const orders = (...args: string[]) => lic('office', 'orders', ...args, '--office', directory.path);
  expect((await orders()).stdout).toMatch(
    /^web in_1: a paid invoice of Web Ltd .*\n {2}Reason from the shop: No price\.\n/,
  );
  expect((await orders('web', '--accept', 'in_1')).stderr).toContain('nothing to accept');
  expect((await orders('web', '--dismiss', 'in_1')).stdout).toBe('The invoice was dismissed.\n');
  expect((await orders()).stdout).toBe('There are no pending orders.\n');
});

it('lic office orders says what a clerk can do about the refund of an imported payment', async () => {
  await using directory = await TemporaryDirectory.make();
  const { store } = await Office.create(directory.path, { vendor: 'acme' });
  const report = { at: store.now(), customer: 'web', reference: 'in_1', reason: 'Refunded.', kind: 'importRefunded' };
  await store.write(`shop/invoices/web+${sha256Hex('web in_1').slice(0, 16)}.json`, JSON.stringify(report));
  const { stdout } = await lic('office', 'orders', '--office', directory.path);
  expect(stdout).toMatch(/before the import was refunded\. Refunded\.\n.*cancel the customer.*\n.*web --dismiss in_1/);
});

it.each([
  [
    ['--continue', 'sub_1'],
    /^The order is recorded.\nsub_2 is now linked to the existing customer sub_1, whose key is unchanged/,
  ],
  [['--new'], /^The order is recorded. Its key is /],
])('lic office orders decides a doubtful return with %j', async (choice, outcome) => {
  await using directory = await TemporaryDirectory.make();
  const shop = new Shop(await Office.create(directory.path, { vendor: 'acme' }));
  const period = { products: { studio: 5 }, from: '2099-01-01', until: '2099-12-31', licensee: 'Example Ltd' };
  for (const number of [1, 2])
    await shop.post({
      type: 'subscription',
      customer: `sub_${number}`,
      reference: `in_${number}`,
      buyer: 'cus_1',
      ...period,
    });
  const orders = (...words: string[]) => lic('office', 'orders', ...words, '--office', directory.path);
  const { stdout } = await orders();
  expect(stdout).toContain('sub_1: Example Ltd, no e-mail address (still subscribed)');
  expect(stdout).toContain('lic office orders sub_2 --accept in_2 --continue CUSTOMER');
  expect((await orders('sub_2', '--accept', 'in_2', ...choice)).stdout).toMatch(outcome);
});
