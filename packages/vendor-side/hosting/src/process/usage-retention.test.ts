import { checkUsage } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import type { TimeGap } from '@lic/server-app/internal';
import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { TestCustomer, vendor } from '../customer/customer.test.fixture.ts';
import type { CustomerServerOptions } from '../customer/customer-server-contract.ts';
import { delayedStorage } from '../storage/testing/delayed-storage.ts';
import { usageNames } from '../storage/usage-files.ts';
import { hostingLimits } from './hosting-limits.ts';
import { HostingCounts } from './hosting-metrics.ts';
import { UsageRetention } from './usage-retention.ts';

const pageSchema = z.object({ result: z.object({ first: z.int(), lines: z.array(z.string()) }) });

/** A sleeping customer who has used a seat 30, 20 and 10 days ago. The customer before it can't be pruned. */
async function afterThreeVisits() {
  const customer = new TestCustomer();
  const { runtime } = customer;
  const storage = delayedStorage(runtime, customer.delay);
  await storage.customer('damaged').write('document', new Uint8Array(0));
  customer.storage = storage.customer('acme');
  await customer.sell([{ name: 'cad', version: '1', count: 9 }]);
  for (const user of ['ann', 'bob', 'eve']) {
    await customer.wake();
    const client = await customer.connect(user);
    await customer.until(client.request({ t: 'checkout', feature: 'cad', count: 1 }));
    await customer.until(client.request({ t: 'goodbye' }));
    await customer.sleep();
    await customer.pass(10 * dayMs);
  }
  const counts = new HostingCounts();
  const pruneUsage: typeof storage.pruneUsage = async (label, choose) => {
    if (label === 'damaged') throw new Error('The directory is unreadable.');
    return (await storage.pruneUsage?.(label, choose)) ?? 0;
  };
  return {
    customer,
    storage,
    counts,
    files: () => usageNames(customer.storage.usage),
    retain: (keepDays: number, gaps: readonly TimeGap[] = []) =>
      new UsageRetention({
        runtime,
        logger: silentLogger,
        counts,
        storage: { ...storage, pruneUsage },
        keepDays,
        timeGaps: () => gaps,
      }),
  };
}

async function expectValidRest(customer: TestCustomer): Promise<void> {
  const ask = await customer.administrator();
  await ask({ verb: 'usageSign' });
  await customer.pass(1_000);
  const { first } = pageSchema.parse(await ask({ verb: 'usage' })).result;
  const { lines } = pageSchema.parse(await ask({ verb: 'usage', from: first })).result;
  const trust = { vendorKey: vendor.publicKey, licensesAtEnd: [customer.license] };
  expect(await checkUsage([{ source: 'record', line: 1, texts: lines }], trust)).toMatchObject({ valid: true });
  expect(lines.join()).not.toContain('"ann"');
  expect(lines.join()).toContain('"eve"');
  expect((await usageNames(customer.storage.usage)).join()).not.toMatch(/lost|aside/);
}

describe('the retention of usage records', { tags: 'slow' }, () => {
  it("does not let a step of the process's clock age the files of a sleeping customer", async () => {
    const { customer, files, retain } = await afterThreeVisits();
    const before = await files();
    const toMs = customer.runtime.now();
    retain(25, [{ fromMs: toMs - 9 * dayMs, toMs, step: 'accepted' }]);
    await customer.pass(3 * dayMs);
    expect(await files()).toEqual(before);
    await customer.pass(3 * dayMs);
    expect(await files()).toEqual(before.slice(1));
  });

  it("deletes a sleeping customer's files as they age, but never the newest, and the rest verifies", async () => {
    const { customer, counts, files, retain } = await afterThreeVisits();
    const before = await files();
    retain(20);
    await customer.pass(1_000);
    expect(await files()).toEqual(before.slice(1));
    expect(counts.failures.get('retention')).toBe(1);
    await customer.pass(30 * dayMs);
    expect(await files()).toEqual(before.slice(2));
    await customer.wake();
    await expectValidRest(customer);
  });

  it('lets a running server delete its files, unless its customer is moving out', async () => {
    const { customer, storage, files, retain } = await afterThreeVisits();
    await storage.take('acme', { holdMs: () => undefined, onEnded() {} });
    const retention = retain(15);
    const joinRetention: CustomerServerOptions['joinRetention'] = (deleteOld) => retention.register('acme', deleteOld);
    async function sweepWhileAwake(isMovingOut: boolean): Promise<void> {
      await customer.pass(hostingLimits.retentionEveryMs - 10_000);
      await customer.wake({ joinRetention, isMovingOut });
      await customer.pass(12_000);
    }

    await sweepWhileAwake(true);
    expect(await files()).toHaveLength(3);
    await customer.sleep();
    await sweepWhileAwake(false);
    await expectValidRest(customer);
  });

  it('keeps everything for more days than a date can count', async () => {
    const { customer, counts, files, retain } = await afterThreeVisits();
    retain(Number.MAX_SAFE_INTEGER);
    await customer.pass(1_000);
    expect(await files()).toHaveLength(3);
    expect(counts.failures.get('retention')).toBe(1);
  });
});
