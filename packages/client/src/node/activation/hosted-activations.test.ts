import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { ed25519Scheme, keyIdOf, signLicense } from '@lic/core';
import { errorCode, type Runtime, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { serveTriad } from '../../testing/served-triad.ts';
import { testDirectory } from '../../testing/test-directory.ts';
import { licenseDirectories } from '../setting-locations.ts';
import { createClient } from '../sources/node-client.ts';
import { thisMachine } from '../this-machine.ts';
import { Activations } from './activations.ts';
import { hostedTiming, VariableKey } from './hosted-key.ts';
import { listHostedActivations, presentRecord } from './hosted-lookup.ts';
import { hostedAddressesMax, parseHostedRecord } from './hosted-record.ts';
import { refreshTiming } from './refresh-schedule.ts';

const { publicKey: vendorKey, privateKeyPem } = await ed25519Scheme.generate();
/** The machine's own license directory has nothing of this vendor. */
const vendor = 'hosting-test';
const transports = [(await serveTriad()).network.transport('desk')];
const record = {
  kind: 'hosted',
  licenseId: 'H-1',
  licensee: 'Ann',
  token: 'token-1',
  issuedAtMs: 1,
  refreshAtMs: Number.MAX_SAFE_INTEGER,
  addresses: ['tls://seats.example.com:443'],
  access: { id: 'label.first', secret: 'secret' },
};

/** A new home, and a service on loopback that answers as the test says. The product has no transport for its seats. */
async function desk() {
  const home = testDirectory();
  for (const name of ['HOME', 'XDG_CONFIG_HOME', 'XDG_STATE_HOME', 'APPDATA', 'LOCALAPPDATA']) vi.stubEnv(name, home);
  const service = { answer: record as object, bodies: [] as unknown[], outages: 0 };
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      service.bodies.push(body);
      if (service.outages-- > 0) response.writeHead(502).end();
      else response.writeHead('error' in service.answer ? 403 : 200).end(JSON.stringify(service.answer));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.close();
    vi.unstubAllEnvs();
  });
  const activation = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const open = (trial?: string) => createClient({ vendor, vendorKey, transports, activation, trial });
  return { service, open, activation, directory: licenseDirectories(vendor)[0]! };
}

test('an activation is saved where 0.6.0 does not look, refreshed, and removed without the service', async () => {
  const { open, service, directory } = await desk();
  await using client = open();
  expect(await client.activate('KEY')).toMatchObject({ licenseId: 'H-1', licensee: 'Ann', isHosted: true });
  expect(service.bodies).toMatchObject([{ key: 'KEY', hosted: true }]);
  expect(readdirSync(directory)).toEqual(['hosted-H-1.json']);
  if (process.platform !== 'win32') expect(statSync(join(directory, 'hosted-H-1.json')).mode & 0o777).toBe(0o600);
  writeFileSync(join(directory, 'hosted-damaged.json'), '{');

  service.answer = { ...record, issuedAtMs: 2, addresses: ['tls://moved.example.com:443'] };
  await client.refresh();
  await using later = open();
  await expect(later.checkout('compare')).rejects.toThrow('"tls://moved.example.com:443"');

  await later.deactivate('H-1');
  expect(await client.activations()).toEqual([]);
  expect(readdirSync(directory)).toEqual(['hosted-damaged.json']);
  expect(service.bodies).toHaveLength(2);
});

test('a replaced key is the problem of its activation, until the new one is typed', { tags: 'slow' }, async () => {
  const { open, service } = await desk();
  await using client = open();
  await client.activate('OLD');
  service.answer = { error: { code: 'LICENSE_KEY_UNKNOWN', message: 'Unknown.' } };
  expect(await client.refresh().catch(errorCode)).toBe('LICENSE_KEY_UNKNOWN');
  expect(await client.activations()).toMatchObject([{ problem: 'LICENSE_KEY_UNKNOWN' }]);
  const choice = (await listHostedActivations()).find((one) => one.vendor === vendor);
  await expect(presentRecord(choice!, undefined)).rejects.toThrow('has been replaced');

  service.answer = { ...record, token: 'token-2' };
  await client.activate('NEW');
  expect(await client.activations()).toMatchObject([{ problem: undefined }]);
  expect(await presentRecord(choice!, undefined)).toMatchObject({ token: 'token-2' });
});

