import { expect, it } from 'vitest';
import type { ServedSample } from './served-sample.ts';
import { erasedSale, keyForm, plainOrders, type WaitingList } from './shop-sample.ts';

const slow = { tags: 'slow' } as const;
const recorded = { state: 'recorded' };

/** The seats of `compare` that the last file of `sub_seats` has on the day of the test, without a grace period. */
async function seatsOfToday(sample: ServedSample): Promise<number> {
  const today = new Date().toISOString().slice(0, 10);
  const { features } = await sample.lastFile('sub_seats');
  return features
    .filter(
      ({ name, startsAt = today, expiresAt = today }) => name === 'compare' && startsAt <= today && today <= expiresAt,
    )
    .reduce((sum, { count }) => sum + Number(count), 0);
}

async function waitingReferences(sample: ServedSample): Promise<string[]> {
  return (await sample.orders()).waiting.map(({ order }) => order.reference);
}

/** A note in a released sample, as it is worded today. */
function reworded(note: string): string {
  return note
    .replace(
      /^The old key of (\S+) is in the list of revoked keys from (\S+) on\.$/,
      'The old server key for $1 will be added to the revocation list on $2.',
    )
    .replace(
      'A single server is not exchanged while it runs: the customer starts the new one with this file.',
      "A single server can't be replaced while it is running. The customer must start the new server with this file.",
    )
    .replace(
      /^The single server's file (\S+) still serves its seats (until \S+), and /,
      "The single server's license file $1 remains valid $2 and ",
    );
}

/** A later release may add notes to a request for servers. */
export function withLaterNotes(orders: WaitingList): object {
  const serverRequests = orders.serverRequests?.map((one) => ({
    ...one,
    reasons: expect.arrayContaining(one.reasons.map(reworded)),
  }));
  return { ...orders, serverRequests };
}

/** Defines the tests that a sample's `shop/` passes in each store. `serve` gives each test a copy of its own. */
export function testShopSample(serve: () => Promise<ServedSample>): void {
  /** A copy counts as a restore, after which a clerk approves the sales, and the shop gets a new token. */
  async function approved(): Promise<ServedSample> {
    const sample = await serve();
    await sample.clerk('office', 'approve', '--all');
    await sample.replaceShopToken();
    return sample;
  }

  it('has the same customers, keys, waiting orders and request for a server', slow, async () => {
    const sample = await approved();
    const { keys, customers, orders } = sample.answers;
    for (const [name, key] of Object.entries(keys)) {
      expect(await sample.customer(name)).toMatchObject(customers[name]!);
      expect(await sample.clerk('office', 'key', name)).toBe(key);
    }
    expect(orders).toMatchObject({ waiting: { length: 5 }, serverRequests: { length: 1 } });
    expect(await sample.orders()).toMatchObject(withLaterNotes(orders));
  });

  it("counts as a restore, which stops new machines and the staff's tokens, but no refresh", slow, async () => {
    const sample = await serve();
    const { keys, staffTokens } = sample.answers;
    expect(await sample.refresh()).toMatchObject({ license: expect.stringContaining('"compare"') });
    expect(await sample.activate(keys.sub_desktops, 'second')).toMatchObject({ error: { code: 'NEEDS_CLERK' } });
    expect((await sample.asMember(staffTokens.admin, 'customers')).stderr).toContain(
      'All tokens were invalidated when the office',
    );
  });

  it("activates as many machines as a subscription's current period has", slow, async () => {
    const sample = await approved();
    const key = sample.answers.keys.sub_desktops;
    expect(await sample.activate(key, 'second')).toMatchObject({ licensee: 'Example Ltd' });
    expect(await sample.activate(key, 'third')).toMatchObject({ error: { code: 'NO_PLACES' } });
  });

  it('records nothing when the shop repeats its orders, and records the next period', slow, async () => {
    const sample = await approved();
    const { keys, periods, customers, orders } = sample.answers;
    const refunds = orders.waiting.map(({ order }) => order).filter(({ type }) => type === 'refund');
    const settledRefund = { type: 'refund', customer: 'sub_settled', reference: 'in_settled_3-refund' };
    const answers: Record<string, unknown> = {};
    for (const order of [...Object.values(periods), ...refunds, { ...settledRefund, of: 'in_settled_3' }])
      answers[order.reference] = await sample.order(order);
    expect(answers).toEqual({
      in_desktops_1: { ...recorded, key: keys.sub_desktops },
      in_desktops_2: recorded,
      in_desktops_3: recorded,
      'in_desktops_3-refund': { state: 'waiting' },
      in_seats_1: { ...recorded, key: keys.sub_seats },
      in_seats_2: { state: 'waiting' },
      in_settled_1: { ...recorded, key: keys.sub_settled },
      in_settled_2: recorded,
      in_settled_3: recorded,
      'in_settled_3-refund': recorded,
      'web-1-refund': { state: 'waiting' },
    });
    for (const name of Object.keys(keys)) expect(await sample.customer(name)).toMatchObject(customers[name]!);
    expect(await sample.orders()).toMatchObject(withLaterNotes(orders));

    const changed = { ...periods['in_desktops_2'], until: '2097-12-31' };
    expect(await sample.order(changed)).toMatchObject({ error: { code: 'REFERENCE_USED' } });
    const next = { ...periods['in_desktops_3'], reference: 'in_desktops_4', until: '2098-12-31' };
    expect(await sample.order(next)).toEqual(recorded);
    expect(await sample.customer('sub_desktops')).toMatchObject({ until: '2098-12-31' });
  });

  it("lets a clerk accept the refund of a period and the reduction of a subscription's seats", slow, async () => {
    const sample = await approved();
    expect(await sample.accept('sub_desktops', 'in_desktops_3-refund')).toMatchObject(recorded);
    expect(await sample.customer('sub_desktops')).toMatchObject({
      until: sample.answers.periods['in_desktops_2']!.until,
    });

    expect(await seatsOfToday(sample)).toBe(10);
    expect(await sample.accept('sub_seats', 'in_seats_2')).toMatchObject(recorded);
    expect(await seatsOfToday(sample)).toBe(8);
    expect(await waitingReferences(sample)).toEqual(['web-1-refund', 'web-2', 'early-2']);
  });

  it('lets a clerk accept the refund of a sale despite its warnings', slow, async () => {
    const sample = await approved();
    expect(await sample.accept('web', plainOrders.refund.reference)).toMatchObject(recorded);
    expect(await sample.customer('web')).toMatchObject({ products: [] });
    expect(await waitingReferences(sample)).not.toContain(plainOrders.refund.reference);
  });

  it('lets a clerk accept a renewal with fewer machines, and records an early one with its sale', slow, async () => {
    const sample = await approved();
    expect(await sample.accept('web', plainOrders.fewerMachines.reference)).toMatchObject(recorded);
    expect(await sample.customer('web')).toMatchObject({ until: '2099-12-31', sale: { machines: 2 } });

    const sale = { ...plainOrders.sale, customer: 'early', reference: 'early-1' };
    expect(await sample.order(sale)).toMatchObject(recorded);
    expect(await sample.customer('early')).toMatchObject({ until: '2099-12-31' });
    expect(await waitingReferences(sample)).toEqual(['in_seats_2', 'in_desktops_3-refund', 'web-1-refund']);
  });

  it('lets a clerk accept the request for a server', slow, async () => {
    const sample = await approved();
    const { customer, reference, servers } = sample.answers.orders.serverRequests![0]!;
    await sample.accept(customer, reference);
    expect(await sample.lastFile('sub_seats')).toMatchObject({ servers, features: [{ count: 10 }, { count: 10 }] });
    expect((await sample.orders()).serverRequests).toBeUndefined();
  });
}

