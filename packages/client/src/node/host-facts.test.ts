import fs, { mkdir, symlink, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { hostBindingOf, isHost } from '@lic/core';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { testDirectory } from '../testing/test-directory.ts';
import { outputOf, readLinuxFacts, readProgramFacts } from './host-facts.ts';

async function machineWith(files: Readonly<Record<string, string>>): Promise<string> {
  const directory = testDirectory();
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(directory, name)), { recursive: true });
    await writeFile(join(directory, name), `${text}\n`);
  }
  return directory;
}

it('reads Linux host facts: built-in network cards even if down, but no bridges or memory sticks', async () => {
  const directory = await machineWith({
    'etc/machine-id': '',
    'var/lib/dbus/machine-id': 'b08dfa6083e7567a1921a715000001fb',
    'sys/class/net/eno1/device/vendor': '0x8086',
    'sys/class/net/eno1/addr_assign_type': '0',
    'sys/class/net/eno1/address': '3c:fd:fe:00:00:01',
    'sys/class/net/eno1/operstate': 'down',
    'sys/class/net/eno2/device/vendor': '0x8086',
    'sys/class/net/eno2/addr_assign_type': '3',
    'sys/class/net/eno2/address': '3c:fd:fe:00:00:01',
    'sys/class/net/eno2/bonding_slave/perm_hwaddr': '3c:fd:fe:00:00:02',
    'sys/class/net/wlan0/device/vendor': '0x8086',
    'sys/class/net/wlan0/addr_assign_type': '1',
    'sys/class/net/wlan0/address': '3c:fd:fe:00:00:03',
    'sys/class/net/docker0/addr_assign_type': '0',
    'sys/class/net/docker0/address': '3c:fd:fe:00:00:04',
    'sys/block/nvme0n1/device/serial': 'S3Z9NB0K123456A   ',
    'sys/block/sda/removable': '1',
    'sys/block/sda/device/wwid': 'naa.5000000000000001',
  });
  expect(await readLinuxFacts(directory)).toEqual({
    machineId: 'b08dfa6083e7567a1921a715000001fb',
    cards: ['3c:fd:fe:00:00:01', '3c:fd:fe:00:00:02'],
    disks: ['S3Z9NB0K123456A'],
  });
});

it.for([
  ['a USB dock', 'pci0000:00/0000:00:14.0/usb2/2-1/2-1:1.0', {}],
  ['a Thunderbolt dock', 'pci0000:00/0000:04:00.0/0000:05:00.0', { 'pci0000:00/0000:04:00.0/removable': 'removable' }],
  ['an SD slot', 'platform/mmc0/mmc0:aaaa', { 'platform/mmc0/mmc0:aaaa/type': 'SD' }],
] as const)('the devices in %s enter no new host id, and match an old one', async ([, device, marks]) => {
  const laptop = { 'etc/machine-id': 'b08dfa6083e7567a1921a715000001fb' };
  const docked = await machineWith({
    ...laptop,
    ...Object.fromEntries(Object.entries(marks).map(([path, text]) => [`sys/devices/${path}`, text])),
    [`sys/devices/${device}/wwid`]: 'naa.5000000000000001',
    'sys/class/net/enx0/addr_assign_type': '0',
    'sys/class/net/enx0/address': '00:e0:4c:68:00:01',
    'sys/block/sdb/removable': '0',
  });
  for (const entry of ['class/net/enx0', 'block/sdb'])
    await symlink(join(docked, 'sys/devices', device), join(docked, 'sys', entry, 'device'));
  const facts = { ...(await readLinuxFacts(docked)), macs: ['00:e0:4c:68:00:01'] };
  expect(hostBindingOf(facts)).toBe(hostBindingOf(await readLinuxFacts(await machineWith(laptop))));
  expect(isHost(hostBindingOf({ cards: facts.cards, disks: facts.disks }), facts)).toBe(true);
});

it('returns no facts if the files are missing', async () => {
  const directory = testDirectory();
  expect(await readLinuxFacts(directory)).toEqual({ cards: [], disks: [] });
});

it("finds macOS's platform UUID in the output of a fake ioreg", async () => {
  const ioreg = `+-o Mac14,2  <class IOPlatformExpertDevice, id 0x100000227>
    {
      "IOPlatformSerialNumber" = "C02XG0FDH7JY"
      "IOPlatformUUID" = "9A6C2D3E-1B5F-5E2A-8C7D-0123456789AB"
    }`;
  expect(await readProgramFacts('darwin', async () => ioreg)).toEqual({
    machineId: '9A6C2D3E-1B5F-5E2A-8C7D-0123456789AB',
  });
});

it("finds Windows' machine GUID, and the firmware's UUID if there is one, with a fake reg.exe", async () => {
  const [machineId, productUuid] = ['0f1e2d3c-4b5a-6978-8796-a5b4c3d2e1f0', '{4c4c4544-0032-4e10-8051-c7c04f4b5931}'];
  const factsWith = (values: Readonly<Record<string, string>>) =>
    readProgramFacts('win32', async (_, [, key, , name = '']) => {
      if (values[name] === undefined) throw new Error('The system was unable to find the specified registry key');
      return `\r\n${key}\r\n    ${name}    REG_SZ    ${values[name]}\r\n\r\n`;
    });
  expect(await factsWith({ MachineGuid: machineId, LastConfig: productUuid })).toEqual({ machineId, productUuid });
  expect(await factsWith({ MachineGuid: machineId })).toEqual({ machineId });
});

it('asks a fake PowerShell if reg.exe is forbidden', async () => {
  const [machineId, productUuid] = ['0f1e2d3c-4b5a-6978-8796-a5b4c3d2e1f0', '{4c4c4544-0032-4e10-8051-c7c04f4b5931}'];
  const facts = await readProgramFacts('win32', async (file, args) => {
    if (file.endsWith('reg.exe')) throw new Error('Registry editing has been disabled by your administrator.');
    return `${args.at(-1)?.endsWith('.MachineGuid') ? machineId : productUuid}\r\n`;
  });
  expect(facts).toEqual({ machineId, productUuid });
});

it('offers no id of only cards if the registry is closed, but still matches one', async () => {
  const macs = ['3c:fd:fe:00:00:01'];
  const facts = { ...(await readProgramFacts('win32', () => Promise.reject(new Error('exit 1')))), macs };
  expect(() => hostBindingOf(facts)).toThrow("the registry can't be read");
  expect(isHost(hostBindingOf({ macs }), facts)).toBe(true);
});

it('stops a silent program, but not for the time of a blocked thread', { tags: 'slow' }, async () => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('desk');
  const answered = outputOf(process.execPath, ['-p', '"fact"'], runtime);
  const silent = outputOf(process.execPath, ['-e', 'process.stdin.resume()'], runtime).catch(() => 'stopped');
  runtime.work(60_000);
  await world.run({ forMs: 61_000 });
  expect(await answered).toContain('fact');
  await world.run();
  expect(await silent).toBe('stopped');
});

it('gives no partial host id to a process that is out of file descriptors', async () => {
  const directory = await machineWith({
    'etc/machine-id': 'b08dfa6083e7567a1921a715000001fb',
    'sys/block/nvme0n1/device/serial': 'S3Z9NB0K123456A',
  });
  const spy = vi.spyOn(fs, 'readFile').mockRejectedValueOnce(Object.assign(new Error('EMFILE'), { code: 'EMFILE' }));
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  const facts = await readLinuxFacts(directory);
  expect(facts.disks).toEqual(['S3Z9NB0K123456A']);
  expect(() => hostBindingOf(facts)).toThrow("its identifiers can't be read now (EMFILE)");
});
