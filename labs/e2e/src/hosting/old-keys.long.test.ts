// The commands accept the keys that imported customers had in another license system.
import { readFile } from 'node:fs/promises';
import { freeBasePort } from '@lic/support/free-ports';
import { HostingVendor } from '@lic/support/hosting-vendor';
import { LicProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { Office, Sales } from '@lic/vendor';
import { carryOutImport, planImport } from '@lic/vendor/internal';
import { expect, it } from 'vitest';

const features = [{ name: 'compare', version: '1', count: 2 }];
const success = (text: string) => ({ code: 0, stdout: expect.stringContaining(text) });

async function importCustomer(vendor: HostingVendor, kind: 'hosted' | 'servers', key: string): Promise<Sales> {
  const office = new Office(vendor.office);
  const row = { line: 2, customer: 'example', licensee: 'Test', product: 'studio', seats: 1, until: null, kind, key };
  await carryOutImport(office, await planImport(office, [row]));
  return new Sales(office);
}

it('takes hosted seats with an old key that begins as a personal key does', async () => {
  await using vendor = await HostingVendor.start(features);
  const key = 'LIC-USER-K7QX92MD-PL4WZT8B';
  const sales = await importCustomer(vendor, 'hosted', key);
  const home = vendor.directory.at('home');
  const user = { HOME: home, XDG_STATE_HOME: `${home}/state`, XDG_CONFIG_HOME: `${home}/config` };
  const job = { ...user, LIC_ACTIVATION: vendor.officeUrl, ACME_LICENSE_KEY: key };

  const run = ['run', '--feature', 'compare', '--', 'echo', 'granted'];
  expect(await runLic(run, job)).toMatchObject(success('granted'));
  expect(await runLic(['activate', vendor.officeUrl, key, '--user'], user)).toMatchObject(success('hosted seats'));
  const { adminSecret = '' } = await sales.adminSecret('example');
  const administrator = { ...job, LIC_ADMIN_TOKEN: adminSecret };
  expect(await runLic(['login'], administrator)).toMatchObject(success('is signed in'));
  const refused = await runLic(['login'], { ...administrator, ACME_LICENSE_KEY: `${key}2` });
  expect(refused.stderr).toContain('ACME_LICENSE_KEY has a personal key');
});

it('sets up a server with an old key, and neither prints nor stores that key', async () => {
  await using vendor = await HostingVendor.withoutHosting(features);
  const oldKey = 'K7QX 92MD PL4W ZT8B';
  const ownKey = await (await importCustomer(vendor, 'servers', oldKey)).key('example');

  const site = vendor.directory.at('site');
  const options = ['--dir', site, '--as', `127.0.0.1:${await freeBasePort()}`];
  const setup = (key: string) => ['setup', vendor.officeUrl, key, ...options];
  expect((await runLic(setup(`U${ownKey.slice(1)}`))).stderr).toContain('typo');
  await using server = new LicProcess(...setup(oldKey));
  await server.line('Ctrl-C stops it');
  expect(server.lines.join() + (await readFile(`${site}/setup.json`, 'utf8'))).not.toContain('K7QX');
  expect(await runLic(setup(ownKey))).toMatchObject(success('exists and was not changed'));
});