/** Defines the tests of what a sample's `shop/` has from 2.0.0 on. `serveInPlace` gives each test a copy that is no restore. */
export function testWhatHasEnded(serveInPlace: () => Promise<ServedSample>): void {
  it('keeps an erased customer erased, and recognizes the repeat of its order', slow, async () => {
    const sample = await serveInPlace();
    const { key } = sample.answers.erased!;
    expect(await sample.order(erasedSale)).toEqual({ state: 'ignored' });
    expect(await sample.clerk('customers')).not.toContain(erasedSale.customer);
    expect(await sample.activate(key, 'laptop')).toMatchObject({ error: { code: 'LICENSE_KEY_UNKNOWN' } });
    const next = await sample.order({ ...erasedSale, reference: 'gone-2' });
    expect(next).toMatchObject({ error: { code: 'REQUEST_INVALID', message: expect.stringContaining('erased') } });
  });

  it("refuses the shop's replaced token and a session that has signed out, but not the others", slow, async () => {
    const sample = await serveInPlace();
    const { replacedShopToken, cookies, keys } = sample.answers;
    expect(await sample.order(plainOrders.sale, replacedShopToken)).toMatchObject({ error: { code: 'UNAUTHORIZED' } });
    expect(await sample.order(plainOrders.sale)).toMatchObject({ key: keys.web });
    expect(await sample.staffPage(cookies!.valid)).toContain('admin-clerk');
    expect(await sample.staffPage(cookies!.ended)).not.toContain('admin-clerk');
  });

  it('does not carry out a form again that a clerk has posted', slow, async () => {
    const sample = await serveInPlace();
    const readKey = () => sample.clerk('office', 'key', keyForm.customer);
    const key = await readKey();
    await sample.submit('/replace-key', keyForm);
    expect(await readKey()).toBe(key);
    await sample.submit('/replace-key', { ...keyForm, formId: 'form-2' });
    expect(await readKey()).not.toBe(key);
  });
}
