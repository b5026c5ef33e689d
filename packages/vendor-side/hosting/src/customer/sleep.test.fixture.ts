import type { LicenseFeature } from '@lic/core';
import { errorMessage, type Runtime, silentLogger } from '@lic/interfaces';
import { seededRandom, virtualEpochMs } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import { expect } from 'vitest';
import { testReports } from '../reports/reports.test.fixture.ts';
import { memoryStorage } from '../storage/memory-storage.ts';
import { hourMs, minuteMs, type SeatRequest, TestCustomer } from './customer.test.fixture.ts';

/** A story begins in the evening, so that it crosses the end of a day's periods. */
const eveningMs = 21 * hourMs;
const users = ['ann', 'bob', 'eve'];

/** Returns the runtime of a waking server. `sleptMs`: how long the server has slept in all. */
export type Fault = (runtime: Runtime, sleptMs: number) => Runtime;

function featuresOf(random: SeededRandom): LicenseFeature[] {
  const expiresAt = new Date(virtualEpochMs + eveningMs + random.between(60, 480) * minuteMs).toISOString();
  const version = '1';
  return [
    { name: 'expiring', version, count: 1, expiresAt },
    { name: 'borrowed', version, count: 2, borrow: { longestSeconds: 86_400, countMax: 2 } },
    { name: 'lingering', version, count: 1, lingerSeconds: random.between(60, 7_200) },
    { name: 'named', version, count: 1, named: { changesMax: 1, per: 'day' } },
    { name: 'metered', version, count: 3, metered: 'day' },
  ];
}

function requestOf(random: SeededRandom): SeatRequest {
  const id = Buffer.from(random.bytes(16)).toString('base64url');
  return random.pick([
    { t: 'checkout', feature: 'expiring', count: 1 },
    { t: 'checkout', feature: 'lingering', count: 1 },
    { t: 'checkout', feature: 'named', count: 1 },
    { t: 'borrow', feature: 'borrowed', count: 1, borrow: id, ends: { inMs: random.between(5, 180) * minuteMs } },
    { t: 'consume', feature: 'metered', count: random.between(1, 2), consumption: id },
  ]);
}

/** Plays the story of a seed, and returns all verdicts, the usage record and its summary. */
export async function play(seed: number, sleeps: boolean, fault: Fault = (runtime) => runtime) {
  const random = seededRandom(seed);
  const customer = new TestCustomer();
  // Two runs are compared, and delays would order the events of one instant differently in each.
  customer.storage = memoryStorage(customer).customer('acme');
  await customer.pass(eveningMs);
  await customer.sell(featuresOf(random));
  await customer.wake();
  const verdicts: unknown[] = [];
  let sleptMs = 0;

  async function visit(user: string, request: SeatRequest): Promise<void> {
    const client = await customer.connect(user);
    const answer = await customer.until(client.request(request));
    // Receipts and borrow tokens name the signed end of the record, and the instance.
    verdicts.push({ ...answer, receipt: undefined, token: undefined });
    await customer.until(client.request({ t: 'goodbye' }));
    client.close();
  }

  for (let step = 0; step < 16; step++) {
    const user = random.pick(users);
    const request = requestOf(random);
    await visit(user, request);
    // Repeated denials are counted first, and recorded later.
    if (request.t === 'checkout' && random.chance(0.5)) await visit(user, request);
    if (random.chance(0.2)) {
      const naming = customer.server.administer({
        verb: 'name',
        feature: 'named',
        free: user,
        user: random.pick(users),
      });
      verdicts.push(await customer.until(naming).catch(errorMessage));
    }

    const pauseMs = random.between(1_000, random.pick([minuteMs, 20 * minuteMs, 2 * hourMs]));
    expect(customer.server.isIdle).toBe(true);
    if (sleeps) await customer.sleep();
    await customer.pass(pauseMs);
    if (random.chance(0.1)) {
      const renewal = await customer.sell(featuresOf(random));
      if (!sleeps) await customer.until(customer.server.installLicense(renewal));
      await customer.pass(hourMs);
    }
    sleptMs += pauseMs;
    if (sleeps) await customer.wake({ runtime: fault(customer.runtime, sleptMs) });
  }
  return { verdicts, usage: await customer.usage(), summary: await summaryOf(customer) };
}

async function summaryOf({ runtime, storage }: TestCustomer) {
  const { reports } = await testReports(runtime);
  const { reader, close } = reports.open({ usage: storage.usage, logger: silentLogger, whileAwake: (work) => work() });
  const { features, pools, users: byUser, denials } = await reader.summary({ nowMs: runtime.now() }).finally(close);
  expect(byUser).not.toEqual([]);
  return { features, pools, byUser, denials };
}
