// @module-tag long
import { cp, readFile, rename, writeFile } from 'node:fs/promises';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess, licCommand, RunningProcess } from '@lic/support/lic-process';
import { missingForNetworkLab } from '@lic/support/network-lab';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { follow, printedNotices, type Terminal } from '../advice/follow.ts';
import { Vendor } from './vendor.ts';

const ready = 'Ctrl-C stops it';
const withVendor = 'The request was sent';
const timeoutMs = 300_000;
let vendor: Vendor;
let site: TemporaryDirectory;
let port: number;
let key: string;
let processes: RunningProcess[];

beforeEach(async () => {
  [vendor, site, port] = await Promise.all([Vendor.make('acme'), TemporaryDirectory.make(), freeBasePort()]);
  await vendor.serve();
  key = await vendor.sell('example');
  processes = [];
});
afterEach(async ({ task }) => {
  // The output of the servers is the only trace of a wait that has timed out.
  if (task.result?.state === 'fail') for (const { lines } of processes) console.error(lines.slice(-30).join('\n'));
  for (const part of [...processes, vendor, site]) await part[Symbol.asyncDispose]();
});

const address = (machine: number) => `127.0.0.1:${port + 4 * (machine - 1)}`;
const directory = (machine: number) => site.at(`lic${machine}`);
const config = (machine: number) => site.at(`lic${machine}/config.yaml`);
const secret = (machine: number) => ['--token-file', site.at(`lic${machine}/admin.secret`)];

function start(...args: readonly string[]): RunningProcess {
  const started = new LicProcess(...args);
  processes.push(started);
  return started;
}

const setupLine = (machine: number, list: readonly number[]) => [
  ...['setup', vendor.url, key, '--dir', directory(machine)],
  ...['--servers', list.map(address).join(), '--as', address(machine)],
];

/** Starts the same line on these machines, and waits until each has printed the text. */
async function setUp(machines: readonly number[], list: readonly number[], text: string): Promise<RunningProcess[]> {
  const started = machines.map((machine) => start(...setupLine(machine, list)));
  for (const one of started) await one.line(text);
  return started;
}

async function boot(machine: number): Promise<RunningProcess> {
  const server = start('serve', '-c', config(machine), '--json');
  await server.line('"ready"');
  return server;
}

const access = (machine: number) => [
  ...['--servers', `tls://${address(machine)}`],
  ...['--vendor-key', vendor.directory.at('vendor.pub')],
];
const ask = (machine: number, ...args: string[]) => runLic([...args, ...access(machine)]);
const pull = (machine: number) => runLic(['license', 'pull', '--dir', directory(machine)]);

/** A terminal on a machine. Advised commands name their own directory. */
const terminalAt = (machine: number): Terminal => ({
  lic: (...args) => (args[0] === 'status' ? ask(machine, ...args) : runLic(args)),
  until,
});

async function untilStatus(machine: number, text: RegExp): Promise<string> {
  let shown = '';
  const isShown = async () => {
    shown = (await ask(machine, 'status')).stdout;
    return text.test(shown);
  };
  await until(String(text), isShown, { seen: () => shown });
  return shown;
}

/** The clerk sees one request, and decides once. */
async function accept(): Promise<void> {
  const { serverRequests } = JSON.parse(await vendor.run('office', 'orders'));
  expect(serverRequests).toHaveLength(1);
  await vendor.run('office', 'orders', 'example', '--accept', serverRequests[0].reference);
}

/** Runs a printed command in a shell. The test's machines differ only in their directories. */
async function type(printed: string): Promise<{ readonly code: number | null; readonly text: string }> {
  await using shell = new RunningProcess('sh', '-c', printed);
  return { code: await shell.ended(), text: shell.lines.join('\n') };
}

