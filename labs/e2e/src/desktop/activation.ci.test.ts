// What is JavaScript's own about license keys. The conformance suite has the cases of all clients.
import { once } from 'node:events';
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { lic } from '@lic/command/src/testing/lic.ts';
import { ed25519Scheme } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { until } from '@lic/support/waiting';
import { createVirtualWorld } from '@lic/testkit';
import { httpProxy } from '@lic/transport-tcp';
import { expect, it, onTestFinished, vi } from 'vitest';
import { vendor } from './desktop.ts';
import { desktopWithKey } from './key-service.ts';

const directory = '.config/acme/licenses';

/** An activated product, whose timers run only in `advance`. */
async function activated() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('desk');
  const desk = await desktopWithKey(runtime);
  const open = () => desk.open({ activation: desk.activation, runtime });
  const client = open();
  const first = await client.activate(desk.key);
  /** Stops answering. Resolves once the next request has arrived. */
  const hang = async () => (await once(desk.front.removeAllListeners('request'), 'request'))[1] as ServerResponse;
  return { ...desk, open, client, first, runtime, hang, advance: (forMs: number) => world.run({ forMs }) };
}

it.for(['its own refresh', "another program's"])('an idle product extends its seat by %s', async (whose) => {
  const { client, open, first, runtime, advance } = await activated();
  await using product = client;
  await using other = open();
  const grant = await product.checkout('cad');
  for (const days of [2, 4]) {
    runtime.stepWall(2 * dayMs);
    if (whose !== 'its own refresh') await other.refresh();
    await advance(600_000);
    await until('the new end', async () => {
      await advance(100);
      return grant.holds && grant.expiresAt?.getTime() === first.fileEndsAtMs! + days * dayMs;
    });
  }
});

it('a dripping answer has 30 s in all', async () => {
  const { client, hang, advance } = await activated();
  await using product = client;
  const refreshed = product.refresh().catch(String);
  const response = await hang();
  for (const _ of [1, 2, 3]) {
    await new Promise((resolve) => response.write(' ', resolve));
    await advance(10_001);
  }
  expect(await refreshed).toContain('no response within 30 s');
});

it('a signal and closing each end the wait for a refresh immediately', async () => {
  const { client, runtime, hang, home, key } = await activated();
  runtime.stepWall(25 * dayMs);
  const abort = new AbortController();
  const aborted = client.checkout('cad', { signal: abort.signal }).catch(String);
  const waiting = client.checkout('cad').catch(errorCode);
  const hungUp = once(await hang(), 'close');
  abort.abort('enough');
  expect(await aborted).toBe('enough');
  const activating = client.activate(key).catch(errorCode);
  await hang();
  await Promise.all([client.close(), hungUp]);
  expect([await waiting, await activating, await client.refresh().catch(errorCode)]).toEqual([
    'CLOSED',
    'CLOSED',
    'CLOSED',
  ]);
  expect(readdirSync(home.at(directory)).join()).not.toContain('paused');
});

it('a running product recovers 10 s after a failed refresh, and logs no secret', async () => {
  const { client, open, runtime, advance, front, forward, home, key } = await activated();
  await client.close();
  vi.stubEnv('LIC_LOG', home.at('log'));
  await using product = open();
  await product.activate(key);
  const { token } = JSON.parse(readFileSync(home.at(directory, readdirSync(home.at(directory))[0]!), 'utf8')) as {
    token: string;
  };
  runtime.stepWall(35 * dayMs);
  front.removeAllListeners('request').once('request', ({ socket }) => {
    socket.destroy();
    front.on('request', forward);
  });
  for (const forMs of [9000, 1001]) {
    await expect(product.checkout('cad')).rejects.toThrow(/could not be refreshed.* Tried: /);
    await advance(forMs);
  }
  expect((await product.checkout('cad')).holds).toBe(true);
  const log = readFileSync(home.at('log'), 'utf8');
  expect(['could not be refreshed', key, token].map((text) => log.includes(text))).toEqual([true, false, false]);
});

