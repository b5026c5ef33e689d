import { expect, it } from 'vitest';
import { holdMs, TestCustomer } from './customer.test.fixture.ts';

const checkout = { t: 'checkout', feature: 'compare', count: 1 };

/** A customer with one seat and its holder, in a process whose load the test sets. */
async function withHolder(returnMs: number, terms: { readonly leaseSeconds?: number } = {}) {
  const load = { isOverloaded: false, returnMs };
  const customer = new TestCustomer();
  await customer.sell([{ name: 'compare', version: '1', count: 1, ...terms }]);
  await customer.wake({ load });
  const holder = await customer.connect();
  expect(await customer.until(holder.request(checkout))).toMatchObject({ t: 'granted' });
  return { customer, load, holder, heartbeat: () => customer.until(holder.heartbeat()) };
}

it('no hold runs out while the process is overloaded, for up to a minute', async () => {
  const { customer, load } = await withHolder(0);
  await customer.pass(holdMs - 10_000);
  load.isOverloaded = true;
  await customer.pass(60_000);
  expect(customer.server.sessions).toBe(1);
  await customer.pass(20_000);
  expect(customer.server.sessions).toBe(0);
});

it('tells clients how long those of the whole process need to return, once they are many', async () => {
  const { customer, load, heartbeat } = await withHolder(1_000);
  expect(await heartbeat()).not.toHaveProperty('returnOverMs');
  load.returnMs = 26_000;
  expect(await heartbeat()).toMatchObject({ returnOverMs: 26_000, spreadOverMs: 78_000 });
  const [welcome] = (await customer.connect('bob')).frames.map((frame) => JSON.parse(frame));
  expect(welcome).toMatchObject({ settings: { returnOverMs: 26_000, spreadOverMs: 78_000 } });
});

it('extends the default lease only once it is too short for that return', async () => {
  const { customer, load, heartbeat } = await withHolder(75_000);
  await heartbeat();
  await customer.pass(1_000);
  expect(await heartbeat()).not.toHaveProperty('leaseExtensionMs');
  load.returnMs = 76_000;
  await heartbeat();
  await customer.pass(1_000);
  expect(await heartbeat()).toMatchObject({ leaseExtensionMs: 300_000 });
});

it("extends a feature's short lease, and the next process holds the seat for as long", async () => {
  const { customer, heartbeat } = await withHolder(26_000, { leaseSeconds: 10 });
  await customer.pass(1_000);
  expect(await heartbeat()).toMatchObject({ leaseMs: 10_000, leaseExtensionMs: 100_000 });
  await customer.sleep();
  await customer.wake();
  await customer.pass(110_000);
  expect(await customer.ask('bob', checkout)).toMatchObject({ t: 'denied' });
});

it('ends the extension after the crowd has left', async () => {
  const { customer, load, heartbeat } = await withHolder(26_000, { leaseSeconds: 10 });
  load.returnMs = 0;
  for (let beat = 0; beat < 120; beat++) {
    await heartbeat();
    await customer.pass(10_000);
  }
  expect(await heartbeat()).not.toHaveProperty('leaseExtensionMs');
  await customer.pass(15_000);
  expect(customer.server.sessions).toBe(0);
});

it('announces a repeat time whose fourfold fits into the wait of a call, also while it is overloaded', async () => {
  const { customer, load } = await withHolder(26_000);
  const welcome = async () => JSON.parse((await customer.connect('bob')).frames[0] ?? '');
  expect(await welcome()).toMatchObject({ settings: { repeatAfterMs: 1_000 } });
  load.isOverloaded = true;
  expect(await welcome()).toMatchObject({ settings: { repeatAfterMs: 2_000 } });
});
