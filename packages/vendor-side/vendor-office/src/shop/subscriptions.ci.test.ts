import { mkdir, readFile } from 'node:fs/promises';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { expect, it } from 'vitest';
import { dateOf, dayOf, lastDayOf } from '../input/calendar.ts';
import { Activations } from '../sales/activations.ts';
import { Sales } from '../sales/sales.ts';
import { adminPartOf } from '../staff/admin-orders.ts';
import { featuresIn, requestOf, vendorKeys } from '../testing/sales-office.ts';
import { compare, machines, products, refusal, SampleOffice, vendorKey } from '../testing/sample-office.ts';
import { Shop } from './shop.ts';
import type { ShopOrder } from './shop-order.ts';

type Payment = Extract<ShopOrder, { type: 'subscription' }>;

const customer = 'acme';
const signer = vendorKey.privateKeyPem;
const paid = (reference: string, days: string, terms: number | Partial<Payment> = 5): Payment => ({
  ...{ type: 'subscription', customer, reference, from: `2026-${days.slice(0, 5)}`, until: `2026-${days.slice(6)}` },
  ...(typeof terms === 'number' ? { products: { compare: terms } } : { products: { compare: 5 }, ...terms }),
});
const [january, february, march] = ['01-11 02-10', '02-11 03-10', '03-11 04-10'];
const refund = (of: string, reference = `refund-${of}`) => ({ type: 'refund', customer, reference, of }) as const;

async function openShop() {
  const sample = await SampleOffice.make();
  const shop = new Shop(sample.office, (order, options) => sample.office.issue(order, { ...options, signer }));
  const sales = new Sales(sample.office);
  const post = async (...orders: readonly ShopOrder[]): Promise<string> => {
    const states: string[] = [];
    for (const order of orders) states.push((await shop.post(order)).state);
    return states.join(' ');
  };
  const last = async (name = customer) =>
    (await sample.office.store.journal({ customers: [name] })).customers.get(name)?.licenses.at(-1);
  /** The quantity of a product on some days of 2026. */
  const seats = async (days: string, product = 'compare'): Promise<number[]> => {
    const held = (await last())?.holdings.filter((one) => one.product === product) ?? [];
    const on = (day: string) => held.filter(({ from, until = day }) => from <= day && day <= until);
    return days.split(' ').map((day) => on(`2026-${day}`).reduce((sum, { quantity }) => sum + quantity, 0));
  };
  const waiting = async (name = customer) => (await shop.waiting(name)).map(({ order }) => order.reference).sort();
  return Object.assign(sample, { shop, sales, post, last, seats, waiting });
}

