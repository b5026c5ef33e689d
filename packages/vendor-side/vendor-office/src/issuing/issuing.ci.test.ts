import { readFileSync, writeFileSync } from 'node:fs';
import { ed25519Scheme, seatTimelines, timelineLosses, verifyLicenses } from '@lic/core';
import { describe, expect, it } from 'vitest';
import type { Order } from '../input/order.ts';
import {
  compare,
  licensesIn,
  machine,
  machines,
  products,
  refusal,
  SampleOffice,
  vendorKey,
} from '../testing/sample-office.ts';

describe('a renewal', () => {
  it('that is early and smaller repeats the running period, also for a customer who skipped a file', async () => {
    await using sample = await SampleOffice.make();
    sample.load(await sample.first({ studio: 25 }));
    sample.today = '2026-06-01';
    await sample.issue({ add: { studio: 5 } });
    sample.today = '2026-12-01';
    const renewal = await sample.issue({ renew: '1y', products: { studio: 20 } });
    expect(sample.load(renewal)).toEqual({ compare: '30 seats until 2027-01-10, then 20 until 2028-01-10' });
    const { licenses } = await verifyLicenses(renewal.text, vendorKey.publicKey);
    expect(licenses.map(({ id, supersedes }) => [id, supersedes])).toEqual([
      ['acme-0003', ['acme-0001', 'acme-0002']],
      ['acme-0003.2', ['acme-0001', 'acme-0002']],
    ]);
  });

  it('works for every kind of feature, and doubles no overdraft, grace or changes of named users', async () => {
    await using sample = await SampleOffice.make();
    const each = (quantity: number) => Object.fromEntries(Object.keys(products).map((name) => [name, quantity]));
    await sample.first(each(2), {}, { confirmed: true });
    expect(sample.load(await sample.issue({ renew: '1y', products: each(3) }, { confirmed: true }))).toEqual({
      compare: '4 seats until 2027-01-10, then 6 until 2028-01-10',
      merge:
        '2 seats (+2 overdraft) until 2027-01-10, then 3 (+2 overdraft) until 2028-01-10, then 3 (+2 overdraft) in grace until 2028-01-24',
      design: '2 seats until 2027-01-10, then 3 until 2028-01-10, then 3 in grace until 2028-01-24',
      suite: '2 seats until 2027-01-10, then 3 until 2028-01-10',
      tokens: '20 tokens until 2027-01-10, then 30 until 2028-01-10',
      print: 'uncounted seats until 2028-01-10',
      render: '200 units a month until 2027-01-10, then 300 until 2028-01-10',
      export: '300 units until 2028-01-10',
    });
    const named = sample.loaded.flatMap(({ features }) => features).filter(({ name }) => name === 'design');
    expect(named).toMatchObject([{ startsAt: '2027-01-11' }, { expiresAt: '2027-01-10' }]);
  });

  it.each(['2026-12-01', '2027-01-15'])('with fewer seats of every kind on %s takes nothing away', async (today) => {
    await using sample = await SampleOffice.make();
    const each = (quantity: number) => Object.fromEntries(Object.keys(products).map((name) => [name, quantity]));
    sample.load(await sample.first(each(7)));
    sample.today = today;
    for (const order of [{ renew: '1y', products: each(6) }, { add: each(1), for: '5d' }, { add: each(2) }]) {
      const before = seatTimelines(sample.loaded, sample.nowMs);
      const file = await sample.issue(order);
      sample.load(file);
      expect(timelineLosses(before, seatTimelines(sample.loaded, sample.nowMs))).toEqual([]);
    }
  });

  it.each([
    ['in the grace period continues the license', '2027-01-20', '2028-01-10', '2028-01-24'],
    ['after the grace period starts today', '2027-03-01', '2028-02-29', '2028-03-14'],
  ])('%s', async (_, today, end, graceEnd) => {
    await using sample = await SampleOffice.make();
    sample.load(await sample.first({ graceful: 5 }));
    sample.today = today;
    await expect(sample.issue({ add: { graceful: 1 } })).rejects.toMatchObject(refusal('ORDER_INVALID', '--renew'));
    expect(sample.load(await sample.issue({ renew: '1y' }))).toEqual({
      merge: `5 seats (+2 overdraft) until ${end}, then 5 (+2 overdraft) in grace until ${graceEnd}`,
    });
  });

  it('leaves out a product with quantity 0, and an add-on with a term of its own', async () => {
    await using sample = await SampleOffice.make();
    await sample.first({ studio: 5, suite: 1 });
    const { plan } = await sample.issue({ add: { studio: 2 }, for: '3m' });
    expect(plan?.notes).toEqual(['The studio add-on expires on 2026-04-10 and will not be extended by --renew.']);
    expect(sample.load(await sample.issue({ renew: '1y', products: { suite: 0 } }))).toEqual({
      compare: '7 seats until 2026-04-10, then 5 until 2028-01-10',
      suite: '1 seat until 2027-01-10',
    });
  });
});