it('tells a single server that has moved and boots again, which keeps granting until the vendor undoes the move', {
  tags: 'long',
  timeout: timeoutMs,
}, async () => {
  const [first] = await setUp([1], [1], ready);
  await first?.stop('SIGINT');
  const moved = start(...setupLine(2, [2]), '--yes');
  await moved.line(withVendor);
  await accept();
  await moved.line(ready);

  // Nobody pulls by hand.
  const rebooted = await boot(1);
  await rebooted.line('SERVER_REPLACED');
  const shown = await ask(1, 'status');
  expect(shown).toMatchObject({ code: 1, stdout: expect.stringMatching(/^Replaced by the vendor: /) });
  expect(shown.stdout).toContain(`the license is now for ${address(2)}`);
  expect(await runLic(['run', '--feature', 'compare', ...access(1), '--', 'true'])).toMatchObject({ code: 0 });
  expect(await pull(1)).toMatchObject({ code: 1, stderr: expect.stringContaining('replaced this server') });

  await rebooted.stop('SIGTERM');
  await boot(1);
  expect(await printedNotices(terminalAt(1), 'SERVER_REPLACED')).toHaveLength(1);
  const undo = async () => {
    const request = site.at('request.json');
    await runLic(['request', '--identity', directory(1), '--address', `tls://${address(1)}`, '-o', request]);
    await vendor.run('issue', 'example', '--rehost', request, '--replaces', 'primary', '--yes');
  };
  await follow(terminalAt(1), 'SERVER_REPLACED', { 'lic license pull': { before: undo } });
  const { incidents } = JSON.parse((await ask(1, 'report', 'verify', '--json', ...secret(1))).stdout);
  expect(incidents).toMatchObject([{ code: 'SERVER_REPLACED', times: 1 }]);
});

