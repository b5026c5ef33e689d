import { signLicense } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { errorCode, silentLogger } from '@lic/interfaces';
import { limits } from '@lic/overload';
import type { ApiAccess, ApiBackend } from '@lic/protocol/api';
import { administrationAgent } from '@lic/protocol/internal';
import { type HostingPullAnswer, hostedIdentityOf } from '@lic/vendor/internal/hosting';
import { describe, expect, it } from 'vitest';
import { TestClient, TestCustomer, vendor } from '../customer/customer.test.fixture.ts';
import { exclusiveTenure } from '../storage/exclusive-tenure.ts';
import type { HostingStorage, TenureHolder } from '../storage/hosting-storage.ts';
import { delayedStorage } from '../storage/testing/delayed-storage.ts';
import { hostingLimits } from './hosting-limits.ts';
import { startHosting } from './start-hosting.ts';
import { accessIdOf, helloOf, labelOf, secretOf } from './testing/hosting-world.ts';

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
  const memory = delayedStorage(runtime, world.delay);
  let depose = (): void => {};
  const take: HostingStorage['take'] = async (taken, holder: TenureHolder) => {
    await world.delay.wait('write');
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
      origins: ['https://portal.acme.example'],
      sendPull: () => world.delay.wait().then(() => answer),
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
    backend,
    answer,
    depose: () => depose(),
    enter: (secret: string, request?: object, address = '10.0.0.1') =>
      world.until(backend.access(address, secret, `${label}.seats.acme.example`, request)),
    /** Connects with the license key. `refusals` has the texts with which the process has refused that. */
    async connect(agent: string) {
      const client = new TestClient(runtime, 'ann', 1);
      const hello = JSON.stringify({ ...helloOf(accessIdOf(1)), agent });
      const refusals: string[] = [];
      hosting.accept({
        ...client.connection,
        certificateSha256: 'c'.repeat(64),
        onFrame: (receiver) =>
          client.connection.onFrame((frame) => receiver(String(frame).includes('"hello"') ? hello : frame)),
        send(frame) {
          const { t, id, message } = JSON.parse(String(frame));
          if (t !== 'error' || id !== undefined) return client.connection.send(frame);
          refusals.push(message);
          return true;
        },
      });
      void client.greet();
      await world.world.run({ until: () => refusals.length + client.frames.length > 0, forMs: 60_000 });
      return { client, refusals };
    },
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

it("serves a customer's own console and the vendor's listed pages, and no other page", async () => {
  const { backend } = await setUp();
  const host = `${label}.seats.acme.example`;
  const pages = [`https://${host}`, 'https://portal.acme.example', `https://${labelOf(2)}.seats.acme.example`];
  const rights = pages.map((origin) => backend.rightOfPage(origin, { host, isEncrypted: true, isProxied: false }));
  expect(rights).toEqual(['administer', 'administer', 'none']);
});

it('wakes no server for wrong secrets, delays their answers, and still admits the right one immediately', async () => {
  const { world, enter, metric } = await setUp();
  const beganMs = world.runtime.monotonic();
  for (let attempt = 0; attempt < limits.failedAttempts.freeMax + 4; attempt++)
    expect(await enter(`wrong ${attempt}`).catch(errorCode)).toBe('UNAUTHORIZED');
  expect(world.runtime.monotonic() - beganMs).toBeGreaterThanOrEqual(3_000);
  expect(await metric('wake_ups_total')).toBe(0);
  expect((await enter(adminSecret)).caller).toMatchObject({ name: 'admin', role: 'admin' });
});

it('counts the wrong secrets of a /64 together', { tags: 'slow' }, async () => {
  const { world, enter } = await setUp();
  const delayMsAt = async (address: string): Promise<number> => {
    const beganMs = world.runtime.monotonic();
    await enter('wrong', undefined, address).catch(errorCode);
    return world.runtime.monotonic() - beganMs;
  };
  for (let host = 1; host <= limits.failedAttempts.freeMax + 1; host++) await delayMsAt(`2001:db8:0:1::${host}`);
  expect(await delayMsAt('2001:db8:0:1::ffff')).toBeGreaterThan(500);
  expect(await delayMsAt('2001:db8:0:2::1')).toBeLessThan(500);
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

it('keeps the server awake for a stream, ends the stream in time, and then forgets the customer', {
  tags: 'slow',
}, async () => {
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

const seatsClosed = { code: 'UNAUTHORIZED', details: { reason: 'SEATS_CLOSED' } };

/** A customer who was served and sleeps, and about whom the office says something else now. */
async function changed(change: Partial<HostingPullAnswer>) {
  const process = await setUp();
  await process.enter(adminSecret);
  await process.world.pass(3 * hostingLimits.restMs);
  Object.assign(process.answer, { revision: 2, ...change });
  return process;
}

it.each([
  ['moves out', { move: { id: 'm'.repeat(22), isSigned: false } }],
  ['has moved out', { move: { id: 'm'.repeat(22), isSigned: true }, hasEnded: true }],
])('gives no console to a customer who %s', async (_what, change) => {
  const { enter } = await changed(change);
  await expect(enter(adminSecret)).rejects.toMatchObject(seatsClosed);
});

describe('a lapsed customer', { tags: 'slow' }, () => {
  const renewUrl = 'https://shop.acme.example/renew';
  const lapse = { hasEnded: true, renewUrl };
  const checkout = { t: 'checkout', feature: 'cad', count: 1 };

  it('has its console, which says where to renew, while products and wrong secrets wake no server', async () => {
    const { world, enter, connect, metric } = await changed(lapse);
    expect((await connect('product')).refusals).toHaveLength(1);
    expect(await enter('wrong').catch(errorCode)).toBe('UNAUTHORIZED');
    expect(await metric('awake_customers')).toBe(0);

    const { noticeDetails } = await world.until((await enter(adminSecret)).status());
    expect(noticeDetails).toMatchObject([{ code: 'SEATS_LAPSED', advice: `Renew at ${renewUrl}` }]);
    expect((await connect('product')).refusals).toHaveLength(1);
  });

  it('serves commands, but gives them no seat of a file that is still valid, until a renewal', async () => {
    const { world, answer, connect } = await changed(lapse);
    const { client, refusals } = await connect(administrationAgent);
    expect(refusals).toEqual([]);
    const me = await world.until(client.send({ t: 'admin', token: adminSecret, request: { verb: 'me' } }));
    expect(me).toMatchObject({ result: { role: 'admin' } });
    expect(await world.until(client.request(checkout))).toMatchObject({ code: 'ACCESS_REFUSED' });

    Object.assign(answer, { revision: 3, hasEnded: false });
    await world.pass(hostingLimits.pullGapMs);
    expect(await world.until((await connect('product')).client.request(checkout))).toMatchObject({ t: 'granted' });
  });

  it('stays closed once it is erased, also after a connection has brought its record back', async () => {
    const { world, hosting, enter, connect, metric } = await changed(lapse);
    await world.until(hosting.maintain({ verb: 'erase', label }));
    const refusal = { ...seatsClosed, message: expect.stringContaining(renewUrl) };
    await expect(enter(adminSecret)).rejects.toMatchObject(refusal);
    expect((await connect(administrationAgent)).refusals).toHaveLength(1);
    await expect(enter(adminSecret)).rejects.toMatchObject(refusal);
    expect(await metric('wake_ups_total')).toBe(1);
  });
});

it("applies the customer's verbs and limits", { tags: 'slow' }, async () => {
  const { world, enter } = await setUp();
  const access = await enter(adminSecret);
  await expect(world.until(access.run({ verb: 'backup' }))).rejects.toMatchObject({
    details: { reason: 'NOT_FOR_HOSTED_SEATS' },
  });
  const text = 'policy: 1\ngroups: { team: { directory: staff } }';
  await expect(world.until(access.run({ verb: 'policyCheck', text }))).rejects.toMatchObject({
    details: { reason: 'POLICY_INVALID' },
  });
  const flood = Array.from({ length: 600 }, () => access.status().then(() => 'served', errorCode));
  expect(new Set(await world.until(Promise.all(flood)))).toEqual(new Set(['served', 'BUSY']));
});