it.each([
  ['a renewal, until its period begins', { renew: '1y' }, '2027-01-10', '2027-01-11'],
  ['an add-on, on the same day', { add: { studio: 5 } }, '2026-01-11', '2026-01-12'],
])('repeating %s, needs confirmation or a reference', async (_, order, lastDay, nextDay) => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 });
  await sample.issue(order);
  await sample.issue({ add: { studio: 1 } });
  sample.today = lastDay;
  await expect(sample.issue(order)).rejects.toMatchObject(refusal('NOT_CONFIRMED', 'acme-0002.lic already'));
  expect((await sample.office.plan({ customer: 'acme', ...order, reference: 'order 2' })).warnings).toEqual([]);
  sample.today = nextDay;
  expect((await sample.office.plan({ customer: 'acme', ...order })).warnings).toEqual([]);
});

it('named seats that end shortly before the others get one grace period', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ named: 2 });
  expect(sample.load(await sample.issue({ add: { named: 3 }, for: '2027-01-05' }))).toEqual({
    design: '5 seats until 2027-01-19, then 2 until 2027-01-20, then 2 in grace until 2027-01-24',
  });
});

it('an add-on with its own term keeps the other licenses, unless they are damaged or revoked', async () => {
  await using sample = await SampleOffice.make();
  const first = await sample.first({ studio: 5 });
  const addOn = (term: string) => sample.issue({ add: { studio: 1 }, for: term, reference: term });
  const { text, path } = await addOn('1m');
  expect(text).toContain(first.text);
  expect(text).not.toContain('supersedes');
  writeFileSync(path, readFileSync(path, 'utf8').replaceAll('09:00:00Z', '10:00:00Z'));
  await expect(addOn('2m')).rejects.toMatchObject({ code: 'LICENSE_SIGNATURE' });
  await sample.office.revoke({ customer: 'acme', licenses: ['acme-0001'] }, { confirmed: true });
  expect((await sample.issue({ add: { studio: 1 }, for: '2m', reference: '2m', reissue: true })).entry.ids).toEqual([
    'acme-0003',
    'acme-0003.2',
    'acme-0003.3',
  ]);
});

it.each([
  ['tls://lic1:7411', 'wss://LIC1.:7411'],
  ['tls://[::1]:7411', 'tls://[0:0::01]:7411'],
])('servers at %s and %s need confirmation, once', async (...addresses) => {
  await using sample = await SampleOffice.make();
  const servers = machines
    .flatMap((one) => one.servers)
    .map((one, at) => ({ ...one, address: addresses[at] ?? one.address }));
  const order = { requests: [{ licRequest: 1 as const, servers }], products: { studio: 1 }, for: '1y' };
  await expect(sample.issue(order)).rejects.toMatchObject(
    refusal('NOT_CONFIRMED', 'primary, secondary-1 have the same address'),
  );
  await sample.issue(order, { confirmed: true });
  expect((await sample.office.plan({ customer: 'acme', renew: '1y' })).warnings).toEqual([]);
});

