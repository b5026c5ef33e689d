import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { errorCode, type Processes } from '@lic/interfaces';
import { parseStat } from '../internal/running-process.ts';

const processIdMax = 2 ** 31 - 1;

/** The processes of this machine (docs/reference/protocol.md, After a crash). Only Linux tells Node its boot's id. */
export const processes: Processes = {
  self() {
    const machine = process.platform === 'linux' ? readMachine() : undefined;
    return machine === undefined ? undefined : { machine, id: process.pid };
  },
  hasEnded(id) {
    const isOther = Number.isInteger(id) && id >= 1 && id <= processIdMax && id !== process.pid;
    return isOther && (isMissing(id) || isZombie(id));
  },
};

function readMachine(): string | undefined {
  try {
    // A /proc of another namespace would describe other processes under the same ids.
    if (readlinkSync('/proc/self') !== String(process.pid)) return undefined;
    const bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    if (bootId === '') return undefined;
    const lines = ['lic-machine-1', bootId, readlinkSync('/proc/self/ns/pid'), hostname()];
    return createHash('sha256').update(lines.join('\n')).digest('base64url');
  } catch {
    return undefined;
  }
}

/** Whether the system says that no such process exists. A missing entry in /proc may only be hidden. */
function isMissing(id: number): boolean {
  try {
    // Signal 0 is not sent: it only asks whether the process exists.
    process.kill(id, 0);
    return false;
  } catch (error) {
    return errorCode(error) === 'ESRCH';
  }
}

function isZombie(id: number): boolean {
  try {
    return parseStat(readFileSync(`/proc/${id}/stat`, 'utf8')).isZombie;
  } catch {
    // Its parent may have reaped it just now.
    return isMissing(id);
  }
}
