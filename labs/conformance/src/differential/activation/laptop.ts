// The hardware of a laptop and its dock, as Linux shows it.
import { symlinkSync } from 'node:fs';
import type { Machine } from '../machine/machine.ts';

/** Stands for `/sys/devices`, which the machine does not replace. */
const devices = '/sys/class/devices/pci0';

/** How a device is attached, and its directory. */
const buses = { builtIn: devices, usb: `${devices}/usb1`, thunderbolt: `${devices}/bridge` } as const;

/** How a device is attached. */
export type Bus = keyof typeof buses;

function plug(machine: Machine, path: string, bus: Bus, files: Readonly<Record<string, string>>): void {
  const device = `${buses[bus]}/${path.split('/').at(-1)}`;
  machine.remove(path);
  machine.write(`${buses.thunderbolt}/removable`, 'removable\n');
  machine.write(`${device}/vendor`, '0x8086\n');
  machine.makeDirectory(path, '755');
  symlinkSync(device, `${path}/device`);
  for (const [name, text] of Object.entries(files)) machine.write(`${path}/${name}`, `${text}\n`);
}

/** Adds a network card with a number from 10 to 99. */
export function addCard(machine: Machine, number: number, bus: Bus = 'builtIn'): void {
  plug(machine, `/sys/class/net/eth${number}`, bus, { addr_assign_type: '0', address: `00:1b:21:3a:4f:${number}` });
}

/** Adds a disk. Linux calls only the medium of a card reader `removable`, and no USB disk. */
export function addDisk(machine: Machine, number: number, bus: Bus = 'builtIn'): void {
  plug(machine, `/sys/block/nvme${number}n1`, bus, { removable: '0', 'device/serial': `WD-4711${number}` });
}

/** Adds the card and the disk of the dock with this number. */
export function dock(machine: Machine, number: number, bus: Bus): void {
  addCard(machine, number, bus);
  addDisk(machine, number, bus);
}

/** Removes the card and the disk of the dock with this number. */
export function undock(machine: Machine, number: number): void {
  for (const path of [`/sys/class/net/eth${number}`, `/sys/block/nvme${number}n1`]) machine.remove(path);
}