it('a stock keeps its counter and grows only by purchases, also over a lapse and a new version', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ stock: 1 });
  sample.today = '2026-05-01';
  await sample.issue({ add: { stock: 2 } });
  sample.today = '2027-06-01';
  await sample.sell({ stock: [{ ...products.stock[0], version: '2' }] });
  expect(licensesIn(await sample.issue({ renew: '1y', update: true }))[0]?.features).toEqual([
    { name: 'export', version: '2', count: 300, metered: 'once', startsAt: '2026-01-11', expiresAt: '2028-05-31' },
  ]);
});

it('a stock whose start is corrected to today can be used today', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ stock: 1 }, { start: '2026-06-01' });
  const corrected = await sample.issue({ startOver: true, products: { stock: 1 }, for: '2y' });
  expect(sample.load(corrected)).toEqual({ export: '100 units until 2028-01-10' });
});

describe('the catalog', () => {
  it('may sell an add-on without borrow: its seats get the active terms', async () => {
    await using sample = await SampleOffice.make();
    await sample.first({ studio: 25 });
    const added = await sample.issue({ add: { compare: 5 } });
    expect(licensesIn(added)).toMatchObject([{ features: [{ ...products.studio[0], count: 30 }] }]);
    expect(added.plan?.notes[0]).toContain('differ in borrow of "compare"');
  });

  it("can't turn floating seats into named ones by an add-on", async () => {
    await using sample = await SampleOffice.make();
    await sample.sell({ ...products, personal: [{ ...compare, named: { changesMax: 1, per: 'year' } }] });
    await sample.first({ compare: 5 });
    await expect(sample.issue({ add: { personal: 1 } })).rejects.toMatchObject(refusal('ORDER_INVALID', 'named'));
  });

  it('changes a sold product only with update, which needs confirmation for what is lost', async () => {
    await using sample = await SampleOffice.make();
    await sample.first({ studio: 5, suite: 1 });
    await sample.sell({ studio: [{ name: 'other', version: '1' }] });
    const renewal = await sample.issue({ renew: '1y', add: { studio: 1 } });
    expect(sample.load(renewal)).toMatchObject({ compare: '6 seats until 2028-01-10' });
    expect(renewal.plan?.notes.join()).toMatch(/entry for studio has changed.*no longer contains suite/);
    await expect(sample.issue({ update: true })).rejects.toMatchObject(
      refusal('NOT_CONFIRMED', '"compare" 12.0 has no seats instead of 6 from now on'),
    );
    const confirmed = await sample.office.plan({ customer: 'acme', update: true });
    await sample.issue({ add: { studio: 2 } });
    await expect(sample.issue({ update: true }, { confirmed })).rejects.toMatchObject({ code: 'OFFICE_CHANGED' });
    expect(Object.keys(sample.load(await sample.issue({ update: true }, { confirmed: true })))).toContain('other');
  });

  it.each([
    ['11', 2],
    ['13', 0],
    ['12', 0],
  ])('with version %s instead of 12.0 causes %i warnings', async (version, count) => {
    await using sample = await SampleOffice.make();
    await sample.first({ compare: 5 });
    await sample.sell({ compare: [{ ...compare, version }] });
    expect((await sample.office.plan({ customer: 'acme', update: true })).warnings).toHaveLength(count);
  });
});

