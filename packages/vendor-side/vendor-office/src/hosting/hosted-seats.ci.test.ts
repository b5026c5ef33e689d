import { cp } from 'node:fs/promises';
import { parseLicense, splitLicenses } from '@lic/core';
import { formatPersonalKey, personalPublicKeyOf } from '@lic/core/internal';
import { silentLogger } from '@lic/interfaces';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it, vi } from 'vitest';
import { revokedList } from '../customers/revocations.ts';
import { eraseCustomer } from '../erasure/erase-customer.ts';
import { labelOfAccessId } from '../hosting-protocol/hosting-pull.ts';
import {
  accessSecretOf,
  hostedIdentityOf,
  parseHostingSecret,
  pullTokenOf,
} from '../hosting-protocol/hosting-secret.ts';
import { personalAccessIdOf, personalCheckOf } from '../hosting-protocol/personal-key-checks.ts';
import { dayOf } from '../input/calendar.ts';
import { parseCatalog } from '../input/catalog.ts';
import { hasLicenseKey } from '../input/license-key.ts';
import type { Order } from '../input/order.ts';
import { saleIn } from '../issuing/places/sale.ts';
import { Startup } from '../lifecycle/startup.ts';
import { search } from '../lookup/search.ts';
import { Sales } from '../sales/sales.ts';
import { ServiceContext } from '../sales/service-context.ts';
import { serviceLimits } from '../service/admission.ts';
import { Shop } from '../shop/shop.ts';
import { runCall } from '../staff/calls.ts';
import { folders } from '../store/documents.ts';
import { httpOffice } from '../testing/http-office.ts';
import { requestOf, vendorKeys } from '../testing/sales-office.ts';
import { checkedOffice, machines, products, refusal } from '../testing/sample-office.ts';
import { FileReplacement } from './file-replacement.ts';

const addresses = ['tls://*.seats.example.com:443', 'tls://seats.example.com:443'];
const startId = 'a'.repeat(22);
const codeOf = ({ body }: { body: { error?: { code: string } } }) => body.error?.code;
const licensesIn = (text: string) => splitLicenses(text).map((one) => parseLicense(one));

/** A served office that has sold five hosted seats to `acme`, until 2027-01-10. */
async function hostingOffice() {
  const served = await httpOffice();
  const { sample, clerk: office } = served;
  await sample.sell(products, { hosting: { addresses } });
  const key = await served.sell('acme', { products: { compare: 5 }, machines: undefined, hosted: true });
  await served.start();
  const readSecret = async () => {
    const context = { office, clerk: { name: 'ann', role: 'admin' }, order: office.issue.bind(office) } as const;
    const secret = parseHostingSecret((await runCall('hostingSecret', {}, context)).secret);
    if (secret === undefined) throw new Error('The call has returned no hosting secret.');
    return secret;
  };
  const { label = '' } = await new Sales(office).sale('acme');
  const firstSecret = await readSecret();
  return {
    ...served,
    served,
    key,
    label,
    firstSecret,
    readSecret,
    redeem: (text = key, fields = {}) =>
      served.ask('/v1/activate', {
        licActivation: 1,
        vendor: 'vendor',
        key: text,
        vendorKeys,
        hosted: true,
        ...fields,
      }),
    order: (order: Partial<Order>) => sample.issue(order, { confirmed: true }),
    async pull({ secret = firstSecret, address, ...fields }: Record<string, unknown> & PullOptions = {}) {
      const { label: named = label } = fields;
      const body = { label: named, identity: (await hostedIdentityOf(secret, named)).publicKey, ...fields };
      return served.ask('/v1/hosting/pull', body, { authorization: `Bearer ${pullTokenOf(secret)}` }, address);
    },
  };
}

interface PullOptions {
  readonly secret?: NonNullable<ReturnType<typeof parseHostingSecret>>;
  readonly label?: string;
  readonly address?: string;
}

