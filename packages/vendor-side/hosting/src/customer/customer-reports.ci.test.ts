import { setImmediate } from 'node:timers/promises';
import { adminKeyOf } from '@lic/core/internal';
import { silentLogger as logger } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { latch, testReports } from '../reports/reports.test.fixture.ts';
import { openSharedStorage } from '../storage/shared/shared-storage.ts';
import type { SharedStore } from '../storage/shared/shared-store.ts';
import { MemoryDatabase } from '../storage/testing/memory-database.ts';
import { hourMs, identities, TestClient, TestCustomer, vendor } from './customer.test.fixture.ts';
import { startCustomerServer } from './customer-server.ts';
import type { CustomerServer, CustomerServerOptions } from './customer-server-contract.ts';

const finishMsMax = 50_000;
const sliceBytes = 512;
const checkout = { t: 'checkout', feature: 'cad', count: 1 };
const token = 'the-secret-of-the-administrator';
const { publicKey: adminKey } = await adminKeyOf(token);
const holder = { holdMs: () => undefined, onEnded: () => {} };

/** A customer on a database, whose server runs in one process after the other. */
async function customerOnDatabase() {
  const customer = new TestCustomer();
  const { runtime, world } = customer;
  const database = new MemoryDatabase(world);
  const readLengths: number[] = [];
  await customer.sell([{ name: 'cad', version: '1', count: 5 }]);

  async function takeOver(options: Partial<CustomerServerOptions> = {}) {
    const store = database.connect(runtime, customer.delay);
    const readFile: SharedStore['readFile'] = (label, name, part) => {
      readLengths.push(part.length);
      return store.readFile(label, name, part);
    };
    const storage = await customer.until(openSharedStorage({ ...store, readFile }, { runtime, logger }));
    const take = async (label: string) => {
      const tenure = await customer.until(storage.take(label, holder));
      if (typeof tenure === 'string') throw new Error(`The takeover was refused: ${tenure}`);
      return tenure;
    };
    customer.storage = (await take('a'.repeat(20))).storage;
    await customer.wake({ adminKey, ...options });
    return { storage, take };
  }

  async function useSeat(user: string): Promise<void> {
    const client = await customer.connect(user);
    await customer.until(client.request(checkout));
    await customer.pass(1_000);
    await customer.until(client.request({ t: 'goodbye' }));
    client.close();
  }

  /** Runs virtual time beside real files. */
  async function finish<Value>(promise: Promise<Value>): Promise<Value> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    promise.then(settle, settle);
    const limit = AbortSignal.timeout(finishMsMax);
    while (!isSettled) {
      limit.throwIfAborted();
      await customer.pass(1);
      await setImmediate();
    }
    return promise;
  }

  async function ask(request: AdminRequest, server: CustomerServer = customer.server) {
    const access = await finish(server.access('127.0.0.1', token));
    return (await finish(access.run(request))).result;
  }
  return { customer, readLengths, takeOver, useSeat, finish, ask };
}

