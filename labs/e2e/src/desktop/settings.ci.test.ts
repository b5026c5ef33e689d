import { dirname } from 'node:path';
import { createClient } from '@lic/client';
import { fileBorrowStore, serversFrom } from '@lic/client/node';
import { lic } from '@lic/command/src/testing/lic.ts';
import { seatClient } from '@lic/common/src/remote/seat-client.ts';
import { ed25519Scheme } from '@lic/core';
import { errorCode, type TransportFactory } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { startTestServer } from '@lic/server/src/test-server/start-test-server.ts';
import { tcp } from '@lic/transport-tcp';
import { afterAll, expect, it, vi } from 'vitest';
import { desktop, sign, vendor } from './desktop.ts';

const features = [{ name: 'cad' }, { name: 'pages', count: 5, metered: 'once' as const }];
/** The vendor of test servers is `test`, so a product of acme finds another vendor there. */
const [server, stopped] = [await startTestServer({ features }), await startTestServer({ features })];
await stopped.stop();
afterAll(() => server.stop());
const [up, down] = [server.servers.join(), stopped.servers.join()];
const trusting = { vendorKey: [vendor.publicKey, server.vendorKey] };
const [trial, seat] = [await sign('TRIAL', { days: 30 }), await sign('SEAT')];
const [ownFile, installed] = ['.config/acme/license-servers.conf', '.config/acme/licenses/a.lic'];

it.for([
  ["another vendor's servers", up],
  ['servers that are down', down],
  ['a mistake', '127.0.0.1:0'],
  ['a missing file', '/nowhere/a.lic'],
])("LIC_SERVERS with %s hides neither the vendor's file nor its directory", async ([, general]) => {
  const { write, start } = await desktop();
  vi.stubEnv('LIC_SERVERS', general);
  write(ownFile, write('seat.lic', seat));
  expect(await start()).toBe('SEAT');
  write(installed, await sign('INSTALLED'));
  expect(await start()).toBe('INSTALLED');
});

const stranger = { vendor: 'globex', privateKeyPem: (await ed25519Scheme.generate()).privateKeyPem };

interface Row {
  readonly general?: string;
  readonly own?: string;
  readonly file?: string;
  readonly options?: object;
}

it.for<readonly [string, Row, fresh: string, begun: string]>([
  ["another vendor's server", { general: up }, 'TRIAL', 'TRIAL'],
  ["another vendor's file", { file: await sign('A', {}, stranger) }, 'TRIAL', 'TRIAL'],
  ['a license of another product', { file: await sign('A', { name: 'cam' }) }, 'TRIAL', 'TRIAL'],
  ['servers that are down', { general: down }, 'NO_SERVER', 'TRIAL'],
  ['a malformed general setting', { general: '7411' }, 'ADDRESS_INVALID', 'TRIAL'],
  ['a changed file', { general: up, file: seat.replace('ü', 'u') }, 'LICENSE_SIGNATURE', 'TRIAL'],
  ["the vendor's own setting", { own: down }, 'NO_SERVER', 'NO_SERVER'],
  [
    "the vendor's untrusted server",
    { general: up, options: { vendor: 'test' } },
    'SERVER_NOT_TRUSTED',
    'SERVER_NOT_TRUSTED',
  ],
])('the trial beside %s', async ([, { general = '', own = '', file, options }, ...expected]) => {
  const { write, start } = await desktop();
  vi.stubEnv('LIC_SERVERS', general).stubEnv('ACME_LICENSE_SERVERS', own);
  if (file !== undefined) write(installed, file);
  const fresh = await start({ trial, ...options });
  await start({ trial, vendor: undefined });
  expect([fresh, await start({ trial, ...options })]).toEqual(expected);
});

it.for(['file', 'server'])('a full %s has a checkout wait, and leaves the trial alone', async (kind) => {
  const { write, open, start } = await desktop();
  await start({ trial });
  vi.stubEnv('LIC_SERVERS', kind === 'file' ? down : up);
  if (kind === 'file') write(installed, seat);
  await using client = open({ trial, ...trusting });
  const first = await client.checkout('cad');
  const next = await client.checkout('cad', { wait: 60_000, failFast: true, onQueued: () => void first.checkin() });
  expect(next.source.kind).toBe(kind);
  expect(await client.checkout('cad', { failFast: true }).catch(errorCode)).toBe('NO_SEATS');
});