it('warns of more seats than a hosted server has clients', async () => {
  await using office = await hostingOffice();
  const cautionsOf = async (compare: number) =>
    (await office.sample.office.plan({ customer: 'acme', add: { compare } })).cautions;
  expect(await cautionsOf(19_995)).toBeUndefined();
  expect(await cautionsOf(19_996)).toEqual([expect.stringContaining('allows 20000 clients')]);
});

it('tells a pool that has missed its cancellation that its erased customer has ended', async () => {
  await using office = await hostingOffice();
  await office.redeem();
  const { revision, file } = (await office.pull({ startId })).body;
  await expect(eraseCustomer(office.clerk, 'acme')).rejects.toMatchObject(refusal('SALE_NOT_ENDED', 'hosted pool'));
  await office.order({ cancel: true });
  expect((await eraseCustomer(office.clerk, 'acme')).entry.labels).toEqual([office.label]);

  const { body } = await office.pull({ knownFile: file });
  expect(body).toMatchObject({ hasEnded: true, accessIds: [], file });
  expect(body.revision).toBeGreaterThan(revision);
  expect(codeOf(await office.redeem())).toBe('LICENSE_KEY_UNKNOWN');
  expect(await office.clerk.store.list(folders.firstStarts)).toEqual([]);
});

describe('a key for hosted seats', () => {
  it('gets the first file at its first use, and records no machine', async () => {
    await using office = await hostingOffice();
    const { label, firstSecret } = office;
    const answers = await Promise.all([office.redeem(), office.redeem(office.key, requestOf(office.key, 'pc'))]);
    const [{ body }] = answers;
    expect(answers[1].body).toEqual(body);
    expect(body).toMatchObject({
      kind: 'hosted',
      features: ['compare'],
      addresses: [`tls://${label}.seats.example.com:443`, addresses[1]],
      paidUntilMs: Date.parse('2027-01-11'),
    });
    expect((await office.redeem(office.key, { forAdministration: true })).body).not.toHaveProperty('features');
    expect(labelOfAccessId(body.access.id)).toBe(label);
    expect(body.access.secret).toBe(accessSecretOf(firstSecret, body.access.id));

    const { body: pulled } = await office.pull();
    expect(pulled).toMatchObject({ accessIds: [body.access.id], hasEnded: false, isFirstStart: false });
    const [license] = licensesIn(pulled.license);
    const { publicKey } = await hostedIdentityOf(firstSecret, label);
    expect(license?.servers).toEqual([{ rank: 1, name: 'hosted', address: body.addresses[0], key: publicKey }]);
    expect(license?.features).toMatchObject([{ name: 'compare', count: 5, leaseSeconds: 300 }]);
    expect((await office.ask('/v1/deactivate', { token: body.token })).body).toEqual({ isReleased: true });
    const history = (await office.clerk.store.journal()).customers.get('acme');
    expect(history?.licenses).toHaveLength(2);
    expect(history?.activity?.map(({ type }) => type)).toEqual(['label', 'administrator', 'key']);
  });

  it('can have every kind of feature, and keeps a lease that the catalog sets', async () => {
    await using office = await hostingOffice();
    const all = { ...products, brief: [{ name: 'brief', version: '1', leaseSeconds: 30 }] };
    await office.sample.sell(all, { hosting: { addresses } });
    await office.redeem();
    const { text } = await office.order({ add: Object.fromEntries(Object.keys(all).map((name) => [name, 1])) });
    const features = licensesIn(text).flatMap((license) => license.features);
    const leases = Object.fromEntries(features.map(({ name, leaseSeconds }) => [name, leaseSeconds]));
    expect(leases).toMatchObject({ brief: 30, design: 300, suite: 300, tokens: 300, render: undefined });
  });

  it('is refused with advice wherever it does not belong', async () => {
    await using office = await hostingOffice();
    const wrongKind = (text: string) => refusal('LICENSE_KEY_WRONG_KIND', text);
    expect((await office.activate(office.key)).body.error).toEqual(wrongKind('Update the product'));
    const { body } = await office.ask('/v1/servers/sale', { key: office.key });
    expect(body.error).toEqual(wrongKind('no server to set up'));
    const request = JSON.stringify(requestOf(office.key, 'pc'));
    expect((await office.postForm({ request })).body).toContain('hosted seats, which require network');
    expect((await office.postForm({ key: office.key })).body).toContain('The vendor hosts these seats');

    const desktopKey = await office.sell('solo');
    expect((await office.redeem(desktopKey)).body.error).toEqual(wrongKind('for desktops'));
    expect((await office.redeem(desktopKey, requestOf(desktopKey, 'pc'))).body).toHaveProperty('license');
    expect(codeOf(await office.redeem(office.key, { vendor: 'other' }))).toBe('LICENSE_KEY_UNKNOWN');
    await office.redeem();
    expect(codeOf(await office.redeem(office.key, { vendorKeys: ['other'] }))).toBe('NO_COMMON_VENDOR_KEY');
  });

  it("refreshes with the catalog's addresses, until the key is replaced or the sale ends", async () => {
    await using office = await hostingOffice();
    const { body: old } = await office.redeem();
    await office.sample.sell(products, { hosting: { addresses: ['tls://new.example.com:7443'] } });
    expect((await office.refresh(old.token)).body.addresses).toEqual(['tls://new.example.com:7443']);

    const before = (await office.pull()).body;
    const { body: next } = await office.redeem(await new Sales(office.clerk).key('acme', { replace: true }));
    expect(codeOf(await office.refresh(old.token))).toBe('LICENSE_KEY_UNKNOWN');
    expect(next.licenseId).toBe(old.licenseId);
    expect(next.access.id).not.toBe(old.access.id);
    const after = (await office.pull({ knownFile: before.file })).body;
    expect(after.accessIds).toEqual([next.access.id]);
    expect(after.revision).toBeGreaterThan(before.revision);
    expect(after).not.toHaveProperty('license');

    office.sample.today = '2027-01-11';
    expect(codeOf(await office.refresh(next.token))).toBe('SALE_ENDED');
    expect((await office.pull()).body.hasEnded).toBe(true);
  });

  it('gives only administrators a record after the sale has ended, and says where to renew', async () => {
    await using office = await hostingOffice();
    const renewUrl = 'https://shop.example.com/renew';
    await office.sample.sell(products, { hosting: { addresses, renew: renewUrl } });
    const logIn = () => office.redeem(office.key, { forAdministration: true });
    const { body: running } = await logIn();
    const refresh = () =>
      office.served.ask('/v1/refresh', { token: running.token, vendorKeys, forAdministration: true });
    expect(running).not.toHaveProperty('lapse');

    office.sample.today = '2027-01-11';
    const lapsed = { access: running.access, lapse: { reason: expect.stringContaining('expired on'), renewUrl } };
    expect((await logIn()).body).toMatchObject(lapsed);
    expect((await refresh()).body).toMatchObject(lapsed);
    expect(codeOf(await office.redeem())).toBe('SALE_ENDED');
    await new Sales(office.clerk).key('acme', { replace: true });
    expect(codeOf(await refresh())).toBe('LICENSE_KEY_UNKNOWN');
  });
});

