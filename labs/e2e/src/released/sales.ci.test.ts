// The office is reached only through public exports, commands and HTTP, which stay whatever becomes of its files.
import { readFile, writeFile } from 'node:fs/promises';
import { createClient } from '@lic/client';
import { lic } from '@lic/command/src/testing/lic.ts';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { keyIdOf } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { composeServer } from '@lic/server/src/daemon/serve.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { askHttp } from '@lic/support/http-client';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { tcp } from '@lic/transport-tcp';
import { ws } from '@lic/transport-ws';
import { Office } from '@lic/vendor';
import { OfficeService } from '@lic/vendor/service';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { unpackLogs } from './packed-logs.ts';
import { servedSince, today } from './releases.ts';
import { activationOf, openDesktop, type SalesAnswers, shopOrders } from './sales.ts';
import { unpackSample } from './sample.ts';

describe.each(servedSince('0.5.0'))('what $version has sold', async (release) => {
  await using sample = await unpackSample(release, 'sales');
  const read = (name: string): Promise<string> => readFile(sample.at(name), 'utf8');
  const { atMs, keys, replacedKey, releasedToken, shopToken, customers }: SalesAnswers = JSON.parse(
    await read('answers.json'),
  );
  const [vendorKey, signer] = [(await read('vendor.pub')).trim(), await read('vendor.key')];
  let copy: TemporaryDirectory;
  /** The URL of today's service on the copy. */
  let url: string;

  beforeEach(async () => {
    vi.setSystemTime(atMs + hourMs / 2);
    copy = await unpackSample(release, 'sales');
    const service = await OfficeService.open(new Office(copy.at('office')), { signers: [signer], version: 'today' });
    const listener = await ws()({ runtime, logger: silentLogger }).listen('ws://127.0.0.1:0', {
      onRequest: service.handle,
      onConnection: (connection) => connection.abort(),
    });
    url = listener.address.replace(/^ws/, 'http');
    return async () => {
      await service.close();
      await listener.close();
      await copy[Symbol.asyncDispose]();
    };
  });

  afterEach(() => {
    vi.useRealTimers();
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
  });

  const succeeds = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await lic(...args);
    expect(code, stdout + stderr).toBe(0);
    return stdout.trim();
  };
  const clerk = (...args: readonly string[]) => succeeds(...args, '--office', copy.at('office'));
  const clerkJson = async (...args: readonly string[]): Promise<unknown> => JSON.parse(await clerk(...args, '--json'));
  const post = async (path: string, body: object, token?: string): Promise<unknown> =>
    (await askHttp(url + path, { body, headers: { connection: 'close' }, ...(token && { token }) })).body;
  const activate = (key: string, machine: string) =>
    post('/v1/activate', activationOf(key, machine, keyIdOf(vendorKey)));
  const refusal = (code: string) => ({ error: { code } });

  it('has the same customers and machines, and derives the same keys', async () => {
    // A copy counts as a restore.
    await clerk('office', 'approve', '--all');
    for (const [name, key] of Object.entries(keys)) {
      expect(await clerkJson('customers', name)).toMatchObject(customers[name]!);
      expect(await clerk('office', 'key', name)).toBe(key);
    }
  });

  it('accepts its keys for desktops, but no replaced one, and counts the taken places', async () => {
    expect(await activate(replacedKey, 'second')).toMatchObject(refusal('LICENSE_KEY_UNKNOWN'));
    expect(await activate(keys.solo, 'second')).toMatchObject(refusal('NEEDS_CLERK'));
    await clerk('office', 'approve', '--all');
    expect(await activate(keys.solo, 'second')).toMatchObject({ licensee: 'solo' });
    expect(await activate(keys.solo, 'third')).toMatchObject(refusal('NO_PLACES'));
    expect(await activate(keys.web, 'first')).toMatchObject({ license: expect.stringContaining('"render"') });
  });

  it('keeps the released machine released', async () => {
    const request = { token: releasedToken, vendorKeys: [keyIdOf(vendorKey)] };
    expect(await post('/v1/refresh', request)).toMatchObject(refusal('MACHINE_RELEASED'));
  });

  it('gives the activated desktop a seat, and refreshes and releases its activation', async () => {
    await using product = await openDesktop(today.library, { directory: copy.path, url, vendorKey });
    expect(await product.checkout('compare')).toMatchObject({ holds: true });
    const [stored] = await product.activations();
    const { licenseId, fileEndsAtMs } = stored!;

    vi.setSystemTime(atMs + 40 * dayMs);
    expect(fileEndsAtMs).toBeLessThan(Date.now());
    expect(await product.refresh()).toMatchObject([{ licenseId }]);
    expect(await product.checkout('merge')).toMatchObject({ holds: true, licenseId });
    expect(await product.activate(keys.solo)).toMatchObject({ licenseId });
    await product.deactivate('compare');
    expect(await clerkJson('customers', 'solo')).toMatchObject({
      machines: [{ name: 'desk', isReleased: true }],
    });
  });

  it('needs a new token for the shop, knows its orders, and lets a clerk accept the waiting one', async () => {
    // A copy counts as a restore.
    expect(await post('/v1/orders', shopOrders.sale, shopToken)).toMatchObject(refusal('ACTIVATION_UNAVAILABLE'));
    const token = await clerk('office', 'shop-token');
    const order = (body: object) => post('/v1/orders', body, token);
    expect(await post('/v1/orders', shopOrders.sale, shopToken)).toMatchObject(refusal('UNAUTHORIZED'));
    expect(await clerkJson('office', 'orders')).toMatchObject({ waiting: [{ order: shopOrders.waiting }] });
    expect(await order(shopOrders.sale)).toMatchObject({ state: 'recorded', key: keys.web });
    expect(await order(shopOrders.dismissed)).toMatchObject({ state: 'ignored' });

    const accepted = await clerkJson('office', 'orders', 'web', '--accept', shopOrders.waiting.reference);
    expect(accepted).toMatchObject({ state: 'recorded' });
    expect(await clerkJson('office', 'orders')).toMatchObject({ waiting: [] });
    const renewal = { type: 'renewal', customer: 'web', reference: 'in-3', until: '2099-12-31' };
    expect(await order(renewal)).toMatchObject({ state: 'recorded' });
    expect(await clerkJson('customers', 'web')).toMatchObject({
      products: [{ product: 'studio', until: '2099-12-31' }],
    });
  });

  it('accepts its keys for servers, and knows the license of one and the registration of the other', async () => {
    expect(await post('/v1/servers/sale', { key: keys.site })).toMatchObject({
      isIssued: true,
      servers: { length: 1 },
    });
    await clerk('office', 'approve', 'pending');
    const pending = await post('/v1/servers/sale', { key: keys.pending });
    expect(pending).toMatchObject({ isIssued: false, servers: { length: 3 } });
  });

  it('starts the server of lic setup, which knows its key and its administrator, and pulls an add-on', async () => {
    await unpackLogs(copy.at('server'));
    // Another test may have the stored port.
    const [path, address] = [copy.at('server/config.yaml'), `tls://127.0.0.1:${await freeBasePort()}`];
    const moved = { listen: [address], servers: [{ name: 'primary', addresses: [address] }] };
    await writeFile(path, stringify({ ...parse(await readFile(path, 'utf8')), ...moved }));
    const server = await composeServer(await readServerConfig(path), { isNew: false, logger: silentLogger });
    await using _running = { [Symbol.asyncDispose]: () => server.stop() };
    await server.start();

    // The command sets this variable, which must not outlast the test.
    vi.stubEnv('UV_THREADPOOL_SIZE', undefined);
    // Repeating the set-up waits for the server, and saves the new URL of the service.
    expect(await succeeds('setup', url, keys.site, '--dir', copy.at('server'))).toContain('exists and was not changed');
    const identity = { user: 'ann', host: 'desk' };
    await using product = createClient({ servers: [address], transports: [tcp()], vendorKey, identity });
    expect(await product.checkout('compare', { count: 25 })).toMatchObject({ holds: true });
    await clerk('issue', 'site', '--add', 'studio=5', '-k', copy.at('vendor.key'));
    await succeeds('license', 'pull', '--dir', copy.at('server'));
    expect(await product.checkout('compare', { count: 5 })).toMatchObject({ holds: true });
    const access = ['--servers', address, '--vendor-key', vendorKey, '--token-file', copy.at('server/admin.secret')];
    expect(await succeeds('admin', 'list', ...access)).toContain('olga');
  });
});
