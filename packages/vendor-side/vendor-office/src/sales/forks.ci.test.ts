import { execSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Order } from '../input/order.ts';
import { httpOffice } from '../testing/http-office.ts';
import { featuresIn, salesOffice } from '../testing/sales-office.ts';
import { machines, SampleOffice, vendorKey } from '../testing/sample-office.ts';

/** A clerk's clone of the served office. `push` merges its journal as git does. */
async function cloneOf(shop: { readonly sample: SampleOffice }) {
  const clone = await SampleOffice.make();
  cpSync(shop.sample.directory.path, clone.directory.path, { recursive: true });
  execSync('git init -q', { cwd: clone.directory.path });
  const push = (): void => {
    const lines = [shop.sample, clone].flatMap((one) => readFileSync(one.journalPath(), 'utf8').split(/(?<=\n)/));
    writeFileSync(shop.sample.journalPath(), [...new Set(lines)].join(''));
    cpSync(clone.directory.at('journals/editions.jsonl'), shop.sample.directory.at('journals/editions.jsonl'));
  };
  return Object.assign(clone, { push });
}

const inEitherOrder = (ours: Partial<Order>, theirs: Partial<Order>) => [
  [ours, theirs] as const,
  [theirs, ours] as const,
];

it.each([...inEitherOrder({ renew: '1y' }, { machines: 2 }), ...inEitherOrder({ renew: '1y' }, { cancel: true })])(
  "a fork of %j with a clone's later %j keeps the renewal",
  async (ours, theirs) => {
    await using shop = await salesOffice();
    const record = await shop.activate('pc');
    await using clone = await cloneOf(shop);
    await shop.order(ours);
    clone.today = '2026-01-12';
    await clone.issue(theirs, { confirmed: true });
    clone.push();
    shop.sample.today = '2027-03-01';
    const next = await shop.refresh(record);
    expect(next.paidUntilMs).toBe(Date.parse('2028-01-11'));
    expect(featuresIn(next)).toMatchObject([{ name: 'merge', count: 1, expiresAt: '2027-03-30' }]);
  },
);

it("a fork releases no machine, and gives each the larger count and both sides' products", async () => {
  await using shop = await salesOffice({ machines: 2 });
  await using clone = await cloneOf(shop);
  await shop.order({ machines: 5, add: { graceful: 2 } });
  const records = await Promise.all(['a', 'b', 'c', 'd', 'e'].map((name) => shop.activate(name)));
  clone.today = '2026-01-12';
  await clone.issue({ add: { graceful: 1, site: 1 } });
  clone.push();
  shop.sample.today = '2026-01-13';
  for (const record of records)
    expect(featuresIn(await shop.refresh(record)).map(({ name, count }) => `${name} ${count}`)).toEqual([
      'merge 3',
      'print uncounted',
    ]);
  expect(readFileSync(shop.sample.journalPath(), 'utf8')).not.toContain('"release"');
});

it('a fork raises an alarm at the first request, which ends with the merge', async () => {
  await using shop = await salesOffice();
  const record = await shop.activate('pc');
  await using clone = await cloneOf(shop);
  await shop.order({ renew: '1y' });
  await clone.issue({ machines: 2 });
  clone.push();
  await shop.refresh(record);
  expect(shop.service.problems.list()).toMatchObject([{ kind: 'forked', subject: 'acme' }]);
  await shop.order({ merge: true });
  await shop.refresh(record);
  expect(shop.service.problems.list()).toEqual([]);
});

it("the health check ends a fork's alarm after the merge, although the customer sends no request", async () => {
  await using served = await httpOffice();
  const key = await served.sell('acme');
  const service = await served.start();
  const { token } = (await served.activate(key)).body;
  await using clone = await cloneOf(served);
  const order = (fields: Partial<Order>) => served.clerk.issue({ customer: 'acme', ...fields }, { confirmed: true });
  await order({ renew: '1y' });
  await clone.issue({ machines: 3 });
  clone.push();
  await served.refresh(token);
  await served.health();
  expect(await service.problems()).toMatchObject([{ kind: 'forked', subject: 'acme' }]);
  await order({ merge: true });
  await served.health();
  await expect.poll(() => service.problems(), { timeout: 5_000 }).toEqual([]);
});

it('a clone advises the service, and asks only before it could give a second pool', async () => {
  await using shop = await salesOffice({ machines: undefined });
  await shop.sample.first({ compare: 1 }, { customer: 'keyless', requests: machines.slice(2) });
  await using clone = await cloneOf(shop);
  const advice = expect.arrayContaining([expect.stringContaining('--staff-listen')]);
  const [renewal, servers] = [{ renew: '1y' }, { requests: machines.slice(0, 1) }];
  expect(await clone.office.plan({ customer: 'acme', ...renewal })).toMatchObject({ warnings: [], notes: advice });
  expect((await clone.office.plan({ customer: 'keyless', ...renewal })).notes).toEqual([]);
  const signer = vendorKey.privateKeyPem;
  await expect(clone.office.issue({ customer: 'acme', ...servers }, { signer })).rejects.toThrow('two sets of seats');
  execSync('git init -q', { cwd: shop.sample.directory.path });
  expect((await shop.sample.issue(servers)).plan).toMatchObject({ warnings: [], notes: [] });
});