describe('orders for hosted seats', () => {
  it('reach the next pull', async () => {
    await using office = await hostingOffice();
    let last = (await office.pull()).body;
    const orders: Partial<Order>[] = [{ add: { compare: 2 } }, { renew: '1y' }, { reduce: { compare: 4 } }];
    for (const order of [...orders, { undo: 'acme-0005' }, { cancel: true }, { products: { compare: 1 }, for: '1y' }]) {
      const { text } = await office.order(order);
      const { body } = await office.pull({ knownFile: last.file });
      expect(body).toMatchObject({ license: text, hasEnded: 'cancel' in order });
      expect(body.file).toBeGreaterThan(last.file);
      expect(body.revision).toBeGreaterThan(last.revision);
      last = body;
    }
  });

  it("follow a shop's subscription, also through a reduction that waits", async () => {
    await using office = await hostingOffice();
    const post = await office.shop();
    const period = { type: 'subscription', customer: 'sub', hosted: true, until: '2026-02-10' };
    const first = { ...period, reference: 'in-1', from: '2026-01-10', products: { compare: 3 } };
    const { key, adminSecret, consoleUrl } = (await post(first)).body;
    const label = labelOfAccessId((await office.redeem(key)).body.access.id) ?? '';
    const seats = async () => licensesIn((await office.pull({ label })).body.license).flatMap((one) => one.features);
    expect((await post(first)).body).toEqual({ state: 'recorded', key, adminSecret, consoleUrl });
    const smaller = { ...period, reference: 'in-2', from: '2026-01-11', products: { compare: 2 } };
    expect((await post(smaller)).body.state).toBe('waiting');
    await new Shop(office.clerk, (order) => office.order(order)).accept('sub', 'in-2');
    expect(await seats()).toMatchObject([{ count: 2, leaseSeconds: 300 }]);

    await post({ ...first, customer: 'own', hosted: null });
    expect((await post({ ...first, customer: 'own', reference: 'in-3' })).body.state).toBe('waiting');
    const sale = {
      type: 'sale',
      customer: 'once',
      reference: 'in-4',
      products: { compare: 1 },
      for: '1y',
      hosted: true,
    };
    expect(codeOf(await post({ ...sale, machines: 2 }))).toBe('REQUEST_INVALID');
    expect((await office.redeem((await post(sale)).body.key)).body.kind).toBe('hosted');
  });

  it('never move the server', async () => {
    await using office = await hostingOffice();
    const moves: Partial<Order>[] = [
      { requests: machines },
      { rehost: machines[0] },
      { bindHosts: true },
      { machines: 2 },
      { startOver: true, products: { compare: 1 }, for: '1y', hostId: `host:m${'1'.repeat(16)}` },
    ];
    const expectRefusals = async () => {
      for (const move of moves)
        await expect(office.order(move)).rejects.toMatchObject(refusal('ORDER_INVALID', 'are hosted'));
    };
    await expectRefusals();
    await office.redeem();
    await expectRefusals();
    await expect(office.order({ undo: 'acme-0002' })).rejects.toMatchObject(
      refusal('ORDER_INVALID', "can't be undone"),
    );
    await expect(office.order({ hosted: true, renew: '1y' })).rejects.toMatchObject(
      refusal('ORDER_INVALID', 'new sale'),
    );
  });

  it('need addresses with TLS in the catalog', async () => {
    await using office = await httpOffice();
    await expect(office.sell('acme', { machines: undefined, hosted: true })).rejects.toMatchObject(
      refusal('ORDER_INVALID', 'no addresses for hosted seats'),
    );
    const wrong = [
      ['tcp://a.example:1'],
      ['tls://a.*.example:1'],
      ['tls://*.*.example:1'],
      ['tls://a.example'],
      ['tls://hostedseatsofacme123.example:1'],
      ['wss://a.example:1'],
      [],
    ];
    for (const list of wrong) {
      const text = JSON.stringify({ vendor: 'vendor', products: {}, hosting: { addresses: list } });
      expect(() => parseCatalog(text, 'catalog.yaml')).toThrow(/hosting\.addresses/);
    }
  });
});