it('a client reads 256 records of a directory', async () => {
  const { client, home, write } = await activated();
  await using product = client;
  renameSync(home.at(directory, readdirSync(home.at(directory))[0]!), home.at(directory, 'activated-z.json'));
  for (let at = 1; at < 256; at++) write(`${directory}/activated-${at}.json`, '');
  expect(await product.activations()).toHaveLength(1);
  write(`${directory}/activated-0.json`, '');
  expect(await product.activations()).toEqual([]);
});

it('wrong options and arguments are refused', async () => {
  const { open, activation } = await desktopWithKey();
  for (const [argument, wrong] of [
    ['activation', { activation: 1 }],
    ['activation', { activation: '' }],
    ['vendor', { vendor: undefined }],
    ['vendorKey', { vendorKey: undefined, insecure: true }],
    ['proxy', { proxy: 'http://127.0.0.1:1' }],
    ['proxy', { activation: undefined, proxy: httpProxy('127.0.0.1:1') }],
  ] as const)
    expect(() => open({ activation, ...wrong })).toThrow(expect.objectContaining({ details: { argument } }));
  await using client = open({ activation });
  for (const call of ['activate', 'activationRequest', 'deactivate'] as const)
    expect(await client[call](null as never).catch(errorCode)).toBe('INVALID_ARGUMENT');
});

it('lic activate needs only the URL and the key', async () => {
  const { activation, key, start, front } = await desktopWithKey();
  const activate = (...args: string[]) => lic('activate', activation, ...args, '--user');
  expect((await activate(key.slice(1))).stderr).toContain('LICENSE_KEY_INVALID');
  expect((await activate(key, '--vendor-key', (await ed25519Scheme.generate()).publicKey)).stderr).toContain(
    'NO_COMMON_VENDOR_KEY',
  );
  expect((await activate(key)).stdout).toMatch(
    /^Activated license \S+ for Ann, paid until .* The license file is valid until /,
  );
  expect(JSON.parse((await activate(key, '--json')).stdout)).toMatchObject({
    licenseId: await start(),
    licensee: 'Ann',
  });
  front.removeAllListeners('request').on('request', (_, response) => response.end('<html>'));
  expect((await activate(key)).stderr).toMatch(/requires you to sign in.*ACTIVATION_UNAVAILABLE/);
});

it.for(['a refresh', 'an admin'])('a product outlives the service with a whole-term file from %s', async (source) => {
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const clock = createVirtualWorld({ seed: 1 }).runtime('desk');
  const { open, home, key, activation, front } = await desktopWithKey(clock);
  await using first = open({ activation, runtime: clock });
  await first.activate(`License key: "${key}".`);
  clock.stepWall(dayMs);
  vi.setSystemTime(clock.now());
  if (source === 'a refresh') {
    const catalog = JSON.parse(readFileSync(home.at('office/catalog.yaml'), 'utf8'));
    writeFileSync(home.at('office/catalog.yaml'), JSON.stringify({ ...catalog, activation: { wholeTerm: true } }));
    await first.refresh();
  } else {
    writeFileSync(home.at('vendor.key'), vendor.privateKeyPem, { mode: 0o600 });
    const office = ['--office', home.at('office')];
    const [{ id }] = JSON.parse((await lic('customers', 'ann', '--json', ...office)).stdout).machines;
    await lic('office', 'file', 'ann', id, '-k', home.at('vendor.key'), '-o', home.at('whole.lic'), ...office);
    await first.install(readFileSync(home.at('whole.lic'), 'utf8'));
  }
  front.removeAllListeners('request').on('request', (_, response: ServerResponse) => response.destroy());
  clock.stepWall(300 * dayMs);
  await using later = open({ activation, runtime: clock });
  expect((await later.checkout('cad')).holds).toBe(true);
});
