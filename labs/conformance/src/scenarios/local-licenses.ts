import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openLicense } from '@lic/client';
import { fileLicenseStore, hostHere } from '@lic/client/node';
import { type LicenseFeature, signLicense, type Terms } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { vendor } from '@lic/support/fake-server';
import { expectEqual, expectError, expectFields, expectThat } from '../runner/expectations.ts';
import type { Player, ProductOptions } from '../runner/player.ts';
import type { Scenario } from '../runner/scenario.ts';
import { strangersKey } from '../servers/vendor-keys.ts';
import { features } from './terms.ts';

const vendorKeys = [vendor.publicKey];

type Changes = Partial<Terms> & { readonly issuedAt?: string; readonly privateKeyPem?: string };

/** A license without servers, by default for one seat of `compare`. */
function sign(id: string, feature: Partial<LicenseFeature> = {}, changes: Changes = {}): Promise<string> {
  const { issuedAt = '2020-01-01T00:00:00Z', privateKeyPem = vendor.privateKeyPem, ...more } = changes;
  const seats = [{ name: 'compare', version: '12.0', count: 1, ...feature }];
  const terms = { vendor: 'acme', licensee: 'Ann', servers: [], features: seats, ...more };
  return signLicense({ terms, id, issuedAt, privateKeyPem });
}

/** A directory with these licenses, and a store. `open` makes a product whose setting is the directory. */
async function machineWith(player: Player, licenses: Readonly<Record<string, string>>) {
  const [directory, licenseStore] = [await player.file('my licenses'), await player.file('licenses.store')];
  const at = (name: string): string => join(directory, name);
  await mkdir(directory);
  for (const [name, text] of Object.entries(licenses)) await writeFile(at(name), text);
  const open = (options: ProductOptions = {}) =>
    player.open({ addresses: [directory], vendorKeys }, { localLicenses: true, licenseStore, ...options });
  return { directory, licenseStore, at, open };
}