test('only one of the processes that claim a request simultaneously gets it', async () => {
  const { activation, directory } = await desk();
  const product = { vendor, vendorKey, revoked: {}, localLicenses: true, url: activation };
  const machine = { directories: [directory, testDirectory()], identity: thisMachine.identity() };
  const claim = (): Promise<boolean> => {
    const { attempts } = new Activations({ ...product, ...machine, runtime, logger: silentLogger });
    return attempts.claim(record, runtime.now(), (last) => last.atMs === undefined);
  };
  expect((await Promise.all([claim(), claim()])).filter(Boolean)).toHaveLength(1);
});

test("a user's processes share one pause between the refreshes of an outdated record", { tags: 'slow' }, async () => {
  const { service, open, activation, directory } = await desk();
  await using client = open();
  await client.activate('KEY');
  const product = { vendor, vendorKey, revoked: {}, localLicenses: true, url: activation };
  const machine = { directories: [directory, testDirectory()], identity: thisMachine.identity() };
  const refreshInNewProcess = async (): Promise<boolean> => {
    const [key] = await new Activations({ ...product, ...machine, runtime, logger: silentLogger }).hosted.keys();
    return (await key!.refresh('outdated')).isNew;
  };
  const path = join(directory, `activated-H-1.${keyIdOf(vendorKey)}.attempt`);
  const pauseAfter = async (pauseMs: number, agoMs: number): Promise<number> => {
    writeFileSync(path, JSON.stringify({ atMs: runtime.now() - agoMs, pauseMs }));
    expect([await refreshInNewProcess(), await refreshInNewProcess()]).toEqual([true, false]);
    return (JSON.parse(readFileSync(path, 'utf8')) as { pauseMs: number }).pauseMs;
  };
  const { pauseMsMin, pauseMsMax } = hostedTiming;
  const cases = [
    { lastMs: pauseMsMin, agoMs: pauseMsMin, fullMs: 2 * pauseMsMin },
    // The jitter of earlier pauses is not carried over.
    { lastMs: 1.28 * pauseMsMin, agoMs: 2 * pauseMsMin, fullMs: 4 * pauseMsMin },
    { lastMs: pauseMsMax, agoMs: pauseMsMax, fullMs: pauseMsMax },
    { lastMs: pauseMsMax, agoMs: 2 * refreshTiming.hourMs, fullMs: pauseMsMin },
  ];
  for (const { lastMs, agoMs, fullMs } of cases) {
    const pauseMs = await pauseAfter(lastMs, agoMs);
    expect(pauseMs).toBeLessThanOrEqual(fullMs);
    expect(pauseMs).toBeGreaterThanOrEqual(0.8 * fullMs);
  }
  expect(service.bodies).toHaveLength(1 + cases.length);

  service.answer = { error: { code: 'NEEDS_CLERK', message: 'The seats are moving.' } };
  expect(await pauseAfter(pauseMsMax, pauseMsMax)).toBeLessThanOrEqual(pauseMsMin);
});

test("a refresh keeps the pause of the last hour, and does not start an older outage's pause again", async () => {
  const { service, activation, directory } = await desk();
  const product = { vendor, vendorKey, revoked: {}, localLicenses: true, url: activation };
  const machine = { directories: [directory, testDirectory()], identity: thisMachine.identity() };
  const activations = new Activations({ ...product, ...machine, runtime, logger: silentLogger });
  await activations.hosted.activate(JSON.stringify(record), [directory]);
  const [key] = await activations.hosted.keys();
  const path = join(directory, `activated-H-1.${keyIdOf(vendorKey)}.attempt`);
  const { pauseMsMin, pauseMsMax } = hostedTiming;
  const pauseAfter = async (agoMs: number, refresh: () => Promise<unknown>): Promise<number | undefined> => {
    writeFileSync(path, JSON.stringify({ atMs: runtime.now() - agoMs, pauseMs: pauseMsMax }));
    await refresh();
    return (JSON.parse(readFileSync(path, 'utf8')) as { pauseMs?: number }).pauseMs;
  };
  const longAgoMs = 2 * refreshTiming.hourMs;
  expect(await pauseAfter(pauseMsMax, () => activations.refresh())).toBe(pauseMsMax);
  expect(await pauseAfter(longAgoMs, () => activations.refresh())).toBeUndefined();
  expect(await pauseAfter(longAgoMs, () => key!.refresh('due'))).toBeUndefined();

  service.answer = { error: { code: 'NEEDS_CLERK', message: 'The seats are moving.' } };
  expect(await pauseAfter(longAgoMs, () => key!.refresh('due'))).toBeLessThanOrEqual(pauseMsMin);
});

