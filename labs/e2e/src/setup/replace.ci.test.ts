import { existsSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Vendor } from './vendor.ts';

const [ready, withVendor] = ['Ctrl-C stops it', 'The request was sent'];
let vendor: Vendor;
let site: TemporaryDirectory;
let port: number;
let key: string;

beforeEach(async () => {
  [vendor, site, port] = await Promise.all([Vendor.make('acme'), TemporaryDirectory.make(), freeBasePort()]);
  await vendor.serve();
  key = await vendor.sell('example');
});
afterEach(async () => {
  for (const part of [vendor, site]) await part[Symbol.asyncDispose]();
});

const address = (n: number) => `127.0.0.1:${port + 4 * (n - 1)}`;
const line = (n: number, list: readonly number[]) => [
  ...['setup', vendor.url, key, '--dir', site.at(`lic${n}`)],
  ...['--servers', list.map(address).join(), '--as', address(n)],
];
const ask = (n: number, ...args: string[]) =>
  runLic([...args, '--servers', `tls://${address(n)}`, '--vendor-key', vendor.directory.at('vendor.pub')]);
const requests = async () => JSON.parse(await vendor.run('office', 'orders')).serverRequests;
const decide = async (how: string) => vendor.run('office', 'orders', 'example', how, (await requests())[0].reference);

it('replaces a dead server with the line of the first set-up, once the vendor and an administrator agree', {
  tags: 'long',
  timeout: 300_000,
}, async () => {
  await using first = new LicProcess(...line(1, [1, 2, 3]));
  await using second = new LicProcess(...line(2, [1, 2, 3]));
  await using third = new LicProcess(...line(3, [1, 2, 3]));
  for (const one of [first, second, third]) await one.line(ready);
  await first.stop('SIGKILL');

  expect(await runLic(line(4, [1, 2, 3]))).toMatchObject({ code: 2, stderr: expect.stringContaining('--replaces') });
  const replacing = [...line(4, [1, 2, 3]), '--replaces', address(1)];
  await using declined = new LicProcess(...replacing);
  await declined.line(withVendor);
  await decide('--dismiss');
  await declined.line('The vendor declined');
  await using interrupted = new LicProcess(...replacing);
  await interrupted.line(withVendor);
  await vendor.crash();
  await interrupted.line('Still trying');
  await vendor.serve();
  await decide('--accept');
  await interrupted.line('Waiting to join');
  await interrupted.stop('SIGINT');

  await using fourth = new LicProcess(...replacing);
  const printed = /license admit \S+/.exec(await fourth.line('license admit'))?.[0] ?? '';
  const admit = [...printed.split(' '), '--dir', site.at('lic2')];
  expect(await runLic(['license', 'pull', '--dir', site.at('lic2')])).toMatchObject({ code: 2 });
  expect(await runLic(admit)).toMatchObject({ code: 2, stdout: expect.stringContaining(`primary at ${address(4)}`) });
  const admitted = await runLic([...admit, '--yes']);
  expect(admitted).toMatchObject({ code: 0, stdout: expect.stringContaining('name: primary') });

  // It joins over its own connections, so the restarts keep the quorum.
  await fourth.line(ready);
  expect(fourth.lines.join()).not.toContain('was not applied');
  const addresses = (await fourth.line('addresses: [')).trim();
  const restart = async (survivor: LicProcess, config: string) => {
    await writeFile(config, (await readFile(config, 'utf8')).replace(/addresses: .*/, addresses));
    await survivor.stop('SIGINT');
    return new LicProcess('serve', '-c', config, '--json');
  };
  await using secondAgain = await restart(second, site.at('lic2/config.yaml'));
  await secondAgain.line('"ready"');
  await using thirdAgain = await restart(third, site.at('lic3/config.yaml'));
  await thirdAgain.line('"ready"');
  const list = [4, 2, 3].map((n) => `tls://${address(n)}`).join();
  const shown = async () => (await ask(2, 'status')).stdout;
  await expect.poll(shown, { timeout: 60_000 }).toContain('In sync');
  expect(await shown()).toContain(`ACME_LICENSE_SERVERS=${list}`);
  const admins = await ask(4, 'admin', 'list', '--json', '--token-file', site.at('lic1/admin.secret'));
  expect(JSON.parse(admins.stdout).administrators).toHaveLength(1);
  expect(existsSync(site.at('lic4/admin.secret'))).toBe(false);

  // A server that has lost its identity key keeps its address, so nothing is asked, and no configuration changes.
  await fourth.stop('SIGINT');
  await rm(site.at('lic4/identity.key'));
  await using rekeyed = new LicProcess(...line(4, [4, 2, 3]));
  await rekeyed.line(withVendor);
  await decide('--accept');
  const next = /license admit \S+/.exec(await rekeyed.line('license admit'))?.[0] ?? '';
  expect(await runLic([...next.split(' '), '--dir', site.at('lic3'), '--yes'])).toMatchObject({ code: 0 });
  await rekeyed.line(ready);
  expect(rekeyed.lines.join()).not.toContain('update this "servers" entry');
});

it('grows a single server into a triad with all its data, once that server has stopped', {
  tags: 'long',
  timeout: 300_000,
}, async () => {
  await using single = new LicProcess(...line(1, [1]));
  await single.line(ready);
  const secret = ['--token-file', site.at('lic1/admin.secret')];
  await writeFile(site.at('policy.yaml'), 'policy: 1\nfeatures: { compare: { exclude: [{ user: mallory }] } }\n');
  expect(await ask(1, 'policy', 'apply', site.at('policy.yaml'), ...secret)).toMatchObject({ code: 0 });
  const record = (await ask(1, 'report', '--acts', ...secret)).stdout;
  // The old machine is not the first in the list.
  await using first = new LicProcess(...line(1, [2, 1, 3]));
  await using second = new LicProcess(...line(2, [2, 1, 3]));
  await using third = new LicProcess(...line(3, [2, 1, 3]));
  for (const one of [first, second, third]) await one.line(withVendor);
  expect(second.lines.join()).toContain(`Its data is carried over from ${address(1)}`);
  expect((await requests())[0].reasons.join()).toMatch(/remains valid.*borrowed can be granted a second time/);
  await decide('--accept');
  for (const one of [first, second, third]) await one.line(`stop the old server at ${address(1)}`);
  await single.stop('SIGKILL');
  for (const one of [first, second, third]) await one.line(ready);

  const status = JSON.parse((await ask(2, 'status', '--json')).stdout);
  expect(status).toMatchObject({ quorum: true, open: false, pools: [{ count: 25 }], servers: { length: 3 } });
  expect((await readdir(site.at('lic1/data'))).join()).toContain('former-');
  expect((await ask(3, 'policy', 'show', ...secret)).stdout).toContain('mallory');
  expect(record).toContain('policy');
  expect((await ask(3, 'report', '--acts', ...secret)).stdout).toContain('policy');
  expect(await ask(3, 'report', 'verify', ...secret)).toMatchObject({ code: 0 });
});