it('grants what a list of paid periods says, however random subscriptions are shuffled and repeated', async () => {
  await using office = await openShop();
  const today = dayOf(office.today);
  const seen = new Set<string>();
  for (let seed = 0; seed < 12; seed++) {
    const random = seededRandom(seed);
    const below = (limit: number): number => (random.bytes(1)[0] ?? 0) % limit;
    const name = `customer-${seed}`;
    const [mayReduce, isForServers] = [seed % 3 === 0, seed % 4 === 1];
    await office.shop.newToken({ mayReduce });
    const periods = Array.from({ length: 2 + below(4) }, (_, at) => {
      const first = today + 10 * (below(6) - 2);
      const [seats, units, places] = [1 + below(3), below(3), isForServers ? 0 : 1 + below(3)];
      const last = first + 10 * (1 + below(3)) - 1;
      return { reference: `p${at}`, first, last, seats, units, places, refunds: Math.max(0, below(8) - 4) };
    });
    const events = periods.flatMap(({ reference, first, last, seats, units, places, refunds }): ShopOrder[] => [
      {
        ...{ type: 'subscription', customer: name, reference, from: dateOf(first), until: dateOf(last) },
        ...{ products: { compare: seats, ...(units > 0 && { stock: units }) }, licensee: `Buyer of ${reference}` },
        ...(places > 0 && { machines: places }),
      },
      ...Array.from({ length: refunds }, (_, depth) => ({
        ...refund(reference + '-'.repeat(depth), reference + '-'.repeat(depth + 1)),
        customer: name,
      })),
    ]);
    const deliveries = [...events, ...events].map((event) => ({ event, rank: below(256) }));
    const withKey = new Set<string>();
    let [added, hasServers] = [0, false];
    for (const { event } of deliveries.sort((a, b) => a.rank - b.rank)) {
      const { key } = await office.shop.post(event);
      if (key !== undefined) withKey.add(`${event.reference} ${key}`);
      const due = (await office.shop.waiting(name)).find(({ reasons }) => reasons.join().includes('takes back'));
      if (due !== undefined && below(2) === 0) await office.shop.accept(name, due.order.reference);
      if (withKey.size === 0 || below(4) > 0) continue;
      const isRunning = dayOf((await office.last(name))?.lastDay) >= today;
      const order = isForServers && !hasServers && isRunning ? { requests: machines } : { add: { compare: 10 } };
      await office.issue({ customer: name, ...order, ...(order.add && { for: '1y' }) }, { confirmed: true });
      if (order.add) added += 10;
      else hasServers = true;
    }
    const refunds = async () => (await office.waiting(name)).filter((one) => one.endsWith('-'));
    for (let [one] = await refunds(); one !== undefined; [one] = await refunds()) await office.shop.accept(name, one);

    // The model: on each day, the periods that began last decide if they may reduce, and else the most of all counts.
    const standing = periods.filter((one) => one.refunds % 2 === 0);
    const on = (day: number) => {
      const covering = standing.filter(({ first, last }) => first <= day && day <= last);
      const latest = covering.filter(({ first }) => covering.every((other) => other.first <= first));
      const most = (field: 'seats' | 'units' | 'places') =>
        Math.max(0, ...(mayReduce ? latest : covering).map((one) => one[field]));
      const [seats, units, places] = [most('seats'), most('units'), most('places')];
      const less = latest.filter((one) => one.seats < seats || one.units < units || one.places < places);
      return { day, seats, units, places, reductions: mayReduce ? [] : less.map(({ reference }) => reference) };
    };
    const days = Array.from({ length: 9 }, (_, at) => on(today + 10 * (at - 2)));
    const ahead = days.filter(({ day }) => day >= today);
    const { holdings = [], stocks = [] } = (await office.last(name)) ?? {};
    for (const { day, seats, places } of ahead) {
      const held = holdings.filter(
        (one) => one.product === 'compare' && dayOf(one.from) <= day && day <= dayOf(one.until),
      );
      expect(
        held.reduce((sum, one) => sum + one.quantity, 0),
        `seed ${seed}, ${dateOf(day)}`,
      ).toBe(seats + added);
      office.today = dateOf(day);
      if (places > 0) expect((await office.sales.sale(name)).places, `seed ${seed}`).toBe(places);
    }
    office.today = dateOf(today);
    expect(stocks[0]?.count ?? 0, `seed ${seed}`).toBe(100 * Math.max(...days.map(({ units }) => units)));
    const reductions = [...new Set(ahead.flatMap((one) => one.reductions))].sort();
    expect(await office.waiting(name), `seed ${seed}`).toEqual(reductions);
    const first = deliveries.find(({ event }) => event.type === 'subscription')?.event.reference;
    expect([...withKey]).toEqual([`${first} ${await office.sales.key(name)}`]);
    const facts = { hasServers, added, reduction: reductions.length, refund: periods.length - standing.length };
    for (const [fact, value] of Object.entries(facts)) if (value) seen.add(fact);
  }
  expect(seen.size).toBe(4);
});

it('applies an upgrade in mid-period immediately, and replaces the smaller product', async () => {
  await using office = await openShop();
  const upgrade = paid('b', '01-20 02-10', { products: { studio: 5 } });
  expect(await office.post(upgrade, paid('a', january), paid('c', february, 2))).toBe('recorded recorded recorded');
  expect(await office.seats('01-19 01-20 02-11')).toEqual([5, 0, 2]);
  expect(await office.seats('01-19 01-20 02-11', 'studio')).toEqual([0, 5, 0]);
});

it.each([
  ['accept', 'first', 2],
  ['accept', 'last', 2],
  ['dismiss', 'first', 5],
  ['dismiss', 'last', 5],
] as const)('lets a clerk %s a reduction that has arrived %s', async (decision, arrival, seats) => {
  await using office = await openShop();
  const events = [{ ...paid('b', '01-20 02-10', 2), licensee: 'Acme' }, paid('a', january)];
  await office.post(...(arrival === 'first' ? events : events.toReversed()));
  expect(await office.post(...events)).toBe('waiting recorded');
  expect(await office.seats('01-20')).toEqual([5]);
  await expect(office.post(paid('b', '01-20 02-10', 1))).rejects.toMatchObject({ code: 'REFERENCE_USED' });
  const catalog = await office.office.catalog();
  await (decision === 'dismiss'
    ? office.shop.dismiss(customer, 'b')
    : office.shop.accept(customer, 'b', {
        review: (draft) => expect(adminPartOf({ ...draft, catalog, history: undefined })).toBeUndefined(),
      }));
  expect(await office.post(...events)).toBe('recorded recorded');
  expect([await office.seats('01-19 01-20'), await office.waiting()]).toEqual([[5, seats], []]);
});

