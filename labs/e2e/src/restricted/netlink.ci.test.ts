// @module-tag long
// `lic` and the clients under `RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX`.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@lic/support/built-once';
import { installedC, missingForC } from '@lic/support/c-build';
import { spawnSync } from '@lic/support/children';
import { builtJar, missingForJava, shortRun } from '@lic/support/java-build';
import { licCommand } from '@lic/support/lic-process';
import { builtPython } from '@lic/support/python-build';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { missingForSeccomp, withoutNetlink } from '@lic/support/without-netlink';
import { beforeEach, describe, expect, it } from 'vitest';
import { type Command, loneServer, run } from './lone-server.ts';

const lic: Command = [...withoutNetlink, ...licCommand];

beforeEach(({ skip }) => skip(missingForSeccomp() !== '', missingForSeccomp()));

it('checks and runs a server, and an agent', async () => {
  const listing = await run(withoutNetlink, process.execPath, '-e', 'os.networkInterfaces()');
  expect(listing.output).toContain('uv_interface_addresses');
  await using site = await TemporaryDirectory.make();
  const { access, config, start } = await loneServer(site);
  expect(await run(lic, 'serve', '-c', config, '--check')).toMatchObject({ code: 0 });
  await using _server = await start(lic);
  const job = [...licCommand, 'run', '--feature', 'compare', '--', 'echo', 'seated'];
  expect(await run(lic, 'agent', ...access, '--', ...job)).toEqual({ code: 0, output: 'seated' });
});

/** A container: its only fact is the address of a virtual interface. Another interface is down, a third has no address. */
const container: Command = [
  'unshare',
  '--mount',
  '--net',
  'sh',
  '-ec',
  `mount -t sysfs none /sys
  for path in /sys/block /sys/class/dmi; do [ ! -d $path ] || mount -t tmpfs none $path; done
  for path in /etc/machine-id /var/lib/dbus/machine-id; do [ ! -f $path ] || mount --bind /dev/null $path; done
  ip link add e0 address 00:1b:21:00:00:01 type veth peer name e address 00:1b:21:00:00:02
  ip link add e1 address 00:1b:21:00:00:03 type veth peer name e2
  ip link set e addrgenmode none
  ip address add 192.0.2.1/24 dev e0
  ip address add 2001:db8::1/64 dev e0 nodad
  ip address add 198.51.100.1/24 dev e1
  for name in lo e e0 e1; do ip link set $name up; done
  until ip link show e0 | grep -q 'state UP'; do :; done
  exec "$@"`,
  'sh',
];

const canContain = needs('ip') === '' && spawnSync('unshare', ['--mount', '--net', 'true']).status === 0;

describe.skipIf(!canContain)('in a container (needs root and iproute2)', () => {
  const restricted: Command = [...container, ...withoutNetlink];
  const hostIdBy = async (command: Command, ...args: readonly string[]) => {
    const { output } = await run(command, ...args);
    return /host:[\w.]+/.exec(output)?.[0] ?? output;
  };

  const identity = (site: TemporaryDirectory) => [...licCommand, 'identity', '--out', site.at('identity')];
  const inPython = (...lines: readonly string[]) => ['python3', '-c', lines.join('\n')];
  const printers = [
    { language: 'JavaScript', missing: () => '', command: async (site: TemporaryDirectory) => identity(site) },
    {
      language: 'Python',
      missing: () => '',
      command: async () => [
        ...['env', `PYTHONPATH=${await builtPython()}`],
        ...inPython('import lic_client', 'print(lic_client.host_id())'),
      ],
    },
    {
      language: 'C',
      missing: missingForC,
      command: async () => [
        ...inPython(
          'import ctypes, sys',
          'id = ctypes.create_string_buffer(1024)',
          'ctypes.CDLL(sys.argv[1]).lic_host_id(id, None)',
          'print(id.value)',
        ),
        join(await installedC(), 'lib/liblic.so'),
      ],
    },
    {
      language: 'Java',
      missing: missingForJava,
      async command(site: TemporaryDirectory) {
        const main = 'public static void main(String[] a) { System.out.println(lic.client.LicenseClient.hostId()); }';
        await writeFile(site.at('Id.java'), `class Id { ${main} }`);
        return ['java', ...shortRun, '-cp', await builtJar(), site.at('Id.java')];
      },
    },
  ];

  it.for(printers)('$language finds the same host id as with netlink', { timeout: 300_000 }, async (printer, test) => {
    test.skip(printer.missing() !== '', printer.missing());
    await using site = await TemporaryDirectory.make();
    const usual = await hostIdBy(container, ...identity(site));
    expect(usual).toMatch(/^host:c\w+$/);
    expect(await hostIdBy(restricted, ...(await printer.command(site)))).toBe(usual);
  });

  it('a local license that is bound to the host stays valid', async () => {
    await using site = await TemporaryDirectory.make();
    const hostId = await hostIdBy(container, ...identity(site));
    const terms = {
      vendor: 'acme',
      licensee: 'Test',
      servers: [],
      hostId,
      features: [{ name: 'compare', version: '1', count: 1 }],
    };
    await writeFile(site.at('terms.json'), JSON.stringify(terms));
    await run(licCommand, 'keygen', '--out', site.path);
    const sign = ['sign', site.at('terms.json'), '--key', site.at('vendor.key'), '--out', site.at('one.lic')];
    expect(await run(licCommand, ...sign)).toMatchObject({ code: 0 });
    const local = ['--servers', site.at('one.lic'), '--vendor-key', site.at('vendor.pub'), '--local-licenses'];
    const job = [...licCommand, 'run', ...local, '--feature', 'compare', '--', 'echo', 'seated'];
    expect(await run(restricted, 'env', `HOME=${site.path}`, ...job)).toEqual({ code: 0, output: 'seated' });
  });
});