describe('a rehost', () => {
  it('gives the new machine the rank and name of the old one, one server at a time', async () => {
    await using sample = await SampleOffice.make();
    sample.load(await sample.first({ studio: 5 }));
    const [fourth, fifth] = [await machine(4), await machine(5, 'primary')];
    await expect(sample.issue({ rehost: fourth })).rejects.toMatchObject(refusal('ORDER_INVALID', '--replaces'));
    await expect(
      sample.issue({ rehost: { licRequest: 1, servers: [...fourth.servers, ...fifth.servers] } }),
    ).rejects.toMatchObject({ code: 'ONE_SERVER_AT_A_TIME' });
    const moved = await sample.issue({ rehost: fourth, replaces: 'secondary-1' });
    expect(sample.load(moved)).toEqual({ compare: '5 seats until 2027-01-10' });
    expect(sample.loaded[0]?.servers[1]).toEqual({ ...fourth.servers[0], rank: 2, name: 'secondary-1' });
    await expect(sample.issue({ rehost: fourth })).rejects.toMatchObject(refusal('ORDER_INVALID', 'already'));
    await expect(sample.issue({ rehost: machines[1], replaces: 'secondary-1' })).rejects.toMatchObject(
      refusal(
        'NOT_CONFIRMED',
        'secondary-1 would revert to a server key that was replaced in licenses/acme/acme-0002.lic',
      ),
    );
    await expect(sample.issue({ rehost: fifth })).rejects.toMatchObject(
      refusal('NOT_CONFIRMED', 'primary and secondary-1 can form a second triad using licenses/acme/acme-0001.lic'),
    );
    const { plan } = await sample.issue({ rehost: fifth }, { confirmed: true });
    expect(plan?.notes[0]).toContain('must have loaded licenses/acme/acme-0002.lic');
  });

  it('that moves the same keys to other machines needs confirmation', async () => {
    await using sample = await SampleOffice.make();
    await sample.first({ studio: 5 });
    const servers = machines
      .flatMap((one) => one.servers)
      .map((one) => ({ ...one, hostId: `host:m${'9'.repeat(16)}` }));
    await expect(sample.issue({ rehost: { licRequest: 1, servers } })).rejects.toMatchObject(
      refusal('NOT_CONFIRMED', 'a second triad'),
    );
  });
});

describe('a request', () => {
  it("can't free a server from its machine, but the vendor can", async () => {
    await using sample = await SampleOffice.make();
    const [server] = (await machine(4)).servers;
    const unbound = { licRequest: 1 as const, servers: [{ ...server!, hostId: undefined }] };
    const expected = refusal('ORDER_INVALID', '--no-bind-hosts');
    await expect(sample.first({ studio: 1 }, { requests: [unbound] })).rejects.toMatchObject(expected);
    await sample.first({ studio: 1 });
    const rehost = { rehost: unbound, replaces: 'primary' };
    await expect(sample.issue(rehost)).rejects.toMatchObject(expected);
    await sample.issue({ ...rehost, bindHosts: false });
    expect((await sample.issue({ renew: '1y' })).text).not.toContain('hostId');
  });

  it("can't choose what is superseded, or use another customer's servers unnoticed", async () => {
    await using sample = await SampleOffice.make();
    const licenses = licensesIn(await sample.first({ studio: 5 }, { customer: 'other' }));
    const order = { requests: [{ ...(await machine(4)), licenses }], products: { studio: 5 }, for: '1y' };
    const plan = await sample.office.plan({ customer: 'acme', ...order });
    expect(plan.licenses[0]?.terms.supersedes).toBeUndefined();
    expect(plan.warnings).toEqual([expect.stringContaining('"other-0001"')]);
    await expect(sample.first({ studio: 5 })).rejects.toMatchObject(
      refusal('NOT_CONFIRMED', 'a license issued to other'),
    );
    const foreign = [{ ...order.requests[0]!, licenses: licenses.map((one) => ({ ...one, vendor: 'Vendor' })) }];
    await expect(sample.issue({ ...order, requests: foreign, supersedes: ['other-0001'] })).rejects.toMatchObject(
      refusal('NOT_CONFIRMED', 'they will reject a file from vendor'),
    );
    await sample.issue({ ...order, supersedes: ['other-0001'] });
    expect(licensesIn(await sample.issue({ renew: '1y' }))[0]?.supersedes).toEqual(['other-0001', 'acme-0001']);
  });
});

it('the vendor key changes only on request', async () => {
  await using sample = await SampleOffice.make();
  sample.load(await sample.first({ studio: 5 }));
  const { privateKeyPem: signer, publicKey } = await ed25519Scheme.generate();
  await expect(sample.issue({ renew: '1y' }, { signer })).rejects.toMatchObject(refusal('ORDER_INVALID', '--rekey'));
  await expect(sample.issue({ rekey: true })).rejects.toMatchObject(
    refusal('ORDER_INVALID', 'requires a new vendor key'),
  );
  const file = await sample.issue({ rekey: true }, { signer });
  await verifyLicenses(file.text, publicKey);
  expect(sample.load(file)).toEqual({ compare: '5 seats until 2027-01-10' });
});

