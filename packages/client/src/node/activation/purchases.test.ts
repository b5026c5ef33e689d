import { once } from 'node:events';
import { chmodSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { ed25519Scheme, hostBindingOf, keyIdOf, signLicense } from '@lic/core';
import { errorCode, silentLogger } from '@lic/interfaces';
import { expect, onTestFinished, test, vi } from 'vitest';
import { serveTriad } from '../../testing/served-triad.ts';
import { testDirectory } from '../../testing/test-directory.ts';
import { licenseDirectories } from '../setting-locations.ts';
import { createClient } from '../sources/node-client.ts';
import { thisMachine } from '../this-machine.ts';
import type { Attempt } from './attempts.ts';
import { refreshTiming } from './refresh-schedule.ts';

const { publicKey: vendorKey, privateKeyPem } = await ed25519Scheme.generate();
/** The machine's own license directory has nothing of this vendor. */
const vendor = 'purchase-test';
const transports = [(await serveTriad()).network.transport('desk')];
const facts = { machineId: '0123456789abcdef0123456789abcdef' };
const keyId = keyIdOf(vendorKey);

async function recordWith(names: readonly string[], issuedAtMs: number): Promise<object> {
  const features = names.map((name) => ({ name, version: '1.0', count: 1 }));
  const terms = { vendor, licensee: 'Ann', servers: [], features };
  const license = await signLicense({ terms, id: 'D-1', issuedAt: '2026-01-01T00:00:00Z', privateKeyPem });
  const never = { refreshAtMs: Number.MAX_SAFE_INTEGER, urgentAtMs: Number.MAX_SAFE_INTEGER };
  return {
    license,
    licenseId: 'D-1',
    keyId,
    hostId: hostBindingOf(facts),
    licensee: 'Ann',
    token: 't',
    issuedAtMs,
    ...never,
  };
}

/** An activated desktop in a new home, and a service on loopback that sells what the test says. */
async function desktop(logger = silentLogger) {
  const home = testDirectory();
  for (const name of ['HOME', 'XDG_CONFIG_HOME', 'XDG_STATE_HOME', 'APPDATA', 'LOCALAPPDATA']) vi.stubEnv(name, home);
  const spy = vi.spyOn(thisMachine, 'hostFacts').mockResolvedValue(facts);
  // A denied call waits longer for its refresh, so that a slow machine does not fail these tests.
  const timing: { purchaseWaitMs: number } = refreshTiming;
  const patience = vi.spyOn(timing, 'purchaseWaitMs', 'get').mockReturnValue(30_000);
  const service = { bought: ['compare'], paths: [] as unknown[] };
  const server = createServer((request, response) => {
    service.paths.push(request.url);
    if (request.url === '/v1/deactivate') response.end(JSON.stringify({ isReleased: true }));
    else void recordWith(service.bought, service.paths.length).then((record) => response.end(JSON.stringify(record)));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const activation = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = createClient({ vendor, vendorKey, transports, activation, logger });
  onTestFinished(async () => {
    await client.close();
    server.close();
    spy.mockRestore();
    patience.mockRestore();
    vi.unstubAllEnvs();
  });
  await client.activate('KEY');
  const directory = licenseDirectories(vendor)[0]!;
  const path = join(directory, `activated-D-1.${keyId}.attempt`);
  const attempt = (): Attempt => JSON.parse(readFileSync(path, 'utf8')) as Attempt;
  const endPause = (): void => writeFileSync(path, JSON.stringify({ ...attempt(), atMs: 0 }));
  const use = (feature: string): Promise<string> => client.withLicense(feature, () => 'granted').catch(errorCode);
  return { client, server, service, directory, attempt, endPause, use };
}

test('an activated machine gets a seat without asking the service, and none once it is deactivated', async () => {
  const { client, service, use } = await desktop();
  expect(await use('compare')).toBe('granted');
  expect(service.paths).toEqual(['/v1/activate']);
  await client.deactivate('compare');
  expect(service.paths).toEqual(['/v1/activate', '/v1/deactivate']);
  expect(await use('compare')).toBe('SERVERS_NOT_CONFIGURED');
});

test("a product that does not name its activation releases none, since the only one may be another's", async () => {
  const { client, service } = await desktop();
  const listing = { message: expect.stringContaining('D-1 (compare)'), details: { licenseIds: ['D-1'] } };
  const ambiguous = { code: 'ACTIVATION_AMBIGUOUS', ...listing };
  await expect(client.deactivate(undefined as never)).rejects.toMatchObject(ambiguous);
  for (const which of ['merge', 'D-2', 'Compare'])
    await expect(client.deactivate(which)).rejects.toMatchObject({ code: 'NOT_ACTIVATED', ...listing });
  await expect(client.deactivate('')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  expect(service.paths).toEqual(['/v1/activate']);
});

test("a checkout that is cancelled on its way through the sources rejects with the signal's reason", async () => {
  const debug = vi.fn();
  const { client } = await desktop({ ...silentLogger, debug });
  const cancel = new AbortController();
  const reason = new Error('The user has closed the dialog.');
  // The call's first check of the signal passes, and the cancellation follows immediately.
  vi.spyOn(cancel.signal, 'throwIfAborted').mockImplementationOnce(() => cancel.abort(reason));
  await expect(client.checkout('compare', { signal: cancel.signal })).rejects.toBe(reason);
  // The client replaces any error of a cancelled call, so only its log shows what the sources have thrown.
  expect(debug).toHaveBeenCalledWith('checkout failed', expect.objectContaining({ reason: reason.message }));
});

test('a denial fetches a feature that was just bought, which ends the pause', { tags: 'slow' }, async () => {
  const { service, attempt, endPause, use } = await desktop();
  expect(await use('merge')).toBe('UNKNOWN_FEATURE');
  service.bought.push('merge');
  expect(await use('merge')).toBe('UNKNOWN_FEATURE');
  expect(service.paths).toEqual(['/v1/activate', '/v1/refresh']);
  endPause();
  expect(await use('merge')).toBe('granted');
  expect(attempt().pauseMs).toBeUndefined();
});

test('the pause doubles from a minute to an hour while nothing changes, and only activating removes it', {
  tags: 'slow',
}, async () => {
  const { client, attempt, endPause, use } = await desktop();
  const minutes: number[] = [];
  for (let probe = 0; probe < 8; probe++) {
    await use('merge');
    minutes.push(attempt().pauseMs! / refreshTiming.pauseMsMin);
    endPause();
  }
  expect(minutes).toEqual([1, 2, 4, 8, 16, 32, 60, 60]);
  await client.refresh();
  expect(attempt().pauseMs).toBe(refreshTiming.hourMs);
  await client.activate('KEY');
  expect(attempt().pauseMs).toBeUndefined();
});

test("a user who can't remove the record releases nothing", async ({ skip }) => {
  skip(process.platform === 'win32', 'The modes of a directory do not stop Windows.');
  const { client, service, directory } = await desktop();
  const files = readdirSync(directory);
  // No mode stops root, so root poses as a user who owns nothing in a sticky directory.
  const posing = process.geteuid?.() === 0 ? vi.spyOn(process, 'geteuid').mockReturnValue(65_534) : undefined;
  chmodSync(directory, posing ? 0o1777 : 0o555);
  const error = await client.deactivate('compare').catch((cause: unknown) => cause);
  posing?.mockRestore();
  chmodSync(directory, 0o700);
  expect(error).toMatchObject({ code: 'STORE_FAILED', message: expect.stringContaining('Ask an administrator') });
  expect(service.paths).toEqual(['/v1/activate']);
  expect(readdirSync(directory)).toEqual(files);
});

test('a call for a key that is aborted before it begins does not reach the service', async () => {
  const { client, service } = await desktop();
  const signal = AbortSignal.abort(new Error('cancelled'));
  const calls = [client.activate('KEY', { signal }), client.refresh({ signal }), client.deactivate('D-1', { signal })];
  await Promise.all(calls.map((call) => expect(call).rejects.toBe(signal.reason)));
  expect(service.paths).toEqual(['/v1/activate']);
});

test('an activation that is aborted during its request still saves its license', async () => {
  const { client, server } = await desktop();
  await client.deactivate('compare');
  const abort = new AbortController();
  server.prependOnceListener('request', () => abort.abort(new Error('cancelled')));
  await expect(client.activate('KEY', { signal: abort.signal })).rejects.toThrow('cancelled');
  await expect.poll(() => client.activations()).toHaveLength(1);
});
