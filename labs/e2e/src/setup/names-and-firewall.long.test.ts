// `lic setup` in a network namespace with its own host name, names and firewall.

import { writeFile } from 'node:fs/promises';
import { asDaemon } from '@lic/support/daemon';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { missingForNetworkLab } from '@lic/support/network-lab';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Vendor } from './vendor.ts';

const ready = 'Ctrl-C stops it';
const ranks = [1, 2, 3];
const entry = (rank: number) => `lic${rank}:74${rank}1`;
const setUp = `ip link set lo up; for n in 1 2 3; do ip addr add 2001:db8::$n dev lo nodad; done
mount --bind "$0" /etc/hosts; hostname localhost.localdomain; echo started; exec sleep infinity`;
let vendor: Vendor;
let site: TemporaryDirectory;
let machine: RunningProcess;
let key: string;

const enter = () => ['-t', String(machine.pid), '--net', '--mount', '--uts'];
const start = (...command: string[]) => new RunningProcess('nsenter', ...enter(), ...command);
const setup = (dir: string) => [...licCommand, 'setup', vendor.url, key, '--dir', site.at(dir)];
async function run(...command: string[]) {
  await using one = start(...command);
  return { code: await one.ended(), text: one.lines.join('\n') };
}

beforeEach(async ({ skip }) => {
  const missing = missingForNetworkLab();
  skip(Boolean(missing), missing);
  [vendor, site] = await Promise.all([Vendor.make('acme'), TemporaryDirectory.make()]);
  const hosts = ['127.0.0.1 localhost localhost.localdomain', ...ranks.map((n) => `2001:db8::${n} lic${n}`)];
  await writeFile(site.at('hosts'), `${hosts.join('\n')}\n`);
  machine = new RunningProcess(
    ...asDaemon(['unshare', '--net', '--mount', '--uts', 'sh', '-ec', setUp, site.at('hosts')]),
  );
  await machine.line('started');
  await vendor.serve(undefined, ['nsenter', ...enter()]);
  key = await vendor.sell('example');
});
afterEach(async () => {
  for (const part of [vendor, machine, site]) await part?.[Symbol.asyncDispose]();
});

it('forms a triad of IPv6 names, and tells of a firewall, of another list, and of a stopped server', async () => {
  expect(await run(...setup('lic1'))).toMatchObject({ code: 2, text: expect.stringContaining('Pass --servers') });

  const firewall = (...rule: string[]) => run('ip6tables', ...rule);
  const port = ['INPUT', '-d', '2001:db8::3', '-p', 'tcp', '--dport', '7431', '-j'];
  expect(await firewall('-A', ...port, 'REJECT')).toMatchObject({ code: 0 });
  const list = ranks.flatMap((rank) => ['--servers', entry(rank)]);
  const member = (rank: number) => [...setup(`lic${rank}`), ...list, '--as', entry(rank)];
  await using first = start(...member(1));
  await using second = start(...member(2));
  await using third = start(...member(3));
  for (const one of [first, second, third]) await one.line(ready);
  expect(first.lines.join()).toMatch(/Warning: .*tls:\/\/lic3:7431.* Open th\w+ port in (the|all) firewalls/);
  const status = () => run(...licCommand, 'status', '--dir', site.at('lic1'));
  const shown = async () => (await status()).text;
  await expect
    .poll(shown, { timeout: 60_000 })
    .toContain('is listening, but connections to tls://lic3:7431 are rejected');
  expect(await run(...member(1))).toMatchObject({ code: 1 });
  await firewall('-F');
  await expect.poll(shown, { timeout: 60_000 }).toContain('In sync');
  expect(await run(...member(1))).toMatchObject({ code: 0, text: expect.not.stringContaining('Warning') });

  const other = await run(...setup('lic1'), '--servers', '[2001:db8::1],lic2,lic3');
  expect(other).toMatchObject({ code: 1, text: expect.stringMatching(/was not applied.*edit `servers`/s) });

  await first.stop('SIGINT');
  await expect.poll(status, { timeout: 60_000 }).toMatchObject({ code: 0, text: expect.stringMatching(/^Degraded/) });
});