it('an order with a known reference returns its file', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 });
  const order = { add: { studio: 1 }, reference: 'order 7' };
  const [one, other] = await Promise.all([sample.issue(order), sample.issue(order)]);
  expect(other.text).toBe(one.text);
  expect(sample.load(await sample.issue({ renew: 'permanent' }))).toEqual({ compare: '6 seats permanently' });
});

it.each([false, true])('a different order with a used reference is refused (recorded by 0.3.0: %s)', async (isOld) => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 });
  const reference = 'PO-7';
  const { text } = await sample.issue({ add: { studio: 1 }, reference });
  if (isOld) await sample.dropNewerFields();
  sample.today = '2026-02-01';
  const others: Partial<Order>[] = [
    { renew: '1y' },
    { add: { studio: 2 } },
    { add: { suite: 1 } },
    { add: { studio: 1 }, for: '1m' },
  ];
  for (const order of others)
    await expect(sample.issue({ ...order, reference })).rejects.toMatchObject(
      refusal('REFERENCE_USED', '+1 studio from 2026-01-11'),
    );
  expect(await sample.issue({ add: { studio: 1 }, reference, requests: [], note: 'retry' })).toMatchObject({ text });
  expect(await sample.office.find({ customer: 'acme', reference })).toMatchObject({ text });
});

it('an order that makes no sense is refused, and nothing is recorded', async () => {
  await using sample = await SampleOffice.make();
  await sample.first({ studio: 5 });
  const newcomer = { customer: 'new', requests: machines, products: { studio: 1 }, for: '1y' };
  const orders: [Partial<Order>, string][] = [
    [{}, 'This order changes'],
    [{ products: { studio: 5 }, for: '1y' }, 'has a license'],
    [{ add: { constructor: 1 } }, 'no product "constructor"'],
    [{ add: { studio: 0 } }, 'add.studio'],
    [{ add: { studio: 1_000_000 } }, 'count'],
    [{ renew: '1 year' }, 'expected a term'],
    [{ renew: '2026-12-31' }, 'before its start'],
    [{ renew: '1y', start: '2027-02-01' }, 'no gap or overlap'],
    [{ renew: '1y', products: { studio: 0 } }, 'no products'],
    [{ reduce: { studio: 6 } }, 'On 2026-01-11, the customer has studio=5'],
    [{ reduce: { studio: 5 } }, 'No seats remain'],
    [{ cancel: true, add: { studio: 1 } }, 'be a separate order'],
    [{ add: { studio: 1 }, seats: 'permanent' }, '--seats requires'],
    [{ update: true, seats: 'some' }, 'expected permanent, subscription'],
    [{ update: true, seats: 'permanent' }, 'matches none'],
    [{ renew: '1y', seats: '2027-01-10' }, "can't be combined with a date"],
    [{ renew: '1y', edition: 'catalog' }, '--edition requires'],
    [{ termsOf: 'suite' }, 'does not have'],
    [{ undo: 'PO-9' }, 'no file or reference "PO-9"'],
    [{ merge: true }, 'nothing to merge'],
    [{ maintenance: '1y' }, 'applies only to permanent products'],
    [{ trial: 30, products: { studio: 1 } }, 'trial under a different customer name'],
    [{ hostId: machines[0].servers[0]?.hostId }, 'already has a license for servers'],
    [{ ...newcomer, trial: 30 }, 'has no servers'],
    [{ customer: 'nobody', renew: '1y' }, 'No license was issued'],
    [{ ...newcomer, customer: 'ACME' }, 'but there is one named acme'],
    [{ ...newcomer, customer: '../up' }, 'valid directory name'],
    [{ ...newcomer, customer: 'nul' }, 'valid directory name'],
    [{ ...newcomer, start: '2020-01-01' }, 'in the past'],
    [{ ...newcomer, requests: machines.slice(1) }, '2 servers'],
    [{ ...newcomer, requests: [...machines.slice(1), ...machines.slice(2)] }, 'same server key twice'],
  ];
  for (const [order, text] of orders) await expect(sample.issue(order), text).rejects.toThrow(text);
  expect(await sample.office.customers()).toMatchObject([{ file: 'licenses/acme/acme-0001.lic' }]);
});