/** The rules of docs/reference/local-licenses.md. */
export const localLicenseScenarios: readonly Scenario[] = [
  {
    name: 'local: one product runs as a trial, on a single seat, and on a triad through a kill -9',
    triad: 'exclusive',
    features: { solve: { count: 1 } },
    async play(player, { triad, feature, together }) {
      const name = feature('solve');
      const trial = await sign('TRIAL', { name, days: 30 });
      const { hostId } = await hostHere();
      if (hostId !== undefined) expectEqual('the host id', await player.hostId(), hostId);
      const single = await sign('SINGLE', { name }, hostId === undefined ? {} : { hostId });
      const { at, directory } = await machineWith(player, { 'single.lic': single, 'triad.lic': triad.license });
      const start = (setting: string) => {
        const home = { XDG_STATE_HOME: directory, XDG_CONFIG_HOME: directory, HOME: directory };
        const driver = player.startDriver({ ...home, ACME_LICENSE_SERVERS: setting });
        const trust = { vendorKeys: [...vendorKeys, ...triad.vendorKeys] };
        return player.checkout(trust, name, { driver, localLicenses: true, trial });
      };
      expectFields('the seat', (await start('')).facts, { source: 'trial', licenseId: 'TRIAL' });
      if (process.platform === 'linux')
        expectThat(existsSync(at('acme/license-store/licenses.store')), 'The store is not in its default place.');
      const sourcePath = at('single.lic');
      expectFields('the seat', (await start(sourcePath)).facts, { source: 'file', sourcePath, licenseId: 'SINGLE' });
      const seat = await start(at('triad.lic'));
      expectFields('the seat', seat.facts, { source: 'server' });
      await together(() => triad.killLeader());
      await triad.untilTaken(name, 1);
      await seat.expectKept();
      await seat.checkin();
      await triad.untilTaken(name, 0);
    },
  },
  {
    name: 'local: files come before servers, and a renewal replaces the old file',
    isSlow: true,
    async play(player) {
      const server = await player.fake({ features });
      const { open, at, directory } = await machineWith(player, {
        'a.lic': await sign('ONE', { vendorData: 'old' }),
        'b.LIC': await sign('ONE', { vendorData: 'new' }, { issuedAt: '2021-01-01T00:00:00Z' }),
        'c.lic': await sign('TWO'),
        'd.txt': await sign('THREE'),
      });
      const product = await open({ servers: [server.address, directory] });
      const listed = (await product.features()).map(({ licenseId }) => licenseId);
      expectEqual("the features' licenses", listed, ['ONE', 'TWO', 'EVAL-1', 'EVAL-1']);
      for (const facts of [{ sourcePath: at('b.LIC'), vendorData: 'new' }, { licenseId: 'TWO' }, { source: 'server' }])
        expectFields('the seat', (await product.checkout('compare')).facts, facts);
    },
  },
  {
    name: 'local: a denial lists each source with its reason',
    isSlow: true,
    async play(player) {
      const { open, at, directory } = await machineWith(player, {
        'a.lic': await sign('A', {}, { privateKeyPem: strangersKey.privateKeyPem }),
        'b.lic': await sign('B', { name: 'merge' }),
        'c.lic': await sign('C', { expiresAt: '2020-12-31' }),
        'd.lic': await sign('D', {}, { hostId: 'host:m0123456789abcdef' }),
        'e.lic': await sign('E'),
        'f.lic': 'FEATURE compare acme 12.0',
      });
      const product = await open({ servers: [directory, at('g.lic')], revokedLicenses: ['E'] });
      const { message } = await expectError(product.checkout('compare'), 'EXPIRED');
      const tried = Object.entries({
        'a.lic': 'LICENSE_SIGNATURE',
        'b.lic': 'UNKNOWN_FEATURE',
        'c.lic': 'EXPIRED',
        'd.lic': 'HOST_ID_MISMATCH',
        'e.lic': 'LICENSE_REVOKED',
        'f.lic': 'LICENSE_INVALID',
        'g.lic': 'LICENSE_UNREADABLE',
      }).map(([name, code]) => `${at(name)} (${code})`);
      expectEqual('the sources', message.split(' Tried: ')[1], `${tried.join(', ')}.`);
      const notOptedIn = await open({ servers: [at('e.lic')], localLicenses: undefined });
      await expectError(notOptedIn.checkout('compare'), 'LOCAL_LICENSES_DISABLED');
    },
  },
  {
    name: 'local: a term is either applied or refused by its name, and never ignored',
    isSlow: true,
    async play(player) {
      const { open, licenseStore } = await machineWith(player, {
        'a.lic': await sign('A', { overdraft: 1 }),
        'b.lic': await sign('B', { name: 'merge' }),
      });
      const product = await open();
      const checkout = product.checkout('compare');
      if (await checkout.catch(() => undefined)) {
        expectFields('the seat beyond the count', (await product.checkout('compare')).facts, { licenseId: 'A' });
      } else {
        const { message } = await expectError(checkout, 'LICENSE_TERM_UNSUPPORTED');
        expectThat(/compare.*overdraft|overdraft.*compare/.test(message), `No feature or no term is named: ${message}`);
        expectThat(!existsSync(licenseStore), 'A refused license was recorded.');
      }
      expectFields("the other license's seat", (await product.checkout('merge')).facts, { licenseId: 'B' });
    },
  },
  {
    name: 'local: no outage, missing file, denial or list of features starts the trial',
    isSlow: true,
    async play(player) {
      const [down, trial] = [await player.fake({ features }), await sign('TRIAL', { days: 30 })];
      down.goDown();
      const { open, at, licenseStore } = await machineWith(player, {});
      const checkout = async (entry: string) =>
        (await open({ trial, servers: [entry], controlWaitMs: 500 })).checkout('compare');
      await expectError(checkout(down.address), 'NO_SERVER');
      await expectError(checkout(at('missing.lic')), 'LICENSE_UNREADABLE');
      const product = await open({ trial, servers: undefined });
      const [{ source, expiresAtMs = 0 } = {}] = await product.features();
      expectEqual('the source and days', [source, Math.round((expiresAtMs - Date.now()) / dayMs)], ['trial', 30]);
      await expectError(product.checkout('merge'), 'UNKNOWN_FEATURE');
      await product.close();
      const stored = await readFile(licenseStore, 'utf8').catch(() => '');
      expectThat(!stored.includes('TRIAL'), 'The trial has started.');
    },
  },
  ...[true, false].map(
    (isFirst): Scenario => ({
      name: `local: the first use and the count are shared with a product in JavaScript that starts ${isFirst ? 'later' : 'earlier'}`,
      isSlow: true,
      async play(player) {
        const text = await sign('TRIAL', { days: 30, count: 3 });
        const { open, licenseStore } = await machineWith(player, { 'trial.lic': text });
        const product = await open();
        const early = isFirst ? await product.checkout('compare') : undefined;
        await using other = await openLicense({ text, vendorKey: vendorKeys, store: fileLicenseStore(licenseStore) });
        const grant = await other.checkout('compare', { count: 2 });
        const seat = early ?? (await product.checkout('compare', { count: 3, countMin: 1 }));
        expectFields('the seat', seat.facts, { count: 1, expiresAtMs: grant.expiresAt?.getTime() });
        await expectError(product.checkout('compare'), 'NO_SEATS');
        expectEqual("the other product's checkout", await other.checkout('compare').catch(errorCode), 'NO_SEATS');
        await seat.checkin();
        await other.checkout('compare', { wait: player.trace.timeoutMs });
        const waiter = product.queue('compare', { count: 2 });
        await waiter.untilPosition(1);
        await grant.checkin();
        await (await waiter.seat()).expectKept();
      },
    }),
  ),
  {
    name: 'local: racing clients get exactly the count, with the seat of a killed process',
    isSlow: true,
    async play(player) {
      const text = await sign('SEATS', { count: 3 });
      const { open, licenseStore } = await machineWith(player, { 'seats.lic': text });
      const driver = player.startDriver({});
      await (await open({ driver })).checkout('compare');
      await player.kill(driver);
      await using other = await openLicense({ text, vendorKey: vendorKeys, store: fileLicenseStore(licenseStore) });
      const racers = [other, other, await open(), await open(), await open()];
      const codes = await Promise.all(racers.map((one) => one.checkout('compare').then(() => 'OK', errorCode)));
      expectEqual('the results', codes.sort(), ['NO_SEATS', 'NO_SEATS', 'OK', 'OK', 'OK']);
    },
  },
  {
    name: 'local: a store that is damaged or unreadable is not taken for an empty one',
    isSlow: true,
    async play(player) {
      const { open, licenseStore, directory } = await machineWith(player, { 'a.lic': await sign('A', { days: 30 }) });
      const first = await open();
      await first.checkout('compare');
      await first.close();
      const damaged = (await readFile(licenseStore, 'utf8')).slice(0, -1);
      await writeFile(licenseStore, damaged);
      await expectError((await open()).checkout('compare'), 'LICENSE_STORE_INVALID');
      expectEqual('the store', await readFile(licenseStore, 'utf8'), damaged);
      await expectError((await open({ licenseStore: directory })).checkout('compare'), 'STORE_FAILED');
    },
  },
];
