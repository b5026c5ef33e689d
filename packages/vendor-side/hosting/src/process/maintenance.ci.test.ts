import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ed25519Scheme, signLicense } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { silentLogger as logger } from '@lic/interfaces';
import { runtime as real } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import { AnswerDelay } from '@lic/testkit/internal';
import { hostedIdentityOf } from '@lic/vendor/internal/hosting';
import { describe, expect, it, onTestFinished } from 'vitest';
import { TestClient } from '../customer/customer.test.fixture.ts';
import { startCustomerServer } from '../customer/customer-server.ts';
import type { CustomerServer } from '../customer/customer-server-contract.ts';
import { customerLayoutOf } from '../storage/directory/layout.ts';
import { directoryMailboxes, openDirectoryInbox } from '../storage/directory/requests.ts';
import { openDirectoryStorage } from '../storage/directory-storage.ts';
import { serveRequests } from '../storage/requests.ts';
import { encodeRecord } from './customer-record.ts';
import { startHosting } from './start-hosting.ts';
import { requestErasure, requestRecovery, requestTime } from './vendor-requests.ts';

const secret = { generation: 1, value: '1'.repeat(64) };
const first = 'a'.repeat(20);
const second = 'b'.repeat(20);
const vendor = await ed25519Scheme.generate(new Uint8Array(32).fill(1));

/** A process on a real directory, with two customers whose feature expires in a month. Its clock can be set. */
async function runningProcess() {
  const path = await mkdtemp(join(tmpdir(), 'lic-hosting-'));
  const clock = { offsetMs: 0 };
  const runtime = { ...real, now: () => real.now() + clock.offsetMs };
  const storage = await openDirectoryStorage(path, { runtime, logger });
  const vendorKeys = [vendor.publicKey];
  const licenses = new Map<string, string>();
  for (const label of [first, second]) {
    const identity = await hostedIdentityOf(secret, label);
    const servers = [{ rank: 1, name: 'hosted', address: 'tls://seats.acme.example:443', key: identity.publicKey }];
    const expiresAt = new Date(real.now() + 30 * dayMs).toISOString();
    const license = await signLicense({
      id: 'L-1',
      issuedAt: new Date(real.now()).toISOString(),
      privateKeyPem: vendor.privateKeyPem,
      terms: {
        vendor: 'acme',
        licensee: 'Ex',
        servers,
        features: [{ name: 'cad', version: '1', count: 9, expiresAt }],
      },
    });
    licenses.set(label, license);
    const sale = { revision: 1, accessIds: [], hasEnded: false, vendorKeys, license: { file: 1, text: license } };
    await storage
      .customer(label)
      .write('sale.json', encodeRecord({ sale: { ...sale, askedAfterLossMs: storage.lossNoticedAtMs } }));
    const server = await startCustomerServer({
      runtime,
      logger,
      identity,
      vendorKeys,
      license,
      storage: storage.customer(label),
      isFirstStart: true,
      lossNoticedAtMs: storage.lossNoticedAtMs,
      beforeDenial: async () => {},
      onIdle: () => {},
      onFailed: () => {},
    });
    await server.stop();
  }
  const office = { isUp: false, hasEnded: false, revision: 1 };
  const delay = AnswerDelay.withoutWorld(onTestFinished);
  const newest = new Map<string, CustomerServer>();
  const hosting = await startHosting({
    runtime,
    logger,
    storage,
    secret,
    async sendPull({ label }) {
      await delay.wait();
      if (!office.isUp) throw new Error('The office is down.');
      const { hasEnded, revision } = office;
      return {
        revision,
        hasEnded,
        vendorKeys,
        file: 1,
        license: licenses.get(label),
        accessIds: [],
        isFirstStart: false,
      };
    },
    async startServer(options) {
      const server = await startCustomerServer(options);
      newest.set(options.storage.usage.folder, server);
      return server;
    },
  });
  const requests = serveRequests(await openDirectoryInbox(path), { runtime, logger, handle: hosting.maintain });
  onTestFinished(async () => {
    await requests.close();
    await hosting.stop();
    await storage.close();
    await rm(path, { recursive: true });
  });
  let clients = 0;
  const checkout = async (label: string, user: string) => {
    // This request wakes the server.
    await hosting.maintain({ verb: 'time', label });
    const client = new TestClient(runtime, user, ++clients);
    newest.get(storage.customer(label).usage.folder)?.accept(client.connection);
    await client.greet();
    return client.request({ t: 'checkout', feature: 'cad', count: 1 });
  };
  return { path, mailboxes: directoryMailboxes(path), office, clock, hosting, requests, checkout };
}

it("waits after a customer's whole directory was removed, although the storage is old", async () => {
  const { path, clock, hosting, checkout } = await runningProcess();
  clock.offsetMs = 30 * 60_000;
  expect(await checkout(first, 'ann')).toMatchObject({ t: 'granted' });
  // A reset stops all servers.
  await hosting.maintain({ verb: 'timeReset' });
  await rm(customerLayoutOf(path, first).home, { recursive: true });
  await hosting.administer(first, { verb: 'time' });
  expect(await checkout(first, 'bob')).toMatchObject({ t: 'denied', denial: { code: 'NOT_OPEN_YET' } });
});

