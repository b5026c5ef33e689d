import { existsSync, readFileSync, rmSync } from 'node:fs';
import { lic } from '@lic/command/src/testing/lic.ts';
import { errorCode } from '@lic/interfaces';
import { spawnSync } from '@lic/support/children';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';
import { desktop, sign, vendor } from './desktop.ts';

const directory = '.config/acme/licenses';
const later = { issuedAt: '2021-01-01T00:00:00Z' };

it("a purchase ends the trial's limits in a running product", async () => {
  const { open, home } = await desktop();
  await using running = open({ trial: await sign('TRIAL', { days: 30 }) });
  const trial = await running.checkout('cad');
  await using other = open();
  await expect(other.checkout('cad')).rejects.toThrow(`put it in ${home.at(directory)}`);
  const text = await sign('A/ü 1', { count: 2 });
  const path = await other.install(Buffer.from(`Dear Ann,\n${text}Best regards`, 'latin1'));
  expect([path, readFileSync(path, 'utf8')]).toEqual([home.at(directory, 'installed-A%2F%C3%BC%201.lic'), text]);
  expect(await running.features()).toMatchObject([{ licenseId: 'A/ü 1' }]);
  expect((await running.checkout('cad', { count: 2 })).source).toEqual({ kind: 'file', path });
  expect(trial.holds).toBe(true);
});

it('a seat stays, and is counted, while its file is renewed and removed', async () => {
  const { open } = await desktop();
  await using client = open();
  const path = await client.install(await sign('A'));
  const first = await client.checkout('cad');
  await client.install(await sign('A', { count: 3 }, later));
  await client.install(await sign('A'));
  expect((await client.checkout('cad', { count: 3, countMin: 1 })).count).toBe(2);
  rmSync(path);
  expect([await client.checkout('cad').catch(errorCode), first.holds]).toEqual(['SERVERS_NOT_CONFIGURED', true]);
  await client.close();
  expect(first.holds).toBe(false);
});

it('nothing is installed unless every license is usable', async () => {
  const { open, home } = await desktop();
  const good = await sign('GOOD');
  for (const [code, text, options] of [
    ['LICENSE_INVALID', good.slice(0, 50)],
    ['LICENSE_INVALID', ' '.repeat(1_250_000)],
    ['LICENSE_SIGNATURE', good.replace('cad', 'cam')],
    ['LICENSE_SIGNATURE', await sign('A', {}, { vendor: 'globex' })],
    ['EXPIRED', await sign('A', { expiresAt: '2020-12-31' })],
    ['HOST_ID_MISMATCH', await sign('A', {}, { hostId: 'host:m0123456789abcdef' })],
    ['LICENSE_REVOKED', '', { revoked: { licenses: ['GOOD'] } }],
    ['LOCAL_LICENSES_DISABLED', '', { localLicenses: false, trial: good }],
    ['INVALID_ARGUMENT', '', { vendor: undefined, trial: good }],
  ] as const) {
    await using client = open(options);
    expect(await client.install(good + text).catch(errorCode)).toBe(code);
  }
  expect(existsSync(home.at(directory))).toBe(false);
});

it('a command finds what lic install has saved', async () => {
  const { write, home } = await desktop();
  const key = ['--vendor-key', vendor.publicKey];
  const file = write('mail.txt', await sign('A', { metered: 'once' }));
  const { stdout } = await lic('install', file, ...key, '--user', '--json');
  expect(JSON.parse(stdout)).toEqual({ file: home.at(directory, 'installed-A.lic') });
  expect(await lic('consume', 'cad', '--vendor', 'acme', '--local-licenses', ...key)).toMatchObject({ code: 0 });
});

it('root installs for all users whatever the umask, or learns why not', async ({ skip }) => {
  skip(spawnSync('unshare', ['--mount', 'true']).status !== 0, 'it needs a mount namespace');
  const { write } = await desktop();
  const script = `mount -t tmpfs -o ro none /etc; umask 077; "$@" || mount -o remount,rw /etc; "$@"
    find /etc/acme -printf '%m '`;
  const command = [inRepository('apps/server/bin/lic.js'), 'install', write('a.lic', await sign('A'))];
  const args = ['--mount', 'sh', '-ec', script, 'sh', process.execPath, ...command, '--vendor-key', vendor.publicKey];
  const { stdout, stderr } = spawnSync('unshare', args, { encoding: 'utf8' });
  expect(stderr).toMatch(/read-only file system.*STORE_FAILED/);
  expect(stdout).toBe('Installed /etc/acme/licenses/installed-A.lic\n755 755 644 ');
});
