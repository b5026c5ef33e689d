import { hostedClientsMax } from '@lic/vendor/internal/hosting';
import { assert, expect, it } from 'vitest';
import { roomLimits } from './client-room.ts';
import { TestCustomer } from './customer.test.fixture.ts';
import { customerLimits } from './customer-rules.ts';
import { seatsSold } from './customer-size.ts';

it('limits clients by the seats sold, and the rate of all connections together', async () => {
  const checkout = { t: 'checkout', feature: 'cad', count: 1 };
  const customer = new TestCustomer();
  const sell = (count: number) => customer.sell([{ name: 'cad', version: '1', count, sharedBy: ['user'] }]);
  const status = async () => JSON.stringify(await customer.until((await customer.connect()).send({ t: 'status' })));
  await sell(10);
  await customer.wake();
  const { server } = customer;
  const clients = [];
  for (let count = 0; count < roomLimits.clientsMin; count++) clients.push(await customer.connect());
  await customer.until(Promise.all(clients.map((client) => client.request(checkout))));
  expect(await status()).toContain('allow at most 2000 clients at a time, and currently have 2001 connected.');
  expect(await customer.ask('ann', checkout)).toMatchObject({ code: 'BUSY' });
  expect(await status()).toContain('A client was rejected');
  expect([server.hasRoomFor?.('seats'), server.hasRoomFor?.('administration')]).toEqual([false, true]);
  for (let count = 0; count < roomLimits.administrationConnections; count++) await customer.connect();
  expect(server.hasRoomFor?.('administration')).toBe(false);

  const startedMs = customer.world.nowMs;
  const flood = clients.slice(0, 100).flatMap((client) => Array.from({ length: 10 }, () => client.heartbeat()));
  await customer.until(Promise.all(flood));
  const floodMs = (1_000 * flood.length) / customerLimits.messages.perSecond;
  expect(customer.world.nowMs - startedMs).toBeGreaterThan(floodMs / 2);

  await customer.until(server.installLicense(await sell(3_000)));
  expect(server.hasRoomFor?.('seats')).toBe(true);
  expect(await customer.ask('ann', checkout)).toMatchObject({ t: 'granted' });
  expect(await status()).toContain('at most 6000 clients');
});

it('counts seats with their overdraft, up to the most that hosting serves', () => {
  expect(seatsSold([{ count: 5, overdraft: 1 }, { count: 2 }, { count: 9_000, metered: 'month' }])).toBe(8);
  expect(seatsSold([{ count: 'uncounted' }, { count: 2 }])).toBe(hostedClientsMax);
});

it('answers a checkin immediately while 200 callers retry their denials', async () => {
  const checkout = { t: 'checkout', feature: 'cad', count: 1 };
  const customer = new TestCustomer();
  await customer.sell([{ name: 'cad', version: '1', count: 1 }]);
  await customer.wake();
  const client = await customer.connect();
  const held = await customer.until(client.request(checkout));
  assert(held.t === 'granted');
  const { messages } = customerLimits;
  // Uses up most of the burst, which would take the denials many seconds.
  for (let sent = 0; sent < 0.85 * messages.burst; sent++) void client.request({ t: 'acknowledge', grants: ['none'] });
  let denials = 0;
  const retry = async (): Promise<void> => {
    while ((await client.request(checkout)).t === 'denied') denials++;
  };
  for (let caller = 0; caller < 200; caller++) void retry();
  await customer.pass(3_000);
  expect(denials).toBeGreaterThan(3 * messages.perSecond);
  const beganMs = customer.world.nowMs;
  expect(await customer.until(client.request({ t: 'checkin', grant: held.grant.id }))).toMatchObject({ t: 'done' });
  expect(customer.world.nowMs - beganMs).toBeLessThan(50);
});
