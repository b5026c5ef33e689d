import { adminKeyOf, signLicense } from '@lic/core';
import { type HostingPullAnswer, hostedIdentityOf } from '@lic/core/internal';
import { errorCode, silentLogger } from '@lic/interfaces';
import { limits } from '@lic/overload';
import type { ApiAccess, ApiBackend } from '@lic/protocol/api';
import { expect, it } from 'vitest';
import { TestCustomer, vendor } from '../customer/customer.test.fixture.ts';
import { customerLimits } from '../customer/customer-rules.ts';
import { exclusiveTenure } from '../storage/exclusive-tenure.ts';
import type { HostingStorage, TenureHolder } from '../storage/hosting-storage.ts';
import { memoryStorage } from '../storage/memory-storage.ts';
import { hostingLimits } from './hosting-limits.ts';
import { startHosting } from './start-hosting.ts';
import { accessIdOf, labelOf, secretOf } from './testing/hosting-world.ts';

const label = labelOf(1);
const adminSecret = 'the-secret-of-the-first-administrator';
const { publicKey: adminKey } = await adminKeyOf(adminSecret);
const { publicKey: key } = await hostedIdentityOf(secretOf(1), label);

/** A process with a real server on virtual time, and the backend that it gives to the HTTP plug-in. */
async function setUp() {
  const world = new TestCustomer();
  const { runtime } = world;
  const servers = [{ rank: 1, name: 'hosted', address: 'tls://seats.acme.example:443', key }];
  const license = await signLicense({
    id: 'L-1',
    issuedAt: new Date(runtime.now()).toISOString(),
    privateKeyPem: vendor.privateKeyPem,
    terms: { vendor: 'acme', licensee: 'Example', servers, features: [{ name: 'cad', version: '1', count: 1 }] },
  });
  const sale = { revision: 1, file: 1, accessIds: [accessIdOf(1)], hasEnded: false, adminKey, license };
  const answer: HostingPullAnswer = { ...sale, vendorKeys: [vendor.publicKey], isFirstStart: true };
  const memory = memoryStorage({ runtime });
  let depose = (): void => {};
  const take: HostingStorage['take'] = async (taken, holder: TenureHolder) => {
    const tenure = { ...exclusiveTenure(memory, taken), hasEnded: false };
    depose = () => {
      tenure.hasEnded = true;
      holder.onEnded();
    };
    return tenure;
  };
  const hosting = await world.until(
    startHosting({
      runtime,
      logger: silentLogger,
      storage: { ...memory, take },
      secret: secretOf(1),
      sendPull: async () => answer,
    }),
  );
  let backend!: ApiBackend;
  hosting.serveConsoles((context) => {
    backend = context.backend;
    return () => {};
  });
  return {
    world,
    hosting,
    answer,
    depose: () => depose(),
    enter: (secret: string, request?: object) =>
      world.until(backend.access('10.0.0.1', secret, `${label}.seats.acme.example`, request)),
    release: (request: object) => backend.release?.(request),
    async metric(name: string): Promise<number> {
      const text = await world.until(hosting.metrics());
      return Number(new RegExp(`^lic_hosting_${name} (\\d+)`, 'm').exec(text)?.[1]);
    },
  };
}

/** Asks for the status as an event stream does, and returns for how long that has worked. */
async function stream(world: TestCustomer, access: ApiAccess): Promise<number> {
  const beganMs = world.runtime.monotonic();
  while (access.isValid() && world.runtime.monotonic() - beganMs < 2 * hostingLimits.pullEveryMs) {
    await world.until(access.status());
    await world.pass(5_000);
  }
  return world.runtime.monotonic() - beganMs;
}

it('wakes no server for wrong secrets, delays their answers, and still admits the right one at once', async () => {
  const { world, enter, metric } = await setUp();
  const beganMs = world.runtime.monotonic();
  for (let attempt = 0; attempt < limits.failedAttempts.freeMax + 4; attempt++)
    expect(await enter(`wrong ${attempt}`).catch(errorCode)).toBe('UNAUTHORIZED');
  expect(world.runtime.monotonic() - beganMs).toBeGreaterThanOrEqual(3_000);
  expect(await metric('wake_ups_total')).toBe(0);
  expect((await enter(adminSecret)).caller).toMatchObject({ name: 'admin', role: 'admin' });
});

