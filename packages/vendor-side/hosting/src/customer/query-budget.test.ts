import type { AdminRequest } from '@lic/protocol';
import { expect, it, vi } from 'vitest';
import { TestCustomer } from './customer.test.fixture.ts';
import { queryBudgetLimits } from './query-budget.ts';

const costMs = 165;
const token = 'the-secret-of-the-administrator';

/** A customer whose clock advances while the server sends an answer to a client of `connect`. */
async function costlyCustomer() {
  const customer = new TestCustomer();
  const work = { ms: 0 };
  const virtualMs = customer.runtime.monotonic.bind(customer.runtime);
  vi.spyOn(customer.runtime, 'monotonic').mockImplementation(() => virtualMs() + work.ms);
  await customer.sell([{ name: 'cad', version: '1', count: 2 }]);
  await customer.wake();
  await customer.administrator();

  async function connect() {
    const client = await customer.connect();
    const send = client.connection.send.bind(client.connection);
    vi.spyOn(client.connection, 'send').mockImplementation((frame) => {
      if (!String(frame).includes('"t":"error"')) work.ms += costMs;
      return send(frame);
    });
    return client;
  }
  return { customer, work, connect };
}

const admin = (request: AdminRequest) => ({ t: 'admin', token, request });

it.each([
  ['a search', admin({ verb: 'grants' })],
  ['a policy', admin({ verb: 'policyShow' })],
  ['the status', { t: 'status' }],
])('gives a customer who keeps asking for %s a tenth of the time', { tags: 'slow' }, async (_, message) => {
  const { customer, work, connect } = await costlyCustomer();
  const client = await connect();
  const beganMs = customer.runtime.monotonic();
  for (let count = 0; count < 60; count++) await customer.until(client.send(message));
  expect(work.ms / (customer.runtime.monotonic() - beganMs)).toBeCloseTo(0.1, 2);
});

it('refuses a flood of costly requests, and delays no checkout', { tags: 'slow' }, async () => {
  const { customer, connect } = await costlyCustomer();
  const clients = [];
  for (let count = 0; count < queryBudgetLimits.waitingMax + 20; count++) clients.push(await connect());
  const late = await connect();
  for (const client of clients) void client.send(admin({ verb: 'policyShow' }));
  await customer.pass(100);

  const beganMs = customer.world.nowMs;
  expect(await customer.until(late.send(admin({ verb: 'policyShow' })))).toMatchObject({ code: 'BUSY' });
  expect(await customer.ask('ann', { t: 'checkout', feature: 'cad', count: 1 })).toMatchObject({
    t: 'granted',
  });
  expect(customer.world.nowMs - beganMs).toBeLessThan(100);
});
