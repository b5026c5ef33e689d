import { silentLogger } from '@lic/interfaces';
import { describe, expect, it } from 'vitest';
import { delayedStorage } from '../storage/testing/delayed-storage.ts';
import { hourMs, minuteMs, TestCustomer } from './customer.test.fixture.ts';
import { ProcessClock } from './process-clock.ts';

const checkout = { t: 'checkout', feature: 'cad', count: 1 };

/** A customer in a process that has run for ten minutes. */
async function hosted() {
  const customer = new TestCustomer();
  const { runtime } = customer;
  const storage = delayedStorage(runtime, customer.delay);
  const open = () => customer.until(ProcessClock.open(storage, { runtime, logger: silentLogger }));
  let clock = await open();
  const wake = () => customer.wake({ runtime: clock.runtime, timeGaps: () => clock.gaps() });
  await customer.sell([{ name: 'cad', version: '1', count: 1, leaseSeconds: 3_600 }]);
  await customer.pass(10 * minuteMs);
  await wake();
  return {
    customer,
    wake,
    /** Stops the process, and starts it with a clock that is this much later. The customer sleeps. */
    async restart(stepMs: number): Promise<void> {
      await customer.sleep();
      await customer.until(clock.close());
      runtime.stepWall(stepMs);
      clock = await open();
    },
    async timeRecords() {
      return (await customer.usage()).filter(({ kind }) => kind === 'clock' || kind === 'timeReset');
    },
  };
}

const skippedMs = ({ at, from, ranMs }: Record<string, unknown>): number =>
  Date.parse(String(at)) - Date.parse(String(from)) - Number(ranMs);

describe("a customer's usage record", () => {
  it('has no step for its own sleep, however long', async () => {
    const { customer, wake, timeRecords } = await hosted();
    await customer.sleep();
    await customer.pass(3 * hourMs);
    await wake();
    expect(await timeRecords()).toEqual([]);
  });

  it.for([5 * minuteMs, 60 * hourMs])('leaves out %i ms in which the process was down', async (downMs) => {
    const { customer, wake, restart, timeRecords } = await hosted();
    await customer.ask('ann', checkout);
    await customer.pass(minuteMs);
    await restart(downMs);
    await customer.pass(minuteMs);
    await wake();
    expect((await timeRecords()).map(skippedMs)).toEqual([expect.closeTo(downMs, -3)]);
  });

  it('has the undoing of a step, if the clock of the start returns', async () => {
    const { customer, wake, restart, timeRecords } = await hosted();
    await restart(9 * hourMs);
    await wake();
    await customer.pass(minuteMs);
    customer.runtime.stepWall(-9 * hourMs);
    expect(await customer.ask('ann', checkout)).toMatchObject({ t: 'granted' });
    const records = await timeRecords();
    expect(records).toMatchObject([{ step: 'start' }, { kind: 'clock' }, { kind: 'timeReset' }]);
    expect(Date.parse(String(records.at(-1)?.['at']))).toBeLessThanOrEqual(customer.runtime.now());
  });
});
