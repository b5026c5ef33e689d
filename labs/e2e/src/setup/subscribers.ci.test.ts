import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { runtime } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import { callVendor } from '@lic/setup/src/by-key/vendor-calls.ts';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess, licCommand, RunningProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { Office, type Order, parseRequest, Sales } from '@lic/vendor';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Vendor } from './vendor.ts';

const ready = 'Ctrl-C stops it';
const long = { tags: 'long', timeout: 400_000 };
let vendor: Vendor;
let site: TemporaryDirectory;
let port: number;

beforeEach(async () => {
  [vendor, site, port] = await Promise.all([Vendor.make('acme'), TemporaryDirectory.make(), freeBasePort()]);
});
afterEach(async () => {
  for (const part of [vendor, site]) await part[Symbol.asyncDispose]();
});

const address = (n: number) => `127.0.0.1:${port + 4 * (n - 1)}`;
const line = (key: string, n: number, list: readonly number[]) => [
  ...['setup', vendor.url, key, '--dir', site.at(`lic${n}`)],
  ...['--servers', list.map(address).join(), '--as', address(n)],
];
const ask = (...args: string[]) =>
  runLic([...args, '--servers', `tls://${address(1)}`, '--vendor-key', vendor.directory.at('vendor.pub')]);
const status = async () => JSON.parse((await ask('status', '--json')).stdout);

/** A period of `studio`, which has 7 days of grace. Its days count from today. */
function period(seats: number, from: number, to: number): Partial<Order> {
  const date = (days: number): string => new Date(runtime.now() + days * dayMs).toISOString().slice(0, 10);
  const paid = { products: { studio: seats }, from: date(from), until: date(to), mayReduce: true };
  return { reference: `invoice${from}`, period: { type: 'paid', ...paid } };
}

const officeOn = (day: number): Office =>
  new Office(vendor.directory.path, { runtime: { ...runtime, now: () => runtime.now() + day * dayMs } });

async function issueOn(day: number, order: Partial<Order>): Promise<string> {
  const signer = await readFile(vendor.directory.at('vendor.key'), 'utf8');
  return (await officeOn(day).issue({ customer: 'old', ...order }, { signer, confirmed: true })).text;
}

async function requestOf(n: number) {
  const file = site.at(`request-${n}.json`);
  await runLic(['request', '--identity', site.at(`lic${n}`), '--address', `tls://${address(n)}`, '-o', file]);
  return parseRequest(await readFile(file, 'utf8'));
}

/** Runs the first `lic license admit` of a printed text on the first server, and returns its output. */
async function admit(printed: string): Promise<string> {
  const key = /license admit ([\w:-]+)/.exec(printed)?.[1] ?? '';
  const { code, stdout, stderr } = await runLic(['license', 'admit', key, '--dir', site.at('lic1'), '--yes']);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

/** Sells 20 seats for 30 days on an earlier day. Returns the lines that set up its servers, from the vendor's answer. */
async function subscribeOn(day: number, list: readonly number[]): Promise<string[][]> {
  await vendor.serve();
  const { key } = await new Sales(officeOn(day)).sell({ customer: 'old', ...period(20, day, day + 29) });
  const requests = await Promise.all(list.map(requestOf));
  const vendorKey = (await readFile(vendor.directory.at('vendor.pub'), 'utf8')).trim();
  const issued = { customer: 'old', license: await issueOn(day, { requests }), vendorKey, isFirst: false };
  await writeFile(site.at('answer.json'), JSON.stringify({ message: '', issued }));
  return list.map((n) => [...line(key, n, list), '--answer', site.at('answer.json')]);
}

it('loads a saved downgrade automatically in the grace period, while the vendor is down', {
  tags: 'long',
}, async () => {
  const [setup = []] = await subscribeOn(-32, [1]);
  await issueOn(-20, period(5, -20, -3));
  const paid = await issueOn(-3, period(5, -2, 27));
  await vendor.crash();
  await using first = new LicProcess(...setup);
  await first.line(ready);
  expect(await status()).toMatchObject({ pools: [{ count: 20 }] });
  await first.stop('SIGINT');

  await writeFile(site.at('lic1/data/pulled.lic'), paid);
  await using server = new LicProcess(...setup);
  await server.line('a pulled license is no longer pending');
  expect(await status()).toMatchObject({ pools: [{ count: 5 }] });
  expect(existsSync(site.at('lic1/data/pulled.lic'))).toBe(false);
});

it('gives a running triad the license of a new key, once its old one has expired', { tags: 'long' }, async () => {
  const triad = [1, 2, 3];
  const [one = [], two = [], three = []] = await subscribeOn(-60, triad);
  await using first = new LicProcess(...one);
  await using second = new LicProcess(...two);
  await using third = new LicProcess(...three);
  for (const server of [first, second, third]) await server.line(ready);
  expect((await ask('status')).stdout).toContain('FEATURE_ENDED');

  const key = await vendor.sell('new');
  for (const result of await Promise.all(triad.map((n) => runLic(line(key, n, triad)))))
    expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining('The new license is active') });
  expect(await status()).toMatchObject({ pools: [{ count: 25 }] });
  expect((await ask('status')).stdout).not.toContain('FEATURE_ENDED');
  await vendor.run('issue', 'new', '--add', 'studio=5');
  expect(await runLic(['license', 'pull', '--dir', site.at('lic3')])).toMatchObject({ code: 0 });
  expect(await status()).toMatchObject({ pools: [{ count: 30 }] });
});

