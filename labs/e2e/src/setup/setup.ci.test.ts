import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { execFileAsync } from '@lic/support/children';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess, licCommand, RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { Office, Sales } from '@lic/vendor';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { follow } from '../advice/follow.ts';
import { Vendor } from './vendor.ts';

const ready = 'Ctrl-C stops it';
let vendor: Vendor;
let site: TemporaryDirectory;
let port: number;

beforeEach(async () => {
  [vendor, site, port] = await Promise.all([Vendor.make('acme'), TemporaryDirectory.make(), freeBasePort()]);
  await vendor.serve();
});
afterEach(async () => {
  for (const part of [vendor, site]) await part[Symbol.asyncDispose]();
});

const address = (rank: number) => `127.0.0.1:${port + 10 * (rank - 1)}`;
const single = (key: string, dir = 'one') => ['setup', vendor.url, key, '--dir', site.at(dir), '--as', address(1)];
const member = (key: string, rank: number, dir = `lic${rank}`) => [
  ...['setup', vendor.url, key, '--dir', site.at(dir)],
  ...['--servers', [1, 2, 3].map(address).join(), '--as', address(rank)],
];
const ask = (...args: string[]) =>
  runLic([...args, '--servers', `tls://${address(1)}`, '--vendor-key', vendor.directory.at('vendor.pub')]);
const status = async () => JSON.parse((await ask('status', '--json')).stdout);
const pull = (dir = 'one') => runLic(['license', 'pull', '--dir', site.at(dir)]);
const failure = (code: number, text: string) => ({ code, stderr: expect.stringContaining(text) });

it('sets up a triad despite a replaced machine, Ctrl-C and a crash of the service, and only one', async () => {
  const key = await vendor.sell('example');
  await using wrong = new LicProcess(...member(key, 1, 'wrong'));
  await wrong.line(`Waiting for ${address(2)}, ${address(3)}.`);
  expect(await runLic(single(key))).toMatchObject(failure(2, 'Another machine has registered with --servers'));
  await using interrupted = new LicProcess(...member(key, 1));
  await wrong.line('REGISTRATION_REPLACED');
  await interrupted.stop('SIGINT');
  await using first = new LicProcess(...member(key.toLowerCase(), 1));
  await using second = new LicProcess(...member(key, 2));
  for (const one of [first, second]) await one.line(`Waiting for ${address(3)}.`);
  await vendor.crash();
  await first.line('Still trying');
  await vendor.serve();
  await using third = new LicProcess(...member(key, 3));
  for (const one of [first, second, third]) await one.line(ready);

  const { stdout: commandLine } = await execFileAsync('ps', ['-ww', '-o', 'args=', '-p', String(third.pid)]);
  expect(commandLine).toContain(`setup ${vendor.url} *** --dir`);
  expect(commandLine).not.toContain(key);
  expect(await status()).toMatchObject({ open: true, pools: [{ count: 25 }] });
  const admins = await ask('admin', 'list', '--json', '--token-file', site.at('lic1/admin.secret'));
  expect(JSON.parse(admins.stdout).administrators).toHaveLength(1);
  await using late = new LicProcess(...single(key, 'wrong').with(-1, address(4)), '--replaces', address(1));
  await late.line('The request was sent');
  expect(existsSync(site.at('wrong/license.lic'))).toBe(false);

  await vendor.run('issue', 'example', '--add', 'studio=5');
  expect(await Promise.all(['lic1', 'lic2', 'lic3'].map(pull))).toMatchObject([{ code: 0 }, { code: 0 }, { code: 0 }]);
  expect(await status()).toMatchObject({ pools: [{ count: 30 }] });
  expect(await third.stop('SIGINT')).toBe(0);
});

it('registers nothing while a port is taken, and keeps the wait after a wiped disk', async () => {
  const key = await vendor.sell('example');
  const occupant = createServer().listen(port + 1, '127.0.0.1');
  await once(occupant, 'listening');
  // The key may also come from standard input.
  const refused = await runLic(single('-'), {}, `${key}\n`).finally(() => occupant.close());
  expect(refused).toMatchObject({ code: 2, stdout: expect.stringContaining('the port is in use') });
  const starts: [string[], boolean][] = [
    [[], true],
    [['data'], false],
    [['data', 'config.yaml', 'setup.json', 'license.lic'], false],
  ];
  for (const [wiped, open] of starts) {
    for (const name of wiped) await rm(site.at('one', name), { recursive: true });
    await using server = new LicProcess(...single(key));
    await server.line(ready);
    expect(await status()).toMatchObject({ open });
    expect(server.lines.join().includes('73 s')).toBe(!open);
  }
  for (const name of ['setup.json', 'license.lic']) await rm(site.at('one', name));
  expect(await runLic(single(key))).toMatchObject(failure(2, 'repair or remove it'));
});

it('keeps the wait for a license that supersedes another', async () => {
  await using server = new LicProcess(...single(await vendor.sell('example', '--supersedes', 'old-1', '--yes')));
  await server.line(ready);
  expect(await status()).toMatchObject({ open: false });
});

