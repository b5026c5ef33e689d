import { dayMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { type SeatRequest, TestCustomer } from './customer.test.fixture.ts';
import { dailyUsageLimits } from './daily-usage.ts';

const features = (count: number) => [{ name: 'cad', version: '1', count }];
const checkout = { t: 'checkout', feature: 'cad', count: 1 };
const slowed = { code: 'BUSY', retryable: true, details: { reason: 'USAGE_LIMIT' } };
const options = { dailyUsage: { baseBytes: 1 } };
const longPolicy = (number: number) =>
  ({ verb: 'policyApply', text: `policy: 1\n# ${number} ${'x'.repeat(dailyUsageLimits.bytesPerSeat / 5)}\n` }) as const;

/** A customer with one seat, whose administrator has filled today's record with policies. */
async function overLimit() {
  const customer = new TestCustomer();
  await customer.sell(features(1));
  await customer.wake(options);
  const ask = await customer.administrator();
  for (let number = 0; number < 5; number++) expect(await ask(longPolicy(number))).toMatchObject({ t: 'adminAnswer' });
  await customer.pass(10_000);
  return { customer, ask };
}

/** Repeats a request in new sessions, and returns the first error. */
async function loop(customer: TestCustomer, request: SeatRequest = checkout) {
  for (let round = 0; round < 40; round++) {
    const answer = await customer.ask('loop', request);
    if (answer.t === 'error') return answer;
  }
  return undefined;
}

describe('beyond the daily limit of the usage record', { tags: 'slow' }, () => {
  it('a loop is slowed, but no heartbeat, checkin or colleague, and the status says why', async () => {
    const { customer } = await overLimit();
    const holder = await customer.connect('loop');
    const granted = await customer.until(holder.request(checkout));
    if (granted.t !== 'granted') throw new Error('The seat was not granted.');
    const id = 'i'.repeat(22);
    expect(await loop(customer)).toMatchObject(slowed);
    expect(await loop(customer, { ...checkout, t: 'consume', consumption: id })).toMatchObject(slowed);
    expect(await loop(customer, { ...checkout, t: 'borrow', borrow: id, ends: { inMs: 1 } })).toMatchObject(slowed);

    expect(await customer.until(holder.heartbeat())).toMatchObject({ t: 'heartbeatAnswer' });
    expect(await customer.until(holder.request({ t: 'checkin', grant: granted.grant.id }))).toMatchObject({
      t: 'done',
    });
    expect(await customer.ask('ann', checkout)).toMatchObject({ t: 'granted' });

    const status = async (token?: string) => JSON.stringify(await customer.until(holder.send({ t: 'status', token })));
    expect(await status('the-secret-of-the-administrator')).toContain('came from loop on pc');
    expect(await status()).toContain('USAGE_LIMIT');
    expect(await status()).not.toContain('loop on pc');
  });

  it("an administrator's actions are slowed by their size, also over HTTP, but no query", async () => {
    const { customer, ask } = await overLimit();
    expect(await ask(longPolicy(5))).toMatchObject({ t: 'adminAnswer' });
    expect(await ask(longPolicy(6))).toMatchObject(slowed);
    const access = await customer.until(customer.server.access('10.0.0.1', 'the-secret-of-the-administrator'));
    await expect(customer.until(access.run(longPolicy(6)))).rejects.toMatchObject(slowed);
    expect(await ask({ verb: 'grants' })).toMatchObject({ t: 'adminAnswer' });
    await customer.pass(60_000);
    expect(await ask(longPolicy(6))).toMatchObject({ t: 'adminAnswer' });
  });

  it('the count outlasts a sleep, and ends with the day', async () => {
    const { customer } = await overLimit();
    await customer.sleep();
    await customer.pass(dayMs - (customer.runtime.now() % dayMs) - 30_000);
    await customer.wake(options);
    expect(await loop(customer)).toMatchObject(slowed);
    await customer.pass(30_000);
    expect(await loop(customer)).toBeUndefined();
  });

  it('another seat raises the limit, and a start counts no record twice', async () => {
    const { customer } = await overLimit();
    await customer.sleep();
    await customer.sell(features(2));
    await customer.wake(options);
    expect(await loop(customer)).toBeUndefined();
  });
});