it('servers that were down delay later sources only once a minute, unless those fail', async () => {
  const { write, open } = await desktop();
  await using flaky = await startTestServer({ features: [{ name: 'cad', count: 9 }, { name: 'cam' }] });
  vi.stubEnv('LIC_SERVERS', flaky.servers.join());
  write(ownFile, write('seat.lic', await sign('SEAT', { count: 9 })));
  let aheadMs = 0;
  const options = {
    vendorKey: [vendor.publicKey, flaky.vendorKey],
    runtime: { ...runtime, now: () => runtime.now() + aheadMs, monotonic: () => runtime.monotonic() + aheadMs },
  };
  await using patient = open(options);
  await using needy = open(options);
  await flaky.kill();
  for (const client of [patient, needy]) await client.checkout('cad', { failFast: true });
  await flaky.restart();
  expect((await patient.checkout('cad')).source.kind).toBe('file');
  expect((await needy.checkout('cam')).source.kind).toBe('server');
  aheadMs = 60_000;
  expect((await patient.checkout('cad')).source.kind).toBe('server');
});

it('calls that need servers pass over those that are not trusted', async () => {
  const { write, open } = await desktop();
  await using other = await startTestServer({ features });
  vi.stubEnv('LIC_SERVERS', other.servers.join());
  write(ownFile, up);
  await using client = open(trusting);
  expect(await client.consume('pages')).toMatchObject({ left: 4 });
  expect((await client.status()).pools).toHaveLength(2);
  await expect(client.checkout('cam')).rejects.toThrow('Tried: server (SERVER_NOT_TRUSTED), server (UNKNOWN_FEATURE).');
});

it('after servers have failed, a borrow serves, and units are not taken a second time', async () => {
  const { write, open, home } = await desktop();
  const cam = { name: 'cam', borrow: { longestSeconds: 7200, countMax: 1 } };
  await using own = await startTestServer({ features: [...features, cam] });
  vi.stubEnv('ACME_LICENSE_SERVERS', own.servers.join()).stubEnv('LIC_SERVERS', up);
  write(ownFile, write('pages.lic', await sign('PAGES', { name: 'pages', metered: 'once' })));
  await using client = open({ vendorKey: [vendor.publicKey, own.vendorKey], controlWaitMs: 3000 });
  const store = fileBorrowStore(home.at('borrow'));
  await client.borrow('cam', { store, for: 3_600_000 });
  expect(await client.checkout('cam', { orBorrowed: store }).catch(errorCode)).toBe('NO_SEATS');
  await own.kill();
  expect(await client.consume('pages').catch(errorCode)).toBe('NO_SERVER');
  expect((await client.checkout('cam', { orBorrowed: store })).source.kind).toBe('borrow');
});

it('errors name the variable or file of the addresses', async () => {
  const { write, open } = await desktop();
  const file = write(ownFile, down);
  await using client = open({ localLicenses: false });
  await expect(client.checkout('cad', { failFast: true })).rejects.toThrow(`The addresses are from ${file}.`);
  write(ownFile, 'wss://127.0.0.1');
  expect(open).toThrow(file);
  vi.stubEnv('LIC_SERVERS', up);
  const servers = serversFrom({ vendor: 'acme' });
  await using plain = createClient({
    ...server.clientOptions,
    insecure: undefined,
    vendorKey: vendor.publicKey,
    servers,
  });
  await expect(plain.checkout('cad')).rejects.toThrow('from LIC_SERVERS, which ACME_LICENSE_SERVERS would override');
  expect((await lic('consume', 'pages', '--vendor-key', vendor.publicKey)).stderr).toContain('from LIC_SERVERS');
});

it("a command's trial starts beside another vendor's server", async () => {
  const { write } = await desktop();
  vi.stubEnv('LIC_SERVERS', up);
  await using client = await seatClient({ vendorKey: vendor.publicKey, trial: write('trial.lic', trial) });
  expect((await client.checkout('cad')).source.kind).toBe('trial');
});

it('a path opens as people write it', async () => {
  const { write, start } = await desktop();
  const path = write('C# tools, Jörg; Inc/seat.lic', seat);
  write('.config/acme/beside.lic', seat);
  expect(await start({ servers: [dirname(path)] })).toBe('SEAT');
  for (const line of [path, `"${path}", ${down} # ours`, 'beside.lic', './beside.lic', '~/.config/acme/beside.lic']) {
    write(ownFile, Buffer.from(`# Lizenz für cad\r\n${line}\r\n`, 'latin1'));
    expect([line, await start()]).toEqual([line, 'SEAT']);
  }
});

it('an unreachable host that ends in .lic is also reported as a missing file', async () => {
  const { write, open } = await desktop();
  write(ownFile, 'missing.lic');
  const withoutLookups: TransportFactory = (context) => {
    const real = tcp()(context);
    return { ...real, prefetch: undefined, dial: (_, options) => real.dial(down, options) };
  };
  await using client = open({ transports: [withoutLookups] });
  await expect(client.checkout('cad', { failFast: true })).rejects.toThrow('no such file exists');
});