describe("a hosting process's pull", () => {
  it('needs the active secret, and a new generation gets a file with a new server key', async () => {
    await using office = await hostingOffice();
    const { body: record } = await office.redeem();
    expect(codeOf(await office.ask('/v1/hosting/pull', {}))).toBe('UNAUTHORIZED');
    expect(codeOf(await office.pull({ label: 'x'.repeat(20) }))).toBe('NOT_FOUND');
    expect(codeOf(await office.pull({ identity: 'other' }))).toBe('REQUEST_INVALID');

    await office.sample.sell(products, { hosting: { addresses, generation: 2 } });
    expect(codeOf(await office.pull())).toBe('UNAUTHORIZED');
    const secret = await office.readSecret();
    const [license] = licensesIn((await office.pull({ secret })).body.license);
    expect(license?.servers[0]?.key).toBe((await hostedIdentityOf(secret, office.label)).publicKey);
    const { access } = (await office.refresh(record.token)).body;
    expect(access).toEqual({ id: record.access.id, secret: accessSecretOf(secret, record.access.id) });
    await expect(office.order({ undo: 'acme-0003' })).rejects.toMatchObject({ code: 'ORDER_INVALID' });
  });

  it('with a new secret supersedes the files of customers who sleep, so that their old keys get revoked', async () => {
    await using office = await hostingOffice();
    await office.served.sell('asleep', { machines: undefined, hosted: true });
    await office.served.sell('desktops');
    const { label = '' } = await new Sales(office.clerk).sale('asleep');
    const [old] = licensesIn((await office.pull({ label })).body.license);

    await office.sample.sell(products, { hosting: { addresses, generation: 2 } });
    const secret = await office.readSecret();
    await office.pull({ secret });
    await vi.waitFor(() => expect(office.log.at(-1)).toMatchObject({ generation: 2, replaced: 1, left: 0 }), 10_000);
    const journal = await office.clerk.store.journal();
    const { head } = saleIn(journal, 'asleep');
    const [next] = licensesIn(await office.clerk.store.readFile(head.file));
    expect(next?.servers[0]?.key).toBe((await hostedIdentityOf(secret, label)).publicKey);
    expect(next).toMatchObject({ supersedes: [old?.id], features: old?.features });
    expect(revokedList(journal, dayOf(head.at)).serverKeys).toEqual([]);
    expect(revokedList(journal, dayOf(head.at) + 365).serverKeys).toEqual([old?.servers[0]?.key]);
  });

  it('with a new secret revokes the unexpired files of an ended sale, which can still be renewed', async () => {
    await using office = await hostingOffice();
    const [older] = licensesIn((await office.pull()).body.license);
    await office.order({ reissue: true });
    const { ids } = saleIn(await office.clerk.store.journal(), 'acme').head;
    await office.clerk.revoke({ customer: 'acme', licenses: ids }, { confirmed: true });

    await office.sample.sell(products, { hosting: { addresses, generation: 2 } });
    const secret = await office.readSecret();
    await office.pull({ secret });
    const summary = expect.objectContaining({ generation: 2, replaced: 0, revoked: 1, left: 0 });
    await vi.waitFor(() => expect(office.log).toContainEqual(summary), 10_000);
    expect(revokedList(await office.clerk.store.journal(), 0).licenses).toEqual([older?.id, ...ids]);

    await office.order({ reissue: true });
    const [next] = licensesIn((await office.pull({ secret })).body.license);
    expect(next?.servers[0]?.key).toBe((await hostedIdentityOf(secret, office.label)).publicKey);
    expect(revokedList(await office.clerk.store.journal(), 0).licenses).not.toContain(next?.id);
  });

  it('does not report that no file is left if the service stops before it has read the sales', async () => {
    await using office = await hostingOffice();
    await office.pull();
    await office.sample.sell(products, { hosting: { addresses, generation: 2 } });
    const info = vi.fn();
    const logger = { ...silentLogger, info };
    const startup = new Startup(office.clerk, { isRestored: false, logger });
    const replacement = new FileReplacement(new ServiceContext(office.clerk, { signers: [], startup, logger }));
    replacement.ensure(await office.readSecret());
    await replacement.close();
    expect(info).not.toHaveBeenCalled();
  });

  it('keeps rejecting a replaced secret when an older catalog comes back', async () => {
    await using office = await hostingOffice();
    const { body: record } = await office.redeem();
    await office.sample.sell(products, { hosting: { addresses, generation: 2 } });
    const secret = await office.readSecret();
    await office.sample.sell(products, { hosting: { addresses } });

    expect(codeOf(await office.pull())).toBe('UNAUTHORIZED');
    const [license] = licensesIn((await office.pull({ secret })).body.license);
    expect(license?.servers[0]?.key).toBe((await hostedIdentityOf(secret, office.label)).publicKey);
    expect((await office.refresh(record.token)).body.access.secret).toBe(accessSecretOf(secret, record.access.id));
    await expect(office.readSecret()).rejects.toThrow('Set hosting.generation to 2, or to 3 to replace');
  });

  it('learns the generation in use from a pull, and licenses no leaked key in a copy that has not', async () => {
    await using office = await hostingOffice();
    const forget = () => office.clerk.store.write(`${folders.generations}/2`, undefined);
    await office.pull();
    await office.sample.sell(products, { hosting: { addresses, generation: 2 } });
    const secret = await office.readSecret();
    await forget();
    await office.pull({ secret });
    await office.sample.sell(products, { hosting: { addresses } });
    expect(codeOf(await office.pull())).toBe('UNAUTHORIZED');

    await forget();
    const { status, body } = await office.pull();
    expect(status).toBe(503);
    expect(body.license).toBeUndefined();
  });

  it('accepts the old secret again if a raised generation was never used', async () => {
    await using office = await hostingOffice();
    await office.sample.sell(products, { hosting: { addresses, generation: 20 } });
    expect(codeOf(await office.pull())).toBe('UNAUTHORIZED');
    await office.sample.sell(products, { hosting: { addresses } });
    expect((await office.pull()).status).toBe(200);
  });

  it("takes no lock, writes nothing, and is not held to an address's limit", async () => {
    await using office = await hostingOffice();
    await office.pull({ startId });
    const change = vi.spyOn(office.office.store, 'change');
    const write = vi.spyOn(office.office.store, 'write');
    const address = '192.0.2.1';
    for (let count = 0; count < serviceLimits.rate.burst; count++) await office.ask('/none', {}, {}, address);
    expect((await office.ask('/none', {}, {}, address)).status).toBe(429);
    expect((await office.pull({ startId, address })).status).toBe(200);
    expect(change).not.toHaveBeenCalled();
    expect(write).not.toHaveBeenCalled();
  });

  it('grants one first start', async () => {
    await using office = await hostingOffice();
    const ids = [startId, 'b'.repeat(22)];
    const grants = () => Promise.all(ids.map(async (id) => (await office.pull({ startId: id })).body.isFirstStart));
    const first = await grants();
    expect(first.filter(Boolean)).toHaveLength(1);
    await office.start();
    expect(await grants()).toEqual(first);
  });

  it('grants no first start after a restore, revokes no surplus before its approval, and numbers new orders above the lost ones', async () => {
    await using office = await hostingOffice();
    const { body: record } = await office.redeem();
    await using backup = await TemporaryDirectory.make();
    await cp(office.sample.directory.path, backup.path, {
      recursive: true,
      filter: (path) => !/service|lock/.test(path.slice(office.sample.directory.path.length)),
    });
    await office.order({ add: { compare: 1 } });
    await office.order({ renew: '1y' });
    const { body: lost } = await office.pull({ startId });
    expect(lost.isFirstStart).toBe(true);

    const restored = checkedOffice(backup.path, { runtime: office.office.store.runtime });
    office.served.office = restored;
    await office.start();
    expect((await office.pull({ startId: 'b'.repeat(22) })).body.isFirstStart).toBe(false);
    office.sample.today = '2027-01-11';
    expect(codeOf(await office.refresh(record.token))).toBe('ACTIVATION_UNAVAILABLE');
    const surplus = { seats: 1, sinceMs: 0 };
    const figures = { atMs: 0, features: [{ feature: 'compare', licensed: 1, inUse: 2, surplus, days: [] }] };
    expect((await office.pull({ figures })).body.mayRevokeSurplus).toBeUndefined();
    await new Sales(restored).approve();
    office.sample.office = restored;
    await office.order({ renew: '2y' });
    expect((await office.pull({ figures })).body.mayRevokeSurplus).toBe(true);
    const { body } = await office.pull({ startId: 'b'.repeat(22) });
    expect(body.isFirstStart).toBe(false);
    expect(body.file).toBeGreaterThan(lost.file);
    expect(body.revision).toBeGreaterThan(lost.revision);
  });
});