it("answers all reports over a year of takeovers, beside another customer's heartbeats", async () => {
  const { customer, readLengths, takeOver, useSeat, finish, ask } = await customerOnDatabase();
  const { runtime } = customer;
  const from = new Date(runtime.now()).toISOString();
  const visits = 53;
  for (let visit = 0; visit < visits; visit++) {
    const { storage } = await takeOver();
    await useSeat('ann');
    await customer.sleep();
    await customer.until(storage.close());
    await customer.pass(7 * dayMs);
  }

  const { reports, hooks, mirrors } = await testReports(runtime, { sliceBytes });
  const { take } = await takeOver({ reports });
  const other = await customer.until(
    startCustomerServer({
      ...{ runtime, logger, reports, adminKey, license: customer.license, identity: identities.first },
      ...{ vendorKeys: [vendor.publicKey], isFirstStart: true, lossNoticedAtMs: customer.lossNoticedAtMs },
      ...{ beforeDenial: async () => {}, onIdle: () => {}, onFailed: () => {} },
      storage: (await take('b'.repeat(20))).storage,
    }),
  );
  const bob = new TestClient(runtime, 'bob', 1);
  other.accept(bob.connection);
  await customer.until(bob.greet());
  await customer.until(bob.request(checkout));
  // The database does not have these lines yet.
  await useSeat('eve');

  readLengths.length = 0;
  const begun = latch();
  const held = latch();
  hooks.beforeSummary = () => {
    begun.resolve();
    return held.promise;
  };
  const admin = await customer.connect();
  const year = admin.send({ t: 'admin', token, request: { verb: 'usageSummary', from } });
  // The first heartbeat is answered while the record is read, and the second while it is summed up.
  expect(await finish(bob.heartbeat())).toMatchObject({ number: expect.any(Number) });
  await finish(begun.promise);
  expect(await finish(bob.heartbeat())).toMatchObject({ number: expect.any(Number) });
  expect(Math.max(...readLengths)).toBe(sliceBytes);

  hooks.beforeSummary = async () => {};
  expect(await ask({ verb: 'usageSummary' }, other)).toMatchObject({ users: [{ user: 'bob' }] });
  held.resolve();
  expect(await finish(year)).toMatchObject({
    result: {
      features: [{ feature: 'cad', advice: expect.anything() }],
      users: [
        { user: 'ann', grants: visits },
        { user: 'eve', grants: 1 },
      ],
    },
  });

  readLengths.length = 0;
  expect(await ask({ verb: 'userHistory', user: 'ann', from })).toMatchObject({ total: visits });
  expect(readLengths.length).toBeLessThan(5);
  expect(await ask({ verb: 'usageTable', table: 'users', from })).toMatchObject({ rows: 2 });
  expect(await ask({ verb: 'usageCurve', feature: 'cad', from })).toMatchObject({
    curves: [{ peak: expect.arrayContaining([1]) }],
  });
  expect(await ask({ verb: 'history' })).toMatchObject({ pools: [{ peaks: expect.arrayContaining([1]) }] });
  expect(await ask({ verb: 'acts' })).toMatchObject({ rows: expect.any(Array) });
  const month = new Date(runtime.now() - 1_000 * hourMs).toISOString().slice(0, 7);
  expect(await ask({ verb: 'statement', month })).toMatchObject({ month, incomplete: [] });
  let estimate = await ask({ verb: 'usageEstimate', feature: 'cad', from });
  while (estimate['pools'] === undefined) estimate = await ask({ verb: 'usageEstimate', feature: 'cad', from });
  expect(estimate).toMatchObject({ progress: 1, pools: [{ feature: 'cad' }] });

  expect(await mirrors()).toHaveLength(2);
  await finish(Promise.all([customer.server.stop(), other.stop()]));
  expect(await mirrors()).toEqual([]);
});

it('stays awake for a report, ends it at a takeover, and reports the unstored lines in the next process', async () => {
  const { customer, takeOver, useSeat, finish, ask } = await customerOnDatabase();
  const { reports, hooks, mirrors } = await testReports(customer.runtime);
  const { storage } = await takeOver({ reports });
  const deposed = customer.server;
  await customer.pass(10_000);
  await useSeat('ann');
  const begun = latch();
  hooks.beforeSummary = () => {
    begun.resolve();
    return new Promise(() => {});
  };
  const admin = await customer.connect();
  void admin.send({ t: 'admin', token, request: { verb: 'usageSummary' } });
  await finish(begun.promise);
  admin.close();
  await useSeat('bob');
  expect(deposed.isIdle).toBe(false);

  await takeOver({ reports: (await testReports(customer.runtime)).reports });
  await finish(deposed.stop());
  await finish(storage.close());
  expect(await mirrors()).toEqual([]);
  expect(await ask({ verb: 'usageSummary' })).toMatchObject({ users: [{ grants: 1 }, { grants: 1 }] });
  await finish(customer.server.stop());
});
