import { expect, it } from 'vitest';
import { TestCustomer } from './customer.test.fixture.ts';
import { customerLimits } from './customer-rules.ts';

it('limits sessions, and the rate of all connections together', async () => {
  const { sessionsMax, messages } = customerLimits;
  const checkout = { t: 'checkout', feature: 'cad', count: 1 };
  const customer = new TestCustomer();
  await customer.sell([{ name: 'cad', version: '1', count: 10_000 }]);
  await customer.wake();
  const clients = [];
  for (let count = 0; count < sessionsMax; count++) clients.push(await customer.connect());
  await customer.until(Promise.all(clients.map((client) => client.request(checkout))));
  expect(await customer.ask('ann', checkout)).toMatchObject({ code: 'BUSY' });

  const startedMs = customer.world.nowMs;
  const flood = clients.slice(0, 100).flatMap((client) => Array.from({ length: 10 }, () => client.heartbeat()));
  await customer.until(Promise.all(flood));
  expect(customer.world.nowMs - startedMs).toBeGreaterThan((1_000 * flood.length) / messages.perSecond / 2);
});