it('names the set-up line to a clone with another host id, whose original then learns that it was replaced', {
  tags: 'long',
  timeout: timeoutMs,
}, async ({ skip }) => {
  const missing = missingForNetworkLab();
  skip(Boolean(missing), missing);
  const [original] = await setUp([1], [1], ready);
  await original?.stop('SIGINT');
  await cp(directory(1), directory(2), { recursive: true });
  await writeFile(config(2), (await readFile(config(2), 'utf8')).replaceAll(directory(1), directory(2)));
  await writeFile(site.at('machine-id'), `${'2b'.repeat(16)}\n`);
  const onClone = (...args: readonly string[]): RunningProcess => {
    const script = `mount --bind "$0" /etc/machine-id
        for path in /sys/class /sys/block /var/lib; do mount -t tmpfs none $path; done; exec "$@"`;
    const command = ['--mount', 'sh', '-ec', script, site.at('machine-id'), ...licCommand, ...args];
    const started = new RunningProcess('unshare', ...command);
    processes.push(started);
    return started;
  };

  // With exit code 2, systemd does not start the service again.
  const refused = onClone('serve', '-c', config(2));
  expect(await refused.ended()).toBe(2);
  const printed = /setup \S+ KEY [^"]+/.exec(await refused.line('HOST_ID_MISMATCH'))?.[0] ?? '';
  expect(await onClone('serve', '--check', '-c', config(2)).line('HOST_ID_MISMATCH')).toContain(printed);
  const clone = onClone(...printed.replace('KEY', key).replace(address(1), address(2)).split(' '));
  await clone.line(withVendor);
  await accept();
  await clone.line(ready);
  expect(await onClone('license', 'pull', '--dir', directory(2)).ended()).toBe(0);

  await boot(1);
  expect(await pull(1)).toMatchObject({ code: 1, stderr: expect.stringContaining('replaced this server') });
  await untilStatus(1, /^Replaced by the vendor/);
});

it(
  'replaces two dead machines from the third',
  async () => {
    const [survivor, ...dead] = await setUp([1, 2, 3], [1, 2, 3], ready);
    for (const one of dead) await one.stop('SIGKILL');
    const successors = await setUp([4, 5], [1, 4, 5], withVendor);
    await accept();
    for (const one of successors) await one.line('Waiting to join');

    const recover = successors[0]?.lines.find((line) => / recover .*--yes/.test(line)) ?? 'false';
    await untilStatus(1, /^No quorum/);
    await until('a recovery', async () => (await type(recover.replaceAll(directory(4), directory(1)))).code === 0);

    // The survivor learns by its pull whom to admit, and in which order.
    await untilStatus(1, /is in control/);
    expect(await pull(1)).toMatchObject({ code: 2, stderr: expect.stringContaining('license admit') });
    const [notice = ''] = await until('the notice', async () => {
      const notices = await printedNotices(terminalAt(1), 'SERVER_NOT_ADMITTED');
      return notices.length > 0 && notices;
    });
    const admit = /`lic (license admit [^`]+)`/.exec(notice)?.[1] ?? '';
    const admitted = await runLic([...admit.split(' '), '--yes']);
    expect(admitted).toMatchObject({ code: 0 });
    await follow(terminalAt(1), 'SERVER_NOT_ADMITTED', { 'lic license admit': { asksFirst: true } });
    for (const one of successors) await one.line(ready);

    // Users get no address of a dead machine, and the notices say what to edit.
    const outdated = await untilStatus(1, /(ADDRESS_OUTDATED.*){2}/s);
    expect(outdated).not.toMatch(/ACME_LICENSE_SERVERS|ADDRESS_UNREACHABLE/);
    let yaml = await readFile(config(1), 'utf8');
    for (const [, addresses, name] of outdated.matchAll(/lic1\/config.yaml, set `(addresses: .*?)` for (\S+)\./g))
      yaml = yaml.replace(new RegExp(`(name: ${name}\\s+)addresses: .*`), `$1${addresses}`);
    await writeFile(config(1), yaml);
    await survivor?.stop('SIGINT');
    await boot(1);
    const healthy = await untilStatus(1, /^In sync.*ACME_LICENSE_SERVERS/s);
    expect(healthy).toContain(`ACME_LICENSE_SERVERS=${[1, 4, 5].map((one) => `tls://${address(one)}`).join()}`);
    expect(healthy).not.toMatch(/LINK_REFUSED|ADDRESS_|SERVER_/);
    expect(await pull(5)).toMatchObject({ code: 0 });
    expect(await ask(4, 'admin', 'list', ...secret(1))).toMatchObject({ code: 0 });
  },
  timeoutMs,
);

it.for([
  { from: 'a backup', hasBackup: true },
  { from: 'nothing', hasBackup: false },
])(
  'replaces three dead machines, and continues from $from',
  { tags: 'long', timeout: timeoutMs },
  async ({ hasBackup }) => {
    const dead = await setUp([1, 2, 3], [1, 2, 3], ready);
    const backup = hasBackup ? ['--backup', site.at('backup.gz')] : [];
    if (hasBackup) expect(await ask(1, 'backup', site.at('backup.gz'), ...secret(1))).toMatchObject({ code: 0 });
    for (const one of dead) await one.stop('SIGKILL');

    const list = [4, 5, 6];
    const first = start(...setupLine(4, list), ...backup);
    const others = await setUp([5, 6], list, withVendor);
    await first.line(withVendor);
    // The loss is named before the vendor decides.
    expect(first.lines.join()).toContain(hasBackup ? 'The backup is restored' : 'Without a backup, borrows');
    await accept();
    if (!hasBackup) {
      const last = others.pop();
      await last?.line('rerun the command on this machine with --yes');
      await last?.stop('SIGINT');
      others.push(start(...setupLine(6, list), '--yes'));
    }
    for (const one of [first, ...others]) await one.line(ready);

    const healthy = await untilStatus(5, /^In sync/);
    expect(healthy).toContain(`ACME_LICENSE_SERVERS=${list.map((one) => `tls://${address(one)}`).join()}`);
    expect(healthy).not.toMatch(/LINK_REFUSED|ADDRESS_|SERVER_|OTHER_INSTANCE/);
    // A backup brings the administrator of the lost triad. Otherwise the first machine makes a new one.
    expect(await ask(6, 'admin', 'list', ...secret(hasBackup ? 1 : 4))).toMatchObject({ code: 0 });
    expect(await pull(6)).toMatchObject({ code: 0 });
  },
);

it('does not start a restored server beside an old one that has come back', { timeout: timeoutMs }, async () => {
  const [dead, ...old] = await setUp([1, 2, 3], [1, 2, 3], ready);
  expect(await ask(1, 'backup', site.at('backup.gz'), ...secret(1))).toMatchObject({ code: 0 });
  await dead?.stop('SIGKILL');
  const line = [...setupLine(4, [4, 2, 3]), '--backup', site.at('backup.gz')];
  const request = start(...line);
  await request.line(withVendor);
  // A running command could report the other two as lost, and the vendor would then wait for their replacements.
  await request.stop('SIGINT');
  for (const one of old) await one.stop('SIGKILL');
  await accept();
  const first = start(...line);
  await first.line(ready);
  await first.stop('SIGKILL');
  // The record is put back to its state before the command finished, as after an interruption.
  const record = site.at('lic4/setup.json');
  await writeFile(record, JSON.stringify({ ...JSON.parse(await readFile(record, 'utf8')), isTakingOver: true }));

  for (const machine of [2, 3]) await boot(machine);
  const second = start(...line);
  await second.line('Choose which data to keep');
  expect(await ask(4, 'status')).not.toMatchObject({ code: 0 });
  await second.stop('SIGINT');

  for (const name of ['log', 'usage']) await rename(site.at(`lic4/data/${name}`), site.at(`restored-${name}`));
  const third = start(...line);
  await third.line('The backup was ignored');
  const admit = (await third.line('license admit')).replace(directory(4), directory(2));
  expect(await type(`${admit} --yes`)).toMatchObject({ code: 0 });
  await third.line(ready);
});