it('gives another desktop its place immediately, and takes one only on the first day of a smaller period', async () => {
  await using office = await openShop();
  const { key = '' } = await office.shop.post(paid('a', january, { machines: 1 }));
  const service = await Activations.open(office.office, { signers: [signer] });
  await using _ = { [Symbol.asyncDispose]: () => service.close() };
  await service.activate(requestOf(key, 'one'));
  await expect(service.activate(requestOf(key, 'two'))).rejects.toMatchObject({ code: 'NO_PLACES' });
  const later = [paid('b', '01-11 02-10', { machines: 2 }), paid('c', february, { machines: 1 })];
  expect(await office.post(...later)).toBe('recorded recorded');
  const { token } = await service.activate(requestOf(key, 'two'));
  office.today = '2026-02-10';
  await service.refresh({ token, vendorKeys });
  office.today = '2026-02-11';
  await expect(service.refresh({ token, vendorKeys })).rejects.toMatchObject({ code: 'MACHINE_RELEASED' });
  expect(await office.post(paid('d', march))).toBe('waiting');
});

it('gives offline files only for the paid places, and again after a refund is reversed', async () => {
  await using office = await openShop();
  await office.sell(products, { activation: { offline: true, days: 2 } });
  const { key = '' } = await office.shop.post(paid('a', january, { machines: 2 }));
  await office.post(paid('b', february, { machines: 1 }));
  const service = await Activations.open(office.office, { signers: [signer] });
  await using _ = { [Symbol.asyncDispose]: () => service.close() };
  const endOf = async (name: string) => featuresIn(await service.activateOffline(requestOf(key, name)))[0]?.expiresAt;
  expect([await endOf('one'), await endOf('two')]).toEqual(['2026-03-10', '2026-02-10']);
  office.today = '2026-02-12';
  await office.shop.newToken({ mayReduce: true });
  expect(await office.post(refund('b'), refund('refund-b'))).toBe('recorded recorded');
  expect(await endOf('one')).toBe('2026-03-10');
});

it('takes back only the refunded period, also the only one, and lets a clerk or the shop reverse that', async () => {
  await using office = await openShop();
  expect(await office.post(refund('a'), paid('a', january))).toBe('waiting recorded');
  await office.shop.accept(customer, 'refund-a');
  expect(await office.post(paid('b', february), refund('a'))).toBe('recorded recorded');
  expect(await office.seats('01-11 02-11')).toEqual([0, 5]);
  await office.issue({ undo: 'shop:refund-a' }, { confirmed: true });
  expect(await office.post(refund('a'), refund('b'))).toBe('ignored waiting');
  await office.shop.accept(customer, 'refund-b');
  expect(await office.seats('01-11 02-11')).toEqual([5, 0]);
  expect(await office.post(refund('refund-b'))).toBe('recorded');
  expect(await office.seats('01-11 02-11')).toEqual([5, 5]);
});

it("keeps a clerk's seats separate, and refuses a clerk's change of what the periods decide", async () => {
  await using office = await openShop();
  await office.post(paid('a', january, { machines: 1 }));
  await office.issue({ add: { compare: 3 }, reference: 'extra' });
  await office.post(paid('b', february, { machines: 1 }));
  await office.issue({ reduce: { compare: 1 }, reference: 'less' }, { confirmed: true });
  expect(await office.seats('01-11 02-11')).toEqual([7, 5]);
  for (const order of [{ renew: '1y' }, { machines: 4 }, { reduce: { studio: 1 } }])
    await expect(office.issue(order)).rejects.toMatchObject(refusal('ORDER_INVALID', 'paid periods determine'));
  for (const undo of ['less', 'extra', 'shop:a']) await office.issue({ undo }, { confirmed: true });
  expect(await office.seats('01-11 02-11')).toEqual([0, 5]);
  await office.issue({ cancel: true, reference: 'end' }, { confirmed: true });
  expect(await office.post(paid('c', march, { machines: 1 }))).toBe('waiting');
  await office.issue({ undo: 'end' }, { confirmed: true });
  expect(await office.post(paid('c', march, { machines: 1 }))).toBe('recorded');
  expect(await office.seats('01-11 02-11 03-11')).toEqual([0, 5, 5]);
});

it('merges the periods of two copies, and gives the most machines of either until then', async () => {
  await using office = await openShop();
  await using copy = await openShop();
  await mkdir(office.directory.at('licenses'));
  await office.post(paid('a', january, { machines: 2 }));
  await copy.pull(office);
  await office.post(paid('b', february, { machines: 3 }));
  await copy.post(paid('c', march, { machines: 1 }));
  await office.pull(copy);
  office.today = '2026-02-11';
  expect((await office.sales.sale(customer)).places).toBe(3);
  await office.issue({ merge: true });
  expect(await office.seats('02-11 03-11')).toEqual([5, 5]);
  expect((await office.last())?.sale).toMatchObject({ machines: 3, later: [{ from: '2026-03-11', machines: 1 }] });
});