describe('a personal key', () => {
  const secret = 'c'.repeat(64);

  async function keyIn({ label, firstSecret }: Awaited<ReturnType<typeof hostingOffice>>): Promise<string> {
    const check = personalCheckOf(firstSecret, label, await personalPublicKeyOf(secret));
    return formatPersonalKey({ label, secret, check });
  }

  it("gets a record that outranks the license key's, and leaves no trace", async () => {
    await using office = await hostingOffice();
    const { body: shared } = await office.redeem();
    const { revision } = (await office.pull()).body;
    const { body } = await office.redeem(await keyIn(office));
    const id = personalAccessIdOf(office.label, await personalPublicKeyOf(secret));
    const access = { id, secret: accessSecretOf(office.firstSecret, id) };
    expect(body).toEqual({ ...shared, access, token: body.token, issuedAtMs: body.issuedAtMs });
    expect(body.issuedAtMs).toBeGreaterThan(Date.parse('2100-01-01'));
    expect((await office.refresh(body.token)).body).toEqual(body);
    expect((await office.pull()).body.revision).toBe(revision);
    expect(JSON.stringify([office.log, body])).not.toContain(secret);
  });

  it('outlasts a new license key and a new hosting secret, and pauses with the sale', async () => {
    await using office = await hostingOffice();
    const key = await keyIn(office);
    const { token, access } = (await office.redeem(key)).body;
    const answers = async () => [
      await office.redeem(key),
      await office.ask('/v1/refresh', { token, vendorKeys, forAdministration: true }),
    ];
    await new Sales(office.clerk).key('acme', { replace: true });
    await office.sample.sell(products, { hosting: { addresses, generation: 2 } });
    const next = { id: access.id, secret: accessSecretOf(await office.readSecret(), access.id) };
    for (const { body } of await answers()) expect(body.access).toEqual(next);

    office.sample.today = '2027-06-01';
    expect((await answers()).map(codeOf)).toEqual(['SALE_ENDED', 'SALE_ENDED']);
    await office.order({ renew: '1y' });
    for (const { body } of await answers()) expect(body.access).toEqual(next);
  });

  it('is refused if it was changed, and wherever the license key is needed', async () => {
    await using office = await hostingOffice();
    const key = await keyIn(office);
    for (const changed of [key.replace(secret, 'd'.repeat(64)), key.replace('-1x', '-2x')])
      expect(codeOf(await office.redeem(changed))).toBe('LICENSE_KEY_UNKNOWN');
    expect(codeOf(await office.redeem(key, { vendor: 'other' }))).toBe('LICENSE_KEY_UNKNOWN');
    expect((await office.redeem(key.slice(0, 64))).body.error).toMatchObject(
      refusal('LICENSE_KEY_INVALID', 'incomplete'),
    );

    const refused = [
      await office.redeem(key, { forAdministration: true }),
      await office.ask('/v1/servers/sale', { key }),
      await office.ask('/v1/move/sale', { key }),
    ];
    for (const { body } of refused)
      expect(body.error).toMatchObject(refusal('LICENSE_KEY_WRONG_KIND', 'can only check out seats'));
    expect((await office.activate(key)).body.error.message).toContain('Update the product');
    expect((await office.postForm({ key })).body).toContain('can only check out seats');
    expect((await search(office.clerk, key)).matches).toMatchObject([{ customer: 'acme' }]);
    expect(hasLicenseKey(key)).toBe(true);
    expect(JSON.stringify(office.log)).not.toContain(secret);
  });
});