test("the key in a variable does not start an old outage's pause again", async () => {
  let nowMs = 0;
  const fetch = () => Promise.resolve(parseHostedRecord(JSON.stringify(record))!);
  const key = new VariableKey('KEY', { ...runtime, monotonic: () => nowMs }, fetch);
  await key.refresh('outdated');
  nowMs += 2 * refreshTiming.hourMs;
  expect(await key.refresh('due')).toMatchObject({ isNew: true });
  expect(await key.refresh('outdated')).toMatchObject({ isNew: true });
});

test("an activation and a variable's first request outlast a bad gateway, and a refresh does not", async () => {
  const { service, activation } = await desk();
  const hasty: Runtime = { ...runtime, setTimer: (ms, ...rest) => runtime.setTimer(ms < 500 ? 0 : ms, ...rest) };
  const options = { vendor, vendorKey, transports, activation, runtime: hasty };
  await using client = createClient(options);
  service.outages = 1;
  await client.activate('KEY');
  service.outages = 1;
  await expect(client.refresh()).rejects.toThrow('status 502');
  await client.deactivate('H-1');

  vi.stubEnv('HOSTING_TEST_LICENSE_KEY', 'KEY');
  await using job = createClient(options);
  service.outages = 1;
  await expect(job.checkout('compare')).rejects.toThrow('"tls://seats.example.com:443"');
  await using impatient = createClient({ ...options, controlWaitMs: 0 });
  service.outages = 1;
  await expect(impatient.checkout('compare')).rejects.toThrow('status 502');
});

test('the key in the variable sends no host id, and stores nothing', async () => {
  const { open, service, directory } = await desk();
  vi.stubEnv('HOSTING_TEST_LICENSE_KEY', ' KEY\n');
  await using client = open();
  await expect(client.checkout('compare')).rejects.toThrow('"tls://seats.example.com:443"');
  expect(service.bodies).toMatchObject([{ key: 'KEY', hosted: true }]);
  expect(service.bodies[0]).not.toHaveProperty('hostId');
  expect(await client.activations()).toEqual([]);
  expect(existsSync(directory)).toBe(false);
});

test('a machine without a host id activates only a hosted key', async () => {
  const { open, service } = await desk();
  const facts = vi.spyOn(thisMachine, 'hostFacts').mockResolvedValue({});
  onTestFinished(() => facts.mockRestore());
  await using client = open();
  expect(await client.activate('KEY')).toMatchObject({ isHosted: true });
  for (const code of ['LICENSE_KEY_WRONG_KIND', 'BAD_REQUEST', 'LICENSE_KEY_UNKNOWN']) {
    service.answer = { error: { code, message: 'The service says so.' } };
    expect(await client.activate('KEY').catch(errorCode)).toBe('HOST_ID_UNKNOWN');
  }
  await expect(client.activate('KEY')).rejects.toThrow('The service says so.');
});

test('hosted seats that fail start no trial, and stop none that has begun', async () => {
  const { open } = await desk();
  const features = [{ name: 'compare', version: '1.0', count: 1, days: 30 }];
  const terms = { vendor, licensee: 'Trial', servers: [], features };
  await using client = open(await signLicense({ terms, id: 'T-1', issuedAt: '2026-01-01T00:00:00Z', privateKeyPem }));
  const source = () => client.withLicense('compare', (grant) => grant.source.kind).catch(errorCode);
  await client.activate('KEY');
  expect(await source()).toBe('ADDRESS_INVALID');
  await client.deactivate('H-1');
  expect(await source()).toBe('trial');
  await client.activate('KEY');
  expect(await source()).toBe('trial');
});

test('a record with any damaged field is refused, or still has safe ones', () => {
  const parse = (change: object) => parseHostedRecord(JSON.stringify({ ...record, ...change }));
  expect(parse({ access: undefined, unknown: 1 })).toMatchObject({ licenseId: 'H-1', access: undefined });
  expect(parse({ licenseId: '../H-1' })).toBeUndefined();
  expect(parse({ addresses: Array(hostedAddressesMax + 1).fill('tls://a:1') })).toBeUndefined();
  const check = (name: string, value: unknown): void => {
    const parsed = parse({ [name]: value });
    if (parsed === undefined) return;
    expect(parsed.licenseId).toMatch(/^[\w.-]+$/);
    expect(parsed.addresses.map((one) => typeof one)).toContain('string');
    if (parsed.access !== undefined) expect(typeof parsed.access.secret).toBe('string');
  };
  fc.assert(fc.property(fc.constantFrom(...Object.keys(record)), fc.jsonValue(), check), { seed: 1 });
});
