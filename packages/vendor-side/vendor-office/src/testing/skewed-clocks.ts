import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it, onTestFinished } from 'vitest';
import { dateOf, dayAt } from '../input/calendar.ts';
import type { Order } from '../input/order.ts';
import type { ActivationRecord } from '../input/sale-messages.ts';
import type { Office } from '../office/office.ts';
import type { Activations } from '../sales/activations.ts';
import { Shop } from '../shop/shop.ts';
import { requestOf, vendorKeys } from './sales-office.ts';

/** One office with the sample's products, whose store has a clock of its own. */
export interface SkewedOffice {
  /** The time on the store's clock. */
  readonly nowMs: number;
  /** Opens a service whose clock is ahead of the store's by `skewMs`. */
  serve(skewMs: number): Promise<Activations>;
  /** Replaces the catalog's rules for desktops. */
  setRules(activation: object): Promise<void>;
}

const customer = 'acme';
const products = { compare: 1 };
const fortyDaysMs = 40 * dayMs;

/** A process that serves the office, with a clock that is ahead by `skewMs`. */
async function startProcess(shared: SkewedOffice, skewMs: number) {
  const service = await shared.serve(skewMs);
  onTestFinished(() => service.close());
  const { office, sales } = service;
  const day = (days: number): string => dateOf(dayAt(shared.nowMs) + days);
  return {
    service,
    office,
    day,
    sell: async (order: Partial<Order> = {}) =>
      (await sales.sell({ customer, products, for: '1y', machines: 1, ...order })).key,
    /** Pays a period between two days that are counted from today, and returns the key if that makes the sale. */
    async pay(from: number, until: number, machines: number): Promise<string> {
      const period = { reference: `from${from}`, from: day(from), until: day(until), products, machines };
      const { key = '' } = await new Shop(office).post({ type: 'subscription', customer, ...period });
      return key;
    },
    activate: (key: string, name: string) => service.activate(requestOf(key, name)),
    refresh: ({ token }: ActivationRecord) => service.refresh({ token, vendorKeys }),
    active: async () => (await sales.sale(customer)).machines.filter((one) => !one.isReleased).map(({ name }) => name),
  };
}

async function releasesIn({ store }: Office) {
  const { customers } = await store.journal({ customers: [customer] });
  return customers.get(customer)?.activity?.filter((entry) => entry.type === 'release') ?? [];
}

