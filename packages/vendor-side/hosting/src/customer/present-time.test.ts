import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { hourMs, TestCustomer } from './customer.test.fixture.ts';

/** A customer whose server has logged nothing since the day before. */
async function afterQuietNight(server: 'awake' | 'asleep') {
  const customer = new TestCustomer();
  await customer.sell([
    { name: 'export', version: '1', count: 3, metered: 'day' },
    { name: 'cad', version: '1', count: 2, named: { changesMax: 1, per: 'day' } },
    {
      name: 'field',
      version: '1',
      count: 2,
      borrow: { countMax: 2, longestSeconds: 3_600, returnsMax: 1, returnsPer: 'day' },
    },
  ]);
  await customer.wake();
  if (server === 'asleep') await customer.sleep();
  customer.runtime.stepWall(32 * hourMs);
  if (server === 'asleep') await customer.wake();
  return customer;
}

it.each(['awake', 'asleep'] as const)(
  'reports the present after a quiet night that it has spent %s',
  async (server) => {
    const customer = await afterQuietNight(server);
    const client = await customer.connect();
    const nowMs = customer.runtime.now();
    const answer = await customer.until(client.send({ t: 'status' }));
    const midnight = new Date((Math.floor(nowMs / dayMs) + 1) * dayMs).toISOString();
    expect(answer).toMatchObject({
      report: {
        licenseTime: new Date(Math.floor(nowMs)).toISOString(),
        pools: [{ resetsAt: midnight }, { named: { until: midnight } }, { earlyReturns: { until: midnight } }],
      },
    });
  },
);

it('answers the verb time with the present after a quiet night', async () => {
  const customer = await afterQuietNight('awake');
  const licenseTime = new Date(Math.floor(customer.runtime.now())).toISOString();
  expect(await customer.until(customer.server.administer({ verb: 'time' }))).toMatchObject({
    message: `License time is ${licenseTime}.`,
    result: { licenseTime },
  });
});
