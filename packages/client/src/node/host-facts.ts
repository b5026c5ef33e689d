import { execFile } from 'node:child_process';
import { readdir, readFile, realpath } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { type HostFacts, hostBindingOf } from '@lic/core';
import { errorCode, errorMessage, type Runtime } from '@lic/interfaces';
import { runtime as platformRuntime } from '@lic/runtime';
import { setAnswerTimeout } from '@lic/runtime/internal/blocked-time';

/** The process is short of file descriptors or memory, which says nothing about the machine. */
const shortages: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE', 'ENOMEM']);

/** Resolves to undefined if the file is missing or can't be read. Rejects only because of a shortage. */
function ifReadable<Value>(reading: Promise<Value>): Promise<Value | undefined> {
  return reading.catch((error: unknown) => {
    if (shortages.has(errorCode(error))) throw error;
    return undefined;
  });
}

/** Text of a file without the white space around it; undefined if it is empty or can't be read. */
async function readText(...path: readonly string[]): Promise<string | undefined> {
  return (await ifReadable(readFile(join(...path), 'utf8')))?.trim() || undefined;
}

const namesIn = async (directory: string): Promise<readonly string[]> => (await ifReadable(readdir(directory))) ?? [];

/**
 * The permanent address of a network card; undefined for bridges, containers' links and addresses that
 * software assigned.
 */
async function cardAddress(card: string): Promise<string | undefined> {
  if ((await namesIn(join(card, 'device'))).length === 0) return undefined;
  const ofBonded = await readText(card, 'bonding_slave/perm_hwaddr');
  return ofBonded ?? ((await readText(card, 'addr_assign_type')) === '0' ? readText(card, 'address') : undefined);
}

/** The serial number of a disk; undefined for other block devices, and for drives whose medium can be pulled out. */
async function diskSerial(disk: string): Promise<string | undefined> {
  if ((await readText(disk, 'removable')) === '1') return undefined;
  for (const name of ['serial', 'device/serial', 'device/wwid', 'wwid']) {
    const serial = await readText(disk, name);
    if (serial !== undefined) return serial;
  }
  return undefined;
}

/** Whether a card or disk is an SD card, or is attached by USB or another port for hot plugging, such as Thunderbolt. */
async function isRemovable(entry: string): Promise<boolean> {
  let path = await realpath(join(entry, 'device')).catch(() => '/');
  if ((await readText(path, 'type')) === 'SD') return true;
  for (; path !== dirname(path); path = dirname(path))
    if (/^usb\d+$/.test(basename(path)) || (await readText(path, 'removable')) === 'removable') return true;
  return false;
}

async function devices(
  directory: string,
  read: (path: string) => Promise<string | undefined>,
): Promise<readonly { readonly value: string; readonly isRemovable: boolean }[]> {
  const found = (await namesIn(directory)).map(async (name) => {
    const value = await read(join(directory, name));
    return value === undefined ? [] : { value, isRemovable: await isRemovable(join(directory, name)) };
  });
  return (await Promise.all(found)).flat();
}

/** Reads the machine's facts from Linux's files below `root`. */
export async function readLinuxFacts(root = '/'): Promise<HostFacts> {
  let unreadable: string | undefined;
  const noteShortage = (error: unknown): undefined => {
    unreadable = `its identifiers can't be read now (${errorCode(error)})`;
  };
  const textOf = (path: string) => readText(root, path).catch(noteShortage);
  const machineId = (await textOf('etc/machine-id')) ?? (await textOf('var/lib/dbus/machine-id'));
  const productUuid = await textOf('sys/class/dmi/id/product_uuid');
  const cards = (await devices(join(root, 'sys/class/net'), cardAddress).catch(noteShortage)) ?? [];
  const disks = (await devices(join(root, 'sys/block'), diskSerial).catch(noteShortage)) ?? [];
  const removable = [...cards, ...disks].filter((one) => one.isRemovable).map(({ value }) => value);
  return {
    ...(machineId === undefined ? {} : { machineId }),
    ...(productUuid === undefined ? {} : { productUuid }),
    cards: cards.map(({ value }) => value),
    disks: disks.map(({ value }) => value),
    ...(removable.length === 0 ? {} : { removable }),
    ...(unreadable === undefined ? {} : { unreadable }),
  };
}

/** A program that prints a fact, and the pattern of its output. */
interface FactProgram {
  readonly fact: 'machineId' | 'productUuid';
  readonly file: string;
  readonly args: readonly string[];
  readonly pattern: RegExp;
}

const registryValues = [
  { fact: 'machineId', key: 'SOFTWARE\\Microsoft\\Cryptography', name: 'MachineGuid' },
  // The firmware's UUID. It tells apart the copies of a disk image, which share their machine id.
  { fact: 'productUuid', key: 'SYSTEM\\HardwareConfig', name: 'LastConfig' },
] as const;