it("waits for a clerk's customer, and never answers with that customer's key", async () => {
  await using office = await openShop();
  await office.sales.sell({ customer, products: { compare: 1 }, for: '1y' });
  expect(await office.post(paid('a', january), paid('b', february))).toBe('waiting waiting');
  expect(await office.shop.accept(customer, 'a')).toEqual({ state: 'recorded' });
  expect(await office.shop.post(paid('a', january))).toEqual({ state: 'recorded' });
  expect([await office.seats('01-11 02-11 03-11'), await office.waiting()]).toEqual([[6, 6, 1], []]);
});

it("keeps an earlier sale's machines until its end, and asks once for an overlap, whichever period arrives first", async () => {
  await using office = await openShop();
  await office.post({
    type: 'sale',
    customer,
    reference: 's',
    products: { compare: 1 },
    for: '2026-03-10',
    machines: 10,
  });
  const one = { machines: 1 };
  expect(await office.post(paid('c', march, one), paid('a', january, one))).toBe('recorded waiting');
  await office.shop.accept(customer, 'a');
  expect(await office.post(paid('b', february, one))).toBe('recorded');
  expect((await office.last())?.sale).toMatchObject({ machines: 10, later: [{ from: '2026-03-11', machines: 1 }] });
});

it('lets an accepted reduction replace no period that is paid later', async () => {
  await using office = await openShop();
  await office.post(paid('a', january, 8), paid('b', '01-15 02-10', 3));
  await office.shop.accept(customer, 'b');
  expect(await office.post(paid('c', '01-15 02-10', 10))).toBe('recorded');
  expect(await office.seats('01-11 01-15')).toEqual([8, 10]);
});

it('gives subscribers the current version with their next period, unless that needs a confirmation', async () => {
  await using office = await openShop();
  const offer = (feature: object, subscribersFollow: boolean) => {
    const catalog = { vendor: 'vendor', products: { compare: { features: [feature], subscribersFollow } } };
    return office.office.store.write('catalog.yaml', JSON.stringify(catalog));
  };
  const versionAfter = async (order: Payment) => {
    expect(await office.post(order, order)).toBe('recorded recorded');
    const { licenses } = await office.office.plan({ customer, reissue: true });
    return licenses.flatMap(({ terms }) => terms.features.map(({ version }) => version)).join();
  };
  await offer({ ...compare, overdraft: 2 }, false);
  await office.post(paid('a', january));
  await office.issue({ requests: machines });
  await offer({ ...compare, version: '13.0', overdraft: 2 }, false);
  expect(await versionAfter(paid('b', february))).toBe('12.0');
  await offer({ ...compare, version: '13.0', overdraft: 2 }, true);
  expect(await versionAfter(paid('c', march))).toBe('13.0');
  await offer({ ...compare, version: '14.0' }, true);
  expect(await versionAfter(paid('d', '04-11 05-10'))).toBe('13.0');
  await office.issue({ update: true, reference: 'update' }, { confirmed: true });
  expect(await versionAfter(paid('e', '05-11 06-10'))).toBe('14.0');
  await office.issue({ undo: 'update' }, { confirmed: true });
  expect(await versionAfter(paid('f', '06-11 07-10'))).toBe('13.0');
});

it('gives servers no second set of seats from the grace period before a short gap', async () => {
  await using office = await openShop();
  const terms = { products: { graceful: 5 } };
  await office.post(paid('a', january, terms), paid('b', '02-15 03-10', terms), paid('c', '06-01 06-30', terms));
  expect(await office.seats('02-12 04-01 06-01', 'graceful')).toEqual([5, 0, 5]);
  expect(office.load(await office.issue({ requests: machines }))['merge']).not.toContain('10 ');
});

it('renews a triad monthly for ten years, with a lapse, without a clerk and with lines that do not grow', {
  tags: 'long',
}, async () => {
  await using office = await openShop();
  for (let [month, first] = [0, dayOf(office.today)]; month < 120; month++) {
    const last = lastDayOf(first, '1m');
    const terms = { from: dateOf(first), until: dateOf(last), products: { graceful: 1 + (month % 4), stock: 1 } };
    office.today = dateOf(first - (month % 2));
    if (month < 50 || month > 53) {
      expect(await office.post(paid(`month-${month}`, january, terms))).toBe('recorded');
      office.load(await (month === 0 ? office.issue({ requests: machines }) : office.office.lastFile(customer)));
    }
    first = last + 1;
  }
  const lines = (await readFile(office.journalPath(), 'utf8')).split('\n').map(({ length }) => length);
  expect(Math.max(...lines.slice(-12))).toBeLessThan(1.2 * Math.max(...lines.slice(0, 16)));
  expect((await office.last())?.stocks).toEqual([expect.objectContaining({ from: '2026-01-11', count: 100 })]);
});