describe("the vendor's requests", () => {
  it('recover one customer with the usual wait, while the other is served', async () => {
    const { path, mailboxes, office, checkout } = await runningProcess();
    expect(await checkout(first, 'kept')).toMatchObject({ t: 'granted' });
    expect(await checkout(first, 'lost')).toMatchObject({ t: 'granted' });
    const { log } = customerLayoutOf(path, first);
    const bytes = await readFile(log);
    bytes.write('?', bytes.indexOf('lost'));
    await writeFile(log, bytes);

    const { damage, lastIndex } = await requestRecovery(mailboxes, first, real);
    expect(damage).toContain('was damaged');
    expect(lastIndex).toBeGreaterThan(1);
    office.isUp = true;
    expect(await checkout(first, 'ann')).toMatchObject({ t: 'denied', denial: { code: 'NOT_OPEN_YET' } });
    expect(await checkout(second, 'ann')).toMatchObject({ t: 'granted' });
  });

  it('accept a leap of the clock, and undo it for all customers', async () => {
    const { mailboxes, clock, checkout } = await runningProcess();
    clock.offsetMs = 365 * dayMs;
    expect((await requestTime(mailboxes, { verb: 'time' }, real)).pendingLeapMs).toBeGreaterThan(364 * dayMs);
    expect(await checkout(first, 'ann')).toMatchObject({ t: 'granted' });
    expect(await requestTime(mailboxes, { verb: 'timeAccept' }, real)).toMatchObject({ pendingLeapMs: null });
    expect(await checkout(first, 'bob')).toMatchObject({ t: 'denied' });

    clock.offsetMs = 0;
    expect(await checkout(first, 'cy')).toMatchObject({ t: 'denied' });
    expect(await requestTime(mailboxes, { verb: 'timeReset' }, real)).toMatchObject({ corrected: [first], failed: [] });
    expect(await checkout(first, 'dee')).toMatchObject({ t: 'granted' });
    const { customerTime } = await requestTime(mailboxes, { verb: 'time', label: first }, real);
    expect(Date.parse(`${customerTime}`)).toBeLessThan(real.now() + dayMs);
  });

  it('recover a customer without bringing back a removed administrator or personal key', async () => {
    const { path, mailboxes, office, hosting, checkout } = await runningProcess();
    const { publicKey: key } = await adminKeyOf('secret');
    await hosting.administer(first, { verb: 'adminAdd', name: 'ann', role: 'viewer', key });
    await hosting.administer(first, { verb: 'userAdd', users: [{ name: 'bob', key }] });
    await checkout(first, 'damaged');
    await hosting.administer(first, { verb: 'adminRemove', name: 'ann' });
    await hosting.administer(first, { verb: 'userRemove', names: ['bob'] });
    const { log } = customerLayoutOf(path, first);
    const bytes = await readFile(log);
    bytes.write('?', bytes.indexOf('damaged'));
    await writeFile(log, bytes);

    const { lines } = await requestRecovery(mailboxes, first, real);
    expect(lines).toEqual(expect.arrayContaining(['  - ann was removed', '  - the personal key of bob has ended']));
    office.isUp = true;
    expect(await hosting.administer(first, { verb: 'admins' })).toMatchObject({ result: { administrators: [] } });
    expect(await hosting.administer(first, { verb: 'userKeys' })).toMatchObject({ result: { users: [] } });
  });

  it('erase a customer only if the office says now that its sale has ended', async () => {
    const { path, mailboxes, office, checkout } = await runningProcess();
    const { home, log } = customerLayoutOf(path, first);
    const erase = (label: string) => requestErasure(mailboxes, label, real);
    expect(await checkout(first, 'ann')).toMatchObject({ t: 'granted' });
    await writeFile(`${log}.damaged-1`, 'ann');
    await expect(erase('c'.repeat(20))).rejects.toMatchObject({ code: 'UNKNOWN_CUSTOMER' });
    await expect(erase(first)).rejects.toMatchObject({ code: 'NOT_READY' });
    Object.assign(office, { isUp: true, revision: 2 });
    await expect(erase(first)).rejects.toMatchObject({ code: 'SALE_NOT_ENDED' });
    // An office that was restored may have forgotten a renewal.
    Object.assign(office, { hasEnded: true, revision: 1 });
    await expect(erase(first)).rejects.toMatchObject({ code: 'NOT_READY' });
    expect(existsSync(log)).toBe(true);

    office.revision = 3;
    await erase(first);
    expect(existsSync(home)).toBe(false);
    await erase(first);
    expect(existsSync(home)).toBe(false);
    expect(await checkout(second, 'bob')).toMatchObject({ t: 'granted' });
  });

  it('make an erased customer wait for its old leases after a renewal', async () => {
    const { mailboxes, office, clock, hosting, checkout } = await runningProcess();
    clock.offsetMs = 30 * 60_000;
    expect(await checkout(first, 'ann')).toMatchObject({ t: 'granted' });
    Object.assign(office, { isUp: true, hasEnded: true });
    await requestErasure(mailboxes, first, real);
    // Only a pull brings the license back.
    await expect(hosting.administer(first, { verb: 'time' })).rejects.toMatchObject({ code: 'NOT_READY' });

    Object.assign(office, { hasEnded: false, revision: 2 });
    await expect(requestErasure(mailboxes, first, real)).rejects.toMatchObject({ code: 'SALE_NOT_ENDED' });
    await hosting.administer(first, { verb: 'time' });
    expect(await checkout(first, 'bob')).toMatchObject({ t: 'denied', denial: { code: 'NOT_OPEN_YET' } });
  });

  it('name an unknown customer, and a process that does not run', async () => {
    const { mailboxes, requests } = await runningProcess();
    await expect(requestRecovery(mailboxes, 'c'.repeat(20), real)).rejects.toMatchObject({ code: 'UNKNOWN_CUSTOMER' });
    await requests.close();
    await expect(requestRecovery(mailboxes, first, real)).rejects.toThrow('No hosting process is');
  });
});