/** Declares the tests of two processes of one office: one has the right time, and the other has not. */
export function testSkewedClocks(makeOffice: () => Promise<SkewedOffice>): void {
  async function twoProcesses(skewMs: number, rules: object = {}) {
    const shared = await makeOffice();
    await shared.setRules(rules);
    return { shared, right: await startProcess(shared, 0), wrong: await startProcess(shared, skewMs) };
  }

  it('a clock that is ahead releases no machines before a smaller period begins', async () => {
    const { right, wrong } = await twoProcesses(fortyDaysMs);
    const key = await right.pay(-1, 19, 3);
    await right.pay(20, 99, 1);
    const records = [await right.activate(key, 'a'), await right.activate(key, 'b')];
    for (const record of records) await wrong.refresh(record);
    expect(await releasesIn(right.office)).toEqual([]);
    await wrong.activate(key, 'c');
    expect(await wrong.active()).toEqual(['a', 'b', 'c']);
  });

  it('a clock that is behind releases no machines of a larger period that has begun', async () => {
    const { right, wrong } = await twoProcesses(-fortyDaysMs);
    const key = await wrong.pay(-50, -11, 1);
    await wrong.pay(-10, 30, 2);
    await right.activate(key, 'a');
    await wrong.refresh(await right.activate(key, 'b'));
    expect(await right.active()).toEqual(['a', 'b']);
  });

  it('surplus machines are released once both clocks have reached the smaller period', async () => {
    const { right, wrong } = await twoProcesses(-fortyDaysMs);
    const key = await wrong.pay(-50, 99, 2);
    const first = await right.activate(key, 'a');
    await right.activate(key, 'b');
    const shop = new Shop(wrong.office);
    await shop.newToken({ mayReduce: true });
    await wrong.pay(-10, 99, 1);
    await wrong.refresh(first);
    expect(await releasesIn(right.office)).toEqual([]);
    await right.refresh(first);
    expect(await releasesIn(right.office)).toHaveLength(1);
  });

  it('a clock that is ahead gives no place of a larger period that has not begun', async () => {
    const { right, wrong } = await twoProcesses(fortyDaysMs);
    const key = await right.pay(-1, 19, 1);
    await right.pay(20, 99, 2);
    await wrong.activate(key, 'a');
    await expect(wrong.activate(key, 'b')).rejects.toMatchObject({ code: 'NO_PLACES' });
  });

  it('a clock that is ahead lets no more files for the whole term into a smaller period than it has places', async () => {
    const { right, wrong } = await twoProcesses(fortyDaysMs, { offline: true });
    const key = await right.pay(-1, 19, 2);
    await right.pay(20, 199, 1);
    await right.service.activateOffline(requestOf(key, 'a'));
    await wrong.service.activateOffline(requestOf(key, 'b'));
    const { customers } = await right.office.store.journal({ customers: [customer] });
    expect(customers.get(customer)?.activity?.at(-1)).toMatchObject({ name: 'b', wholeUntil: right.day(19) });
  });

  it('a period that is paid at a clock that is ahead leaves the running period its machines', async () => {
    const { right, wrong } = await twoProcesses(fortyDaysMs);
    const key = await right.pay(-1, 19, 2);
    await right.activate(key, 'a');
    const second = await right.activate(key, 'b');
    await wrong.pay(20, 99, 1);
    await right.refresh(second);
    expect(await right.active()).toEqual(['a', 'b']);
  });

  it('a sale at a clock that is ahead can be used immediately', async () => {
    const { right, wrong } = await twoProcesses(fortyDaysMs);
    await right.activate(await wrong.sell(), 'a');
    expect(await right.active()).toEqual(['a']);
  });

  it.each([40, -40])("a release at a clock that is off by %i days is held by the store's clock", async (days) => {
    const { shared, right, wrong } = await twoProcesses(days * dayMs);
    await wrong.service.deactivate(await right.activate(await right.sell(), 'a'));
    const [release] = await releasesIn(right.office);
    // A release in the last minutes of a day is held for one more day.
    expect([right.day(29), right.day(30)]).toContain(release?.heldUntil);
    expect(Math.abs(Date.parse(release?.at ?? '') - shared.nowMs)).toBeLessThan(dayMs);
  });

  it('a clock that is ahead ends no hold early', async () => {
    const { right, wrong } = await twoProcesses(fortyDaysMs, { earlyMoves: 0 });
    const key = await right.sell();
    await right.service.deactivate(await right.activate(key, 'a'));
    await expect(wrong.activate(key, 'b')).rejects.toMatchObject({ code: 'NO_PLACES' });
  });

  it.each([40, -40])('a clock that is off by %i days does not refuse a running sale', async (days) => {
    const { shared, right, wrong } = await twoProcesses(days * dayMs);
    const record = await wrong.refresh(await wrong.activate(await right.sell({ for: '20d' }), 'a'));
    expect(Math.abs(record.issuedAtMs - shared.nowMs)).toBeLessThan(dayMs);
  });

  it.each([40, -40])('at clocks %i days apart, a file is valid by both and ends within its hold', async (days) => {
    const { shared, right, wrong } = await twoProcesses(days * dayMs);
    const activated = await right.activate(await wrong.sell(), 'a');
    const { issuedAtMs, fileEndsAtMs = Infinity } = await wrong.refresh(activated);
    expect(issuedAtMs).toBeLessThan(shared.nowMs + Math.min(0, days) * dayMs + dayMs);
    expect(fileEndsAtMs).toBeGreaterThan(shared.nowMs + (Math.max(0, days) + 28) * dayMs);

    await right.service.deactivate(activated);
    const [release] = await releasesIn(right.office);
    const holdEndsAtMs = Date.parse(release?.heldUntil ?? '') + dayMs;
    expect([0, dayMs]).toContain(holdEndsAtMs - fileEndsAtMs);
  });

  it('no file is signed at clocks that are more than 90 days apart', async () => {
    const { right, wrong } = await twoProcesses(91 * dayMs);
    const activated = await right.activate(await right.sell({ for: 'permanent' }), 'a');
    await expect(wrong.refresh(activated)).rejects.toMatchObject({ code: 'ACTIVATION_UNAVAILABLE' });
  });

  it('no file is signed whose seats have ended by one of the clocks, although the sale goes on', async () => {
    const { right, wrong } = await twoProcesses(fortyDaysMs);
    const key = await right.sell();
    await right.office.issue({ customer, add: products, for: '10d' }, { confirmed: true });
    await expect(wrong.activate(key, 'a')).rejects.toMatchObject({ code: 'ACTIVATION_UNAVAILABLE' });
    expect(await right.active()).toEqual([]);
  });

  it('a clock that is ahead does not end a running sale for servers', async () => {
    const { right, wrong } = await twoProcesses(fortyDaysMs);
    const key = await right.sell({ for: '20d', machines: undefined });
    expect(await wrong.service.find(key, 'servers')).toMatchObject({ hasEnded: false });
  });

  it('an activation at a clock that is ahead does not misdate later ones', async () => {
    const { shared, right, wrong } = await twoProcesses(fortyDaysMs);
    const key = await right.sell({ machines: 2 });
    await wrong.activate(key, 'a');
    await right.activate(key, 'b');
    const { machines } = await right.service.find(key);
    expect(machines.map(({ name }) => name)).toEqual(['a', 'b']);
    expect(Math.abs(Date.parse(machines[1]?.activatedAt ?? '') - shared.nowMs)).toBeLessThan(dayMs);
  });

  it("ordinary activations and refreshes don't ask the store's clock", async () => {
    const { right } = await twoProcesses(0);
    const key = await right.pay(-1, 19, 3);
    await right.pay(20, 99, 2);
    right.office.store.sharedTimeMs = () => Promise.reject(new Error("The store's clock was asked."));
    for (const name of ['a', 'b', 'a'])
      await expect(right.refresh(await right.activate(key, name))).resolves.toHaveProperty('license');
  });

  it('a reissue lifts an earlier revocation although its clock is two minutes behind', async () => {
    const { right, wrong } = await twoProcesses(-120_000);
    const key = await right.sell();
    const { licenseId } = await right.activate(key, 'a');
    await right.office.revoke({ customer, licenses: [licenseId] }, { confirmed: true });
    await wrong.office.issue({ customer, reissue: true }, { confirmed: true });
    expect((await right.activate(key, 'a')).licenseId).not.toBe(licenseId);
  });

  it('a revocation outlasts an earlier reissue although its clock is two minutes behind', async () => {
    const { right, wrong } = await twoProcesses(-120_000);
    const key = await right.sell();
    const { licenseId } = await right.activate(key, 'a');
    await right.office.issue({ customer, reissue: true }, { confirmed: true });
    await wrong.office.revoke({ customer, licenses: [licenseId] }, { confirmed: true });
    await expect(right.activate(key, 'a')).rejects.toMatchObject({ code: 'SALE_ENDED' });
  });

  it('a new order lifts the revocation of a cancellation although its clock is two minutes behind', async () => {
    const { right, wrong } = await twoProcesses(-120_000, { offline: true });
    const { licenseId } = await right.service.activateOffline(requestOf(await right.sell(), 'a'));
    await right.office.issue({ customer, cancel: true }, { confirmed: true });
    const { key } = await wrong.service.sales.sell({ customer, products, for: '1y', machines: 1 }, { confirmed: true });
    expect((await right.activate(key, 'a')).licenseId).not.toBe(licenseId);
  });

  it("a customer's history has the journal's order", async () => {
    const { right, wrong } = await twoProcesses(-120_000);
    const { licenseId } = await right.activate(await right.sell(), 'a');
    await wrong.office.revoke({ customer, licenses: [licenseId] }, { confirmed: true });
    const { history } = await right.office.customer(customer);
    expect(history.map(({ type }) => type)).toEqual(['license', 'revocation']);
  });
}
