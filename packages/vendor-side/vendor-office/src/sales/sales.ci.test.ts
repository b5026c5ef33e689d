import { readdirSync, statSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { activationsPerDayMax } from '../issuing/places/places.ts';
import { crashingDisk } from '../testing/crashing-disk.ts';
import { hostOf, requestOf, salesOffice } from '../testing/sales-office.ts';
import { licensesIn, machine, machines, products, refusal, SampleOffice } from '../testing/sample-office.ts';
import { Sales } from './sales.ts';

const order = { customer: 'acme', products: { graceful: 1 }, for: '1y', machines: 1 };
const unknown = { code: 'LICENSE_KEY_UNKNOWN' };

describe('keys', () => {
  it('a key is shown again, and tokens survive its replacement', async () => {
    await using shop = await salesOffice({ reference: 'PO-1' });
    const record = await shop.activate('pc');
    expect((await shop.sales.sell({ ...order, reference: 'PO-1' })).key).toBe(shop.key);
    await expect(shop.sales.sell({ ...order, reference: 'PO-1', machines: 2 })).rejects.toMatchObject({
      code: 'REFERENCE_USED',
    });
    await expect(shop.sales.sell(order)).rejects.toMatchObject(refusal('ORDER_INVALID', 'lic office key acme'));
    const key = await shop.sales.key('acme', { replace: true });
    expect(await shop.sales.key('acme')).toBe(key);
    await expect(shop.activate('pc')).rejects.toMatchObject(unknown);
    await expect(shop.activate('pc', { key, vendor: 'other' })).rejects.toMatchObject(unknown);
    expect(await shop.activate('pc', { key })).toEqual(record);
    expect(await shop.refresh(record)).toEqual(record);
  });

  it("a changed token is unknown, and so is another office's", async () => {
    await using shop = await salesOffice();
    await using other = await salesOffice();
    const { token } = await shop.activate('pc');
    for (const wrong of [
      '.',
      'é',
      `${token}.`,
      token.slice(0, -1),
      `X${token.slice(1)}`,
      (await other.activate('pc')).token,
    ])
      await expect(shop.refresh({ token: wrong })).rejects.toMatchObject(unknown);
  });

  it('a new sale after a refund has a new key, which may be of the other kind', async () => {
    await using shop = await salesOffice();
    const record = await shop.activate('pc');
    await shop.order({ cancel: true });
    const { key } = await shop.sales.sell({ ...order, machines: undefined });
    await expect(shop.service.find(shop.key)).rejects.toMatchObject(unknown);
    await expect(shop.refresh(record)).rejects.toMatchObject({ code: 'MACHINE_RELEASED' });
    expect(await shop.service.find(key)).toMatchObject({ kind: 'servers', machines: [] });
  });

  it('a trial is sold a key, and a single seat keeps its machine, license id and term', async () => {
    await using shop = await salesOffice();
    await shop.sample.issue({ customer: 'tried', products: order.products, trial: 30 });
    await expect(shop.sales.key('tried')).rejects.toMatchObject(refusal('ORDER_INVALID', 'lic sell'));
    await shop.activate('pc', await shop.sales.sell({ ...order, customer: 'tried' }));
    const customer = 'x'.repeat(64);
    const hostId = hostOf('m1', 'p1', 'c1', 'c2', 'c3', 'c4', 'd1', 'd2', 'd3', 'd4');
    await shop.sample.issue({ ...order, machines: undefined, customer, hostId });
    const key = await shop.sales.key(customer);
    await expect(shop.activate('other', { key })).rejects.toMatchObject(refusal('NO_PLACES', 'Ask the vendor'));
    expect(await shop.activate('pc', { key, hostId })).toMatchObject({
      licenseId: `${customer}-0001`,
      fileEndsAtMs: Date.parse('2027-01-25'),
    });
    shop.sample.today = '2026-06-01';
    expect((await shop.sample.office.revoked()).licenses).toEqual([]);
    await shop.sales.release(customer, 'first machine');
    expect((await shop.activate('😀'.repeat(500), { key, hostId })).token.length).toBeLessThan(1000);
  });

  it('an office with a single journal asks for the migration', async () => {
    await using sample = await SampleOffice.make({ isMigrated: false });
    await sample.first({ studio: 1 });
    const [sales, asked] = [new Sales(sample.office), refusal('ORDER_INVALID', 'lic office migrate')];
    await expect(sales.key('acme')).rejects.toMatchObject(asked);
    await expect(sample.issue({ ...order, customer: 'new', sale: true })).rejects.toMatchObject(asked);
  });

  it("a crash at any step of an office's first sale leaves one sale, which needs no approval", async () => {
    const disk = crashingDisk();
    const stride = process.env.LIC_LONG === '1' ? 1 : 3;
    for (let steps = 0, hasCrashed = true; hasCrashed; steps += stride) {
      await using sample = await SampleOffice.make();
      const sales = new Sales(sample.office);
      const sell = () => sales.sell({ ...order, reference: 'PO-1' });
      disk.stepsLeft = steps;
      hasCrashed = await sell().then(
        () => false,
        () => disk.stepsLeft < 0,
      );
      disk.stepsLeft = Infinity;
      expect(await sell()).toMatchObject({ entry: { number: 1 }, key: await sales.key('acme') });
      expect((await sales.sale('acme')).needsApproval).toBe(false);
    }
  }, 300_000);
});

describe('desktops', () => {
  it('a machine keeps its first id, with one fact of each kind, so that the id does not drift', async () => {
    await using shop = await salesOffice();
    const signed = async (...facts: string[]) => (await shop.activate('pc', { hostId: hostOf(...facts) })).hostId;
    const first = hostOf('m1', 'c1', 'd1');
    expect(await signed('m1', 'c1', 'c2', 'd1', 'd2')).toBe(first);
    expect(await signed('m1', 'c0', 'c1', 'c2', 'd1')).toBe(first);
    await shop.sales.release('acme', 'pc');
    expect(await signed('m2', 'c1', 'd1')).toBe(first);
    await expect(signed('m2', 'c3', 'd1')).rejects.toMatchObject({ code: 'NO_PLACES' });
  });

  it('twenty machines that activate simultaneously get three places, and refreshes write nothing', async () => {
    await using shop = await salesOffice({ machines: 3 });
    const results = await Promise.allSettled(Array.from({ length: 20 }, (_, at) => shop.activate(`pc${at}`)));
    const records = results.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
    expect(records).toHaveLength(3);
    const { directory } = shop.sample;
    const times = () =>
      readdirSync(directory.path, { recursive: true }).map((name) => statSync(directory.at(String(name))).ctimeMs);
    await shop.order({ renew: '1y' });
    shop.sample.today = '2026-05-01';
    const before = times();
    await Promise.all(records.map(shop.refresh));
    expect(times()).toEqual(before);
  });

  it('a refusal names the day on which a move is possible', async () => {
    await using shop = await salesOffice({}, { earlyMoves: 0, days: 10 });
    await shop.activate('dead\n\u001blaptop');
    const [{ id = '' } = {}] = (await shop.service.find(shop.key)).machines;
    await expect(shop.service.release(shop.key, 'other')).rejects.toMatchObject({ code: 'REQUEST_INVALID' });
    expect((await shop.service.release(shop.key, id)).machines).toMatchObject([
      { name: 'dead laptop', heldUntil: '2026-01-20' },
    ]);
    shop.sample.today = '2026-01-20';
    await expect(shop.activate('new')).rejects.toMatchObject(refusal('NO_PLACES', 'available on 2026-01-21'));
    shop.sample.today = '2026-01-21';
    await shop.activate('new');
  });

  it('a release just before midnight is held for the refresh that has not seen it yet', async () => {
    await using shop = await salesOffice({}, { days: 10 });
    await shop.activate('pc');
    vi.spyOn(shop.sample.office.directory, 'now').mockReturnValue('2026-01-11T23:59:59Z');
    expect(await shop.sales.release('acme', 'pc')).toMatchObject({ heldUntil: '2026-01-21' });
  });

  it('a loop of activations and deactivations is limited', async () => {
    await using shop = await salesOffice();
    for (let count = 0; count < activationsPerDayMax; count++) await shop.service.deactivate(await shop.activate('pc'));
    await expect(shop.activate('pc')).rejects.toMatchObject(refusal('NO_PLACES', 'tomorrow'));
  });

  it('a refund revokes only offline files, which get new ids if it is undone', async () => {
    await using shop = await salesOffice({ machines: 2 }, { offline: true });
    const offline = () => shop.service.activateOffline(requestOf(shop.key, 'lab'));
    const [online, { licenseId }] = [await shop.activate('pc'), await offline()];
    await shop.order({ cancel: true, reference: 'refund' });
    expect((await shop.sample.office.revoked()).licenses).toEqual([licenseId]);
    await shop.order({ undo: 'refund' });
    expect((await shop.refresh(online)).licenseId).toBe(online.licenseId);
    expect((await offline()).licenseId).not.toBe(licenseId);
  });

  it('a refresh never changes the license id, so a revoked machine is told to enter its key', async () => {
    await using shop = await salesOffice();
    const record = await shop.activate('pc');
    await shop.sample.office.revoke({ customer: 'acme', licenses: [record.licenseId] }, { confirmed: true });
    await shop.order({ reissue: true });
    await expect(shop.refresh(record)).rejects.toMatchObject(refusal('MACHINE_RELEASED', 'with the license key'));
    const again = await shop.activate('pc');
    expect((await shop.refresh(again)).licenseId).toBe(again.licenseId);
  });

  it.each(['machine', 'sale'])('a revoked %s gets no file until it is reissued', async (what) => {
    await using shop = await salesOffice();
    const record = await shop.activate('pc');
    const id = what === 'sale' ? 'acme-0001' : record.licenseId;
    await shop.sample.office.revoke({ customer: 'acme', licenses: [id] }, { confirmed: true });
    await expect(shop.refresh(record)).rejects.toMatchObject(refusal('SALE_ENDED', 'revoked'));
    await shop.service.deactivate(record);
    await expect(shop.activate('pc')).rejects.toMatchObject(refusal('SALE_ENDED', 'revoked'));
    await shop.order({ reissue: true });
    expect((await shop.activate('pc')).licenseId).not.toBe(id);
  });

  it('orders warn of losses, and name no machine', async () => {
    await using shop = await salesOffice({ machines: 2, products: { compare: 3 } });
    await Promise.all([shop.activate('a'), shop.activate('b')]);
    expect(await shop.sample.concerns({ machines: 1 })).toContain('loss: 2 machines are active');
    expect(await shop.sample.concerns({ reduce: { compare: 1 } })).toContain('loss: ');
    expect(await shop.sample.concerns({ renew: '1y', machines: 3 })).toBe('');
    for (const wrong of [
      { hostId: hostOf('m1') },
      { requests: machines },
      { rekey: true },
      { machines: 1001 },
      { machines: 2 },
    ])
      await expect(shop.order(wrong)).rejects.toMatchObject({ code: 'ORDER_INVALID' });
  });
});

describe('servers', () => {
  it('a sale and its orders give the seats that the same orders give known servers', async () => {
    const all = Object.fromEntries(Object.keys(products).map((name) => [name, 4]));
    await using shop = await salesOffice({ machines: undefined, bindHosts: false });
    await using direct = await SampleOffice.make();
    await direct.first(order.products);
    for (const next of [{ add: all }, { add: { named: 1 }, for: '3m' }, { renew: '1y', products: { studio: 2 } }]) {
      const { plan } = await direct.issue(next, { confirmed: true });
      expect((await shop.order(next)).plan?.warnings).toEqual(plan?.warnings);
    }
    shop.sample.today = direct.today = '2026-02-01';
    const issued = await shop.service.issueToServers(shop.key, { requests: machines });
    expect(shop.sample.load(issued)).toEqual(direct.load(await direct.office.lastFile('acme')));
    expect(issued.text).not.toMatch(/hostId|supersedes/);
    await expect(shop.order({ add: { site: 1 } })).rejects.toMatchObject(refusal('ORDER_INVALID', "vendor's key"));
    expect(
      (await shop.service.order({ customer: 'acme', add: { site: 1 } }, { confirmed: true })).entry.servers,
    ).toHaveLength(3);
  });

  it('no race, undo or new sale gives a second pool', async () => {
    await using shop = await salesOffice({ machines: undefined, supersedes: ['by-hand'] });
    const results = await Promise.allSettled(
      machines.map((one) => shop.service.issueToServers(shop.key, { requests: [one] })),
    );
    const issued = results.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
    expect(issued).toMatchObject([{ isFirstEver: false }]);
    expect(issued.flatMap(licensesIn)).toMatchObject([{ supersedes: ['by-hand'] }]);
    await expect(shop.order({ undo: 'acme-0002' })).rejects.toMatchObject(refusal('ORDER_INVALID', "can't be undone"));
    await shop.sample.issue({ cancel: true }, { confirmed: true });
    await expect(shop.sales.sell({ ...order, machines: undefined })).rejects.toMatchObject({ code: 'ORDER_INVALID' });
  });

  it("an existing customer's key is bound to its servers, which another key gets only from a clerk", async () => {
    await using shop = await salesOffice({ machines: undefined });
    const { entry } = await shop.sample.first({ studio: 1 }, { customer: 'earlier' });
    const key = await shop.sales.key('earlier');
    expect(await shop.service.find(key)).toMatchObject({ vendor: 'vendor', servers: entry.servers });
    await expect(shop.service.issueToServers(key, { requests: [await machine(4)] })).rejects.toMatchObject({
      code: 'NO_PLACES',
    });
    await expect(shop.service.issueToServers(shop.key, { requests: machines })).rejects.toMatchObject({
      code: 'NEEDS_CLERK',
    });
    expect((await shop.sample.issue({ requests: machines }, { confirmed: true })).entry.reasons).toEqual(['activate']);
  });
});