it('lets the server sleep while somebody guesses', async () => {
  const { world, enter, metric } = await setUp();
  await enter(adminSecret);
  for (let attempt = 0; attempt < 8; attempt++) {
    await enter('wrong').catch(errorCode);
    await world.pass(hostingLimits.restMs / 2);
  }
  expect(await metric('awake_customers')).toBe(0);
});

it('keeps the server awake for a stream, ends the stream in time, and then forgets the customer', async () => {
  const { world, hosting, enter, metric } = await setUp();
  const streamedMs = await stream(world, await enter(adminSecret));
  expect(streamedMs).toBeGreaterThanOrEqual(hostingLimits.consoles.streamMsMax);
  expect(streamedMs).toBeLessThan(hostingLimits.consoles.streamMsMax + 10_000);
  expect(await metric('wake_ups_total')).toBe(1);
  await world.pass(3 * hostingLimits.restMs);
  expect(hosting.customersInMemory).toBe(0);
});

it('wakes the server again for a request whose body has come late', async () => {
  const { world, enter, metric } = await setUp();
  const access = await enter(adminSecret);
  await world.pass(3 * hostingLimits.restMs);
  expect((await world.until(access.run({ verb: 'me' }))).result).toMatchObject({ role: 'admin' });
  expect(await metric('wake_ups_total')).toBe(2);
});

it("limits a customer's open requests, and does not count those of strangers", async () => {
  const { enter, release } = await setUp();
  const refused = {};
  expect(await enter('wrong', {}).catch(errorCode)).toBe('UNAUTHORIZED');
  const first = {};
  await enter(adminSecret, first);
  for (let open = 1; open < hostingLimits.consoles.openPerCustomerMax; open++) await enter(adminSecret, {});
  expect(await enter(adminSecret, refused).catch(errorCode)).toBe('BUSY');
  expect(await enter('wrong', {}).catch(errorCode)).toBe('UNAUTHORIZED');
  release(refused);
  expect(await enter(adminSecret, {}).catch(errorCode)).toBe('BUSY');
  release(first);
  expect((await enter(adminSecret, {})).caller.role).toBe('admin');
});

it('ends a stream when the server is deposed', async () => {
  const { world, enter, depose } = await setUp();
  const access = await enter(adminSecret);
  depose();
  await world.pass(100);
  expect(access.isValid()).toBe(false);
  expect(await world.until(access.status()).catch(errorCode)).toBe('NOT_READY');
});

it('tells an administrator to try again while the process stops', async () => {
  const { world, hosting, enter } = await setUp();
  await world.until(hosting.stop());
  await expect(enter(adminSecret)).rejects.toMatchObject({ code: 'NOT_READY', retryable: true });
});

it.each([
  ['has ended', { hasEnded: true }],
  ['moves out', { move: { id: 'm'.repeat(22), isSigned: false } }],
])('gives no console to a customer who %s', async (_what, change) => {
  const { world, answer, enter } = await setUp();
  await enter(adminSecret);
  await world.pass(3 * hostingLimits.restMs);
  Object.assign(answer, { revision: 2, ...change });
  expect(await enter(adminSecret).catch(errorCode)).toBe('UNAUTHORIZED');
});

it("applies the customer's verbs and limits", async () => {
  const { world, enter } = await setUp();
  const access = await enter(adminSecret);
  await expect(world.until(access.run({ verb: 'backup' }))).rejects.toMatchObject({
    details: { reason: 'NOT_FOR_HOSTED_SEATS' },
  });
  const text = '#'.repeat(customerLimits.policyCharsMax + 1);
  await expect(world.until(access.run({ verb: 'policyCheck', text }))).rejects.toMatchObject({
    details: { reason: 'POLICY_INVALID' },
  });
  const flood = Array.from({ length: 600 }, () => access.status().then(() => 'served', errorCode));
  expect(new Set(await world.until(Promise.all(flood)))).toEqual(new Set(['served', 'BUSY']));
});
