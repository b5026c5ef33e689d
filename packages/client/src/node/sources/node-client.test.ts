import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ed25519Scheme, signLicense } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { type Holder, updateLicense } from '../../standalone/license-store.ts';
import { serveTriad } from '../../testing/served-triad.ts';
import { testDirectory } from '../../testing/test-directory.ts';
import { fileLicenseStore } from '../file-stores.ts';
import { directoryFilesMax } from './license-files.ts';
import { createClient } from './node-client.ts';
import { parseSetting } from './setting.ts';
import { defaultStorePath } from './store-path.ts';

const dayMs = 86_400_000;
const { publicKey: vendorKey, privateKeyPem } = await ed25519Scheme.generate();
const terms = {
  vendor: 'acme',
  licensee: 'Ann',
  servers: [],
  features: [{ name: 'compare', version: '12.0', count: 1, days: 30 }],
};
const trial = await signLicense({ terms, id: 'T-1', issuedAt: '2026-01-01T00:00:00Z', privateKeyPem });
const transports = [(await serveTriad()).network.transport('desk')];

/** A product with a trial, whose clock stands at 2026-01-01. */
function machine() {
  const directory = testDirectory();
  const [licenseStore, runtime] = [join(directory, 'store'), createVirtualWorld({ seed: 1 }).runtime('desk')];
  return {
    directory,
    runtime,
    open: (options: object = {}) => createClient({ vendorKey, transports, trial, licenseStore, runtime, ...options }),
    /** As a client of another language would. */
    setHolders: (holders: Record<string, Holder>) =>
      updateLicense(fileLicenseStore(licenseStore), 'acme T-1', async ({ ledger, shared }) => ({
        ledger,
        shared: shared && { ...shared, holders },
      })),
  };
}

test('a trial starts with its first seat, and then refuses a clock that is set back', async () => {
  const { open, runtime } = machine();
  await using client = open();
  await expect(client.checkout('merge')).rejects.toMatchObject({
    details: { sources: [{ kind: 'trial', code: 'UNKNOWN_FEATURE' }] },
  });
  runtime.stepWall(10 * dayMs);
  expect((await client.checkout('compare')).expiresAt).toEqual(new Date('2026-02-10'));
  runtime.stepWall(-5 * dayMs);
  expect(await client.checkout('compare').catch(errorCode)).toBe('CLOCK_SET_BACK');
});

test('a client of another language can reclaim a seat, and keeps it for its hold', async () => {
  const { open, runtime, setHolders } = machine();
  await using client = open();
  const grant = await client.checkout('compare');
  const seats = [{ feature: 'compare', version: '11.0', count: 1 }];
  await setHolders({ other: { user: 'bob', host: 'desk', seenMs: runtime.now(), seats } });
  runtime.stepWall(72_999);
  expect(await client.checkout('compare').catch(errorCode)).toBe('NO_SEATS');
  expect(grant.ended).toEqual({ code: 'reclaimed' });
  runtime.stepWall(1);
  expect((await client.checkout('compare')).holds).toBe(true);
});

test('a local seat keeps the process alive, as a seat of servers does', async () => {
  const { open, runtime } = machine();
  const setTimer = vi.spyOn(runtime, 'setTimer');
  await using client = open();
  const grant = await client.checkout('compare');
  expect(setTimer.mock.lastCall?.[2]).toEqual({ keepAlive: true });
  await grant.checkin();
  expect(setTimer.mock.lastCall?.[2]).toEqual({ keepAlive: false });
});

test('a local seat is taken again', async () => {
  const { open, setHolders } = machine();
  await using client = open({ retake: true });
  const grant = await client.checkout('compare');
  const resumed = new Promise((resolve) => grant.on('resumed', resolve));
  await setHolders({});
  await client.checkout('merge').catch(errorCode);
  await resumed;
  expect(grant).toMatchObject({ holds: true, ended: undefined, source: { kind: 'trial' } });
  await client.close();
  expect(grant.ended).toEqual({ code: 'checkedIn' });
});

test('mistakes get clear errors', async () => {
  const { open, directory } = machine();
  for (const wrong of [
    { trial: 'trial.lic' },
    { trial: undefined },
    { localLicenses: 'no' },
    { servers: [1] },
    { local: 1 },
  ])
    expect(() => open(wrong)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }));
  expect(await open().status().catch(errorCode)).toBe('SERVERS_NOT_CONFIGURED');
  await expect(open({ servers: directory }).features()).rejects.toThrow('found 0');
  for (let at = 0; at <= directoryFilesMax; at++) writeFileSync(join(directory, `${at}.lic`), '');
  expect(await open({ servers: directory }).features().catch(errorCode)).toBe('LICENSE_UNREADABLE');
});

test('a bare file name is a path in any case, if the file exists', () => {
  const before = process.cwd();
  process.chdir(testDirectory());
  try {
    writeFileSync('SEAT.LIC', '');
    expect(parseSetting('SEAT.LIC, host.lic')).toEqual({ addresses: ['tls://host.lic:7411'], paths: ['SEAT.LIC'] });
  } finally {
    process.chdir(before);
  }
});

test('a setting keeps its paths and addresses apart, in their order', () => {
  const entry = fc.stringMatching(/^((\/|\.\/|C:\\)[a-z @:]{0,9}x|tls:\/\/[a-z]{1,9}:7411)$/);
  const property = fc.property(fc.uniqueArray(entry), fc.constantFrom(',', ' ; ', ' # /x\r\n'), (entries, between) => {
    const addresses = entries.filter((one) => one.startsWith('tls'));
    expect(parseSetting(entries.join(between))).toEqual({
      addresses,
      paths: entries.filter((one) => !addresses.includes(one)),
    });
  });
  fc.assert(property, { seed: 1 });
});

test.for([
  ['linux', '/var/lib', '/home/ann/.local/state'],
  ['darwin', '/Library/Application Support', '/home/ann/Library/Application Support'],
  ['win32', 'C:/ProgramData', 'D:/Local'],
] as const)("the store on %s is the machine's if its directory exists", ([platform, ...bases]) => {
  const env = { HOME: '/home/ann', LOCALAPPDATA: 'D:\\Local' };
  const paths = [true, false].map((exists) => defaultStorePath('acme', { platform, env }, () => exists));
  expect(paths.map((path) => path.replaceAll('\\', '/'))).toEqual(
    bases.map((base) => `${base}/acme/license-store/licenses.store`),
  );
});