it('writes a request without a way to the vendor, and finishes with the answer', async () => {
  const key = await vendor.sell('example');
  await vendor.crash();
  await using asking = new RunningProcess('sh', '-c', 'cd "$0" && exec "$@"', site.path, ...licCommand, ...single(key));
  expect(await asking.ended()).toBe(1);
  const [request, answer] = [site.at('lic-request-1.json'), site.at('lic-answer.json')];
  expect((await stat(request)).mode & 0o777).toBe(0o600);
  await vendor.serve();
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: await readFile(request) };
  await writeFile(answer, await (await fetch(`${vendor.url}/v1/servers/register`, post)).text());
  await vendor.crash();

  expect(await runLic([...single(key), '--answer', request])).toMatchObject(failure(2, 'is not the answer'));
  expect((await runLic([...single(key, 'other'), '--answer', answer])).code).not.toBe(0);
  await using server = new LicProcess(...single(key), '--answer', answer, '--json');
  await server.line('{"changed":true,');
  expect(await status()).toMatchObject({ open: false, pools: [{ count: 25 }] });
  const repeated = await runLic([...single(key), '--json']);
  expect(repeated.code).toBe(0);
  expect(JSON.parse(repeated.stdout)).toEqual({
    changed: false,
    config: expect.stringContaining(site.at('one')),
    servers: [`tls://${address(1)}`],
  });
  expect(JSON.parse((await runLic([...single(key), '--json', '--pull'])).stdout)).toMatchObject({ changed: true });
});

it('lets a server from a file pull, and leaves a loss to the administrator', { tags: 'long' }, async () => {
  const [request, license, config] = [site.at('request.json'), site.at('acme.lic'), site.at('one/lic.yaml')];
  await runLic(['request', '--identity', site.at('one'), '--address', `tls://${address(1)}`, '-o', request]);
  await vendor.run('issue', 'example', '--request', request, '--product', 'studio=25', '--for', '1y', '-o', license);
  await runLic(['init', '-c', config, '--license', license, '--vendor-key', vendor.directory.at('vendor.pub')]);
  await using server = new LicProcess('serve', '-c', config, '--new', '--json');
  await server.line('"ready"');
  await until('a quorum', async () => (await status()).open === true);
  expect(await pull()).toMatchObject(failure(2, 'Run `lic setup'));

  const [sales, yaml] = [new Sales(new Office(vendor.directory.path)), await readFile(config, 'utf8')];
  expect(await runLic(single(await sales.key('example')))).toMatchObject({ code: 0 });
  expect(await readFile(config, 'utf8')).toBe(yaml);
  expect(existsSync(site.at('one/admin.secret'))).toBe(false);
  await sales.key('example', { replace: true });
  await vendor.run('issue', 'example', '--reduce', 'studio=5', '--yes');
  const held = await pull();
  expect(held).toMatchObject(failure(2, '20 seats instead of 25'));
  const [due = 'no time'] = /The server will load it automatically on \S+ UTC/.exec(held.stderr) ?? [];
  const pulled = site.at('one/data/pulled.lic');
  await server.stop('SIGTERM');
  await using _restarted = new LicProcess('serve', '-c', config);
  await until('the notice', async () => (await ask('status')).stdout.includes(`has fewer seats. ${due}`));
  expect(await status()).toMatchObject({ pools: [{ count: 25 }] });

  const [, advised = ''] = /Preview it with: .*?(license add .*) --dry-run/.exec(held.stderr) ?? [];
  const load = async () => expect(await runLic([...advised.split(' '), '--yes'])).toMatchObject({ code: 0 });
  const lic = (...args: string[]) => (args[0] === 'status' ? ask(...args) : runLic(args));
  await follow({ lic, until }, 'LICENSE_NOT_LOADED', { 'lic license pull': { exitCode: 2, after: load } });
  expect(await pull()).toMatchObject({ code: 0, stdout: expect.stringContaining('up to date') });
  expect(existsSync(pulled)).toBe(false);
  await vendor.run('issue', 'example', '--cancel', '--yes');
  expect(await pull()).toMatchObject(failure(1, 'SALE_ENDED'));
  expect(await status()).toMatchObject({ pools: [{ count: 20 }] });
});

it('lets a running server pull a renewal automatically once a repeated set-up has turned that on', {
  tags: 'long',
}, async () => {
  const key = JSON.parse(await vendor.run('sell', 'example', '--product', 'studio=25', '--for', '2d')).key;
  await using server = new LicProcess(...single(key), '--no-pull');
  await server.line(ready);
  expect(server.lines.join()).toContain('does not pull renewals automatically');
  expect((await ask('status')).stdout).toMatch(/run `lic license pull --dir \S+` on a server.*FEATURE_ENDING/);
  const office = ['--office', vendor.directory.path, '-k', vendor.directory.at('vendor.key')];
  expect((await runLic(['issue', 'example', '--renew', '1y', ...office])).stdout).toContain(': lic license pull');

  expect((await runLic(single(key))).stdout).toContain('does not pull renewals automatically');
  expect((await runLic([...single(key), '--pull'])).stdout).toContain('pulls renewals from the vendor automatically');
  await server.line('a license was pulled from the vendor');
  expect((await ask('status')).stdout).not.toContain('FEATURE_ENDING');

  await writeFile(site.at('one/data/pull-failures'), '20\n');
  const lic = (...args: string[]) => (args[0] === 'status' ? ask(...args) : runLic(args));
  await follow({ lic, until }, 'LICENSE_PULL_FAILING', { 'lic license pull': { shows: 'up to date' } });
});