it('admits two machines after the old term has expired, and the second brings the renewal', long, async () => {
  const [one = [], two = [], three = []] = await subscribeOn(-45, [1, 2, 3]);
  await issueOn(-25, { rehost: await requestOf(4), replaces: 'secondary-1' });
  await issueOn(-25, { rehost: await requestOf(5), replaces: 'secondary-2' });
  await issueOn(-15, period(30, -15, 60));
  await using first = new LicProcess(...one);
  await using second = new LicProcess(...two);
  await using third = new LicProcess(...three);
  for (const server of [first, second, third]) await server.line(ready);

  for (const n of [1, 2]) await runLic(['license', 'pull', '--dir', site.at(`lic${n}`)]);
  const record = await runLic(['customers', 'old', '--office', vendor.directory.path]);
  expect(record.stdout).toContain('The triad may still need the old machine for a quorum');
  const notices = await until('the notice', async () => {
    const { stdout } = await ask('status');
    return stdout.includes('SERVER_NOT_ADMITTED') && stdout.includes('SERVER_REPLACED') && stdout;
  });
  expect(notices).toContain('Begin with');

  const [, , key = ''] = one;
  await using fourth = new LicProcess(...line(key, 4, [1, 4, 5]));
  await using fifth = new LicProcess(...line(key, 5, [1, 4, 5]));
  const admitted = await admit(notices);
  expect(admitted).toContain('The renewed license will be loaded when you admit the last new server');
  await fourth.line(ready);
  await admit(admitted);
  await fifth.line(ready);
  expect(await status()).toMatchObject({ quorum: true, pools: [{ count: 30 }] });
  expect((await ask('status')).stdout).not.toMatch(/FEATURE_ENDED|SERVER_NOT_ADMITTED|LICENSE_SUPERSEDED/);
});

it('takes the same line on all machines of a returning customer, of which one is new', long, async () => {
  const [one = [], two = [], three = []] = await subscribeOn(-60, [1, 2, 3]);
  await using first = new LicProcess(...one);
  await using second = new LicProcess(...two);
  await using third = new LicProcess(...three);
  for (const server of [first, second, third]) await server.line(ready);
  await third.stop('SIGKILL');

  const key = await vendor.sell('new');
  const list = [1, 2, 4];
  await using fourth = new LicProcess(...line(key, 4, list));
  for (const result of await Promise.all([1, 2].map((n) => runLic(line(key, n, list)))))
    expect(result).toMatchObject({ code: 1, stdout: expect.stringContaining('license admit'), stderr: '' });
  await admit(await fourth.line('license admit'));
  await fourth.line(ready);
  expect(await status()).toMatchObject({ quorum: true, pools: [{ count: 25 }] });
  expect(await ask('admin', 'list', '--token-file', site.at('lic1/admin.secret'))).toMatchObject({ code: 0 });
  expect(await runLic(line(key, 2, list))).toMatchObject({
    stdout: expect.stringContaining('new license is active'),
  });
  expect(await runLic(['license', 'pull', '--dir', site.at('lic4')])).toMatchObject({ code: 0 });
});

it('lets a returning customer with two new machines take a backup, and begins anew from that', long, async () => {
  const [one = []] = await subscribeOn(-60, [1]);
  await using old = new LicProcess(...one);
  await old.line(ready);

  const key = await vendor.sell('new');
  const list = [1, 2, 3];
  await using second = new LicProcess(...line(key, 2, list));
  await using third = new LicProcess(...line(key, 3, list));
  expect((await runLic(line(key, 1, list))).stderr).toContain('Rerun this command with --backup FILE');
  const secret = ['--token-file', site.at('lic1/admin.secret')];
  expect(await ask('backup', site.at('backup.gz'), ...secret)).toMatchObject({ code: 0 });
  await using first = new LicProcess(...line(key, 1, list), '--backup', site.at('backup.gz'));
  await first.line('Waiting for you to stop the old server');
  await old.stop('SIGINT');
  for (const server of [first, second, third]) await server.line(ready);
  expect(await status()).toMatchObject({ quorum: true, pools: [{ count: 25 }] });
  expect(first.lines.join()).not.toContain('is the first administrator');
});

it('gives a server without a network the license of a new key', async () => {
  const [setup = []] = await subscribeOn(-60, [1]);
  await using server = new LicProcess(...setup);
  await server.line(ready);

  const again = line(await vendor.sell('new'), 1, [1]);
  // The command writes its request into the current directory.
  const inSite = ['-c', 'cd "$0" && exec "$@"', site.path, ...licCommand];
  await using asking = new RunningProcess('sh', ...inSite, ...again, '--offline');
  await asking.line('lic-request-1.json');
  const request = JSON.parse(await readFile(site.at('lic-request-1.json'), 'utf8'));
  await writeFile(site.at('new.json'), JSON.stringify(await callVendor({ url: vendor.url }, 'register', request)));
  expect(await runLic([...again, '--answer', site.at('new.json')])).toMatchObject({ code: 0 });
  expect(await status()).toMatchObject({ pools: [{ count: 25 }] });
});

it('waits for a clerk while the old license is valid, and then grants under both', { tags: 'long' }, async () => {
  await vendor.serve();
  await using old = new LicProcess(...line(await vendor.sell('old'), 1, [1]));
  await old.line(ready);
  await old.stop('SIGINT');

  await using server = new LicProcess(...line(await vendor.sell('new'), 1, [1]));
  await server.line('The request was sent');
  const [{ reference }] = JSON.parse(await vendor.run('office', 'orders')).serverRequests;
  await vendor.run('office', 'orders', 'new', '--accept', reference);
  await server.line(ready);
  expect(await status()).toMatchObject({ open: true, pools: [{ count: 50 }] });
});