/** The programs that print a machine's facts on macOS or Windows, as alternatives in the order to try. */
function factPrograms(platform: 'darwin' | 'win32'): readonly (readonly FactProgram[])[] {
  if (platform === 'darwin') {
    const args = ['-rd1', '-c', 'IOPlatformExpertDevice'];
    return [[{ fact: 'machineId', file: '/usr/sbin/ioreg', args, pattern: /"IOPlatformUUID" = "([^"]+)"/ }]];
  }
  const root = process.env['SystemRoot'] ?? 'C:\\Windows';
  // A 32-bit PowerShell would see another registry.
  const native = process.env['PROCESSOR_ARCHITEW6432'] ? 'Sysnative' : 'System32';
  return [
    registryValues.map(({ fact, key, name }) => ({
      fact,
      file: `${root}\\System32\\reg.exe`,
      args: ['query', `HKLM\\${key}`, '/v', name, '/reg:64'],
      pattern: new RegExp(`${name}\\s+REG_SZ\\s+(\\S+)`),
    })),
    // The policy against registry tools stops reg.exe, but not PowerShell.
    registryValues.map(({ fact, key, name }) => ({
      fact,
      file: `${root}\\${native}\\WindowsPowerShell\\v1.0\\powershell.exe`,
      args: ['-NoProfile', '-NonInteractive', '-Command', `(Get-ItemProperty 'HKLM:\\${key}').${name}`],
      pattern: /^\s*(\{?[\da-f-]{32,}\}?)\s*$/i,
    })),
  ];
}

/** The timeout for one program. It is long, because the first start of PowerShell takes seconds. */
const programMsMax = 15_000;

/** Runs a program. The timeout of `execFile` would discard an output that a blocked thread has not read yet. */
export async function outputOf(
  file: string,
  args: readonly string[],
  runtime: Runtime = platformRuntime,
): Promise<string> {
  const end = new AbortController();
  const timer = setAnswerTimeout(runtime, programMsMax, () => end.abort());
  try {
    return (await promisify(execFile)(file, args, { signal: end.signal, windowsHide: true })).stdout;
  } finally {
    timer.cancel();
  }
}

/** Reads the machine's facts from the programs of macOS or Windows. The fact of a program that fails is absent. */
export async function readProgramFacts(platform: 'darwin' | 'win32', run = outputOf): Promise<HostFacts> {
  const facts: { machineId?: string; productUuid?: string } = {};
  for (const programs of factPrograms(platform)) {
    await Promise.all(
      programs.map(async ({ fact, file, args, pattern }) => {
        const [, value] = pattern.exec(await run(file, args).catch(() => '')) ?? [];
        if (value !== undefined) facts[fact] = value;
      }),
    );
    if (facts.machineId !== undefined) return facts;
  }
  const unreadable =
    platform === 'win32'
      ? "the registry can't be read with reg.exe or PowerShell"
      : "ioreg can't read the platform UUID";
  return { ...facts, unreadable };
}

/** The hardware addresses of the interfaces that are up and have an IP address. */
async function connectedMacs(): Promise<readonly string[]> {
  try {
    return Object.values(networkInterfaces()).flatMap((cards) => (cards ?? []).map(({ mac }) => mac));
  } catch {
    // A sandbox forbids netlink sockets. An IPv4 address shows by the route to its network.
    const tables = await Promise.all(['route', 'if_inet6'].map((name) => readText('/proc/self/net', name)));
    const addressed = new Set(tables.join(' ').split(/\s+/));
    const found = await devices('/sys/class/net', async (card) => {
      const isUp = /^(up|unknown)$/.test((await readText(card, 'operstate')) ?? '');
      return isUp && addressed.has(basename(card)) ? readText(card, 'address') : undefined;
    });
    return found.map(({ value }) => value);
  }
}

async function gatherHostFacts(): Promise<HostFacts> {
  const macs = await connectedMacs().catch(() => []);
  const { platform } = process;
  const facts = await (platform === 'darwin' || platform === 'win32' ? readProgramFacts(platform) : readLinuxFacts());
  return { ...facts, macs };
}

/** Determines this machine's host id, which a customer sends to the vendor for a single-seat license. */
export async function hostHere(): Promise<{
  /** The host id. Absent if nothing identifies the machine permanently. */
  readonly hostId?: string;
  /** Why the machine has no host id, in words for the user. */
  readonly reason?: string;
  /** The hardware and system identifiers from which the host id is derived. */
  readonly hostFacts: HostFacts;
}> {
  const hostFacts = await gatherHostFacts();
  try {
    return { hostId: hostBindingOf(hostFacts), hostFacts };
  } catch (error) {
    return { reason: errorMessage(error), hostFacts };
  }
}
