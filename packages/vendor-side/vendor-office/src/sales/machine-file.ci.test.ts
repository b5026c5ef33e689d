import { expect, it } from 'vitest';
import { exampleCatalog, parseCatalog } from '../input/catalog.ts';
import { fullDisk } from '../testing/full-disk.ts';
import { workingSigner } from '../testing/http-office.ts';
import { featuresIn, salesOffice } from '../testing/sales-office.ts';
import { products, refusal } from '../testing/sample-office.ts';
import { wholeTermFile } from './machine-file.ts';

const permanent = { for: 'permanent' };
const closing = { activation: { wholeTerm: true, earlyMoves: 0 } };

it('says that the desktops of a permanent sale need the service, unless they get files for the whole term', async () => {
  await using shop = await salesOffice({}, { days: 20 });
  const notesOf = async (order: object) =>
    (await shop.sample.office.plan({ customer: 'new', sale: true, products: { compare: 1 }, ...order })).notes.join();
  expect(await notesOf({ ...permanent, machines: 1 })).toMatch(/20 days after your service shuts down.*wholeTerm/);
  for (const order of [permanent, { for: '1y', machines: 1 }]) expect(await notesOf(order)).not.toContain('wholeTerm');
  await shop.sample.sell(products, closing);
  expect(await notesOf({ ...permanent, machines: 1 })).not.toContain('wholeTerm');
});

it('gives a file for the whole term with a refresh once that is recorded, and holds its place as long', async () => {
  await using shop = await salesOffice(permanent);
  const first = await shop.activate('pc');
  await shop.sample.sell(products, closing);
  const disk = fullDisk();
  disk.isFull = true;
  expect((await shop.refresh(first)).fileEndsAtMs).toBe(first.fileEndsAtMs);
  disk.isFull = false;
  const last = await shop.refresh(first);
  expect(last).not.toHaveProperty('fileEndsAtMs');
  // An urgent record would make the product wait for a service that is gone.
  expect(new Date(last.urgentAtMs).getUTCFullYear()).toBeGreaterThan(2100);
  await expect(shop.service.deactivate(last)).rejects.toMatchObject(refusal('NEEDS_CLERK', 'whole license term'));
  await shop.sales.release('acme', 'pc');
  shop.sample.today = '2040-01-01';
  await expect(shop.activate('next')).rejects.toMatchObject(refusal('NO_PLACES', 'Ask the vendor'));
});

it("writes one machine's file, which outlasts an add-on, and which no refresh shortens", async () => {
  await using shop = await salesOffice({ ...permanent, products: { compare: 1 } });
  const record = await shop.activate('pc');
  await shop.order({ add: { compare: 2 }, for: '90d' });
  const write = (machine: string) => wholeTermFile(shop.sample.office, { customer: 'acme', machine }, workingSigner);
  const file = await write('pc');
  expect(file).toMatchObject({ licenseId: record.licenseId, hostId: record.hostId });
  expect(featuresIn(file).map(({ expiresAt }) => expiresAt)).toEqual([undefined]);
  shop.sample.today = '2027-01-01';
  expect(await shop.refresh(record)).not.toHaveProperty('fileEndsAtMs');
  await expect(write('other')).rejects.toMatchObject(refusal('ORDER_INVALID', 'no active machine'));
  await shop.order({ cancel: true });
  expect((await shop.sample.office.revoked()).licenses).toContain(file.licenseId);
  await expect(write('pc')).rejects.toMatchObject(refusal('SALE_ENDED', 'cancelled'));
});

it.each([
  [1, 2],
  [13, 4],
])("a new office's share lets %d machines move %d times", async (machines, moves) => {
  await using shop = await salesOffice({ machines }, parseCatalog(exampleCatalog('acme'), 'new').activation);
  for (let at = 0; at < machines + moves; at++) await shop.service.deactivate(await shop.activate(`pc${at}`));
  await expect(shop.activate('more')).rejects.toMatchObject(refusal('NO_PLACES', "can't be moved again"));
});

it("names the customers' page when all places are taken, and keeps a name's joiner", async () => {
  await using shop = await salesOffice();
  await shop.activate('علی\u200cرضا');
  await expect(shop.activate('new')).rejects.toThrow(/علی\u200cرضا.*support for its address\)\.$/);
  await shop.sample.sell(products, { page: { url: 'https://example.com/keys' } });
  await expect(shop.activate('new')).rejects.toThrow(/ at https:\/\/example\.com\/keys$/);
});

it.each([
  { page: { renew: 'javascript:alert(1)' } },
  { page: { url: ' https://example.com' } },
  { page: { support: 'javascript:alert(1)//@example.com' } },
  { activation: { earlyMoves: '101%' } },
])('refuses a catalog with %j', (fields) => {
  const text = JSON.stringify({ vendor: 'acme', products: {}, ...fields });
  expect(() => parseCatalog(text, 'catalog.yaml')).toThrow(/expected/);
});
