import { statfs } from 'node:fs/promises';
import type { Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';

const mebibyte = 1024 * 1024;
const pollMs = 10_000;

/**
 * The free space on the disk of the data directory. An idle server writes nothing, so it would not notice a full disk
 * before its next checkout.
 */
export class DiskSpace {
  /** Undefined if the operating system does not report it. */
  freeBytes: number | undefined;

  /** Measures now and then periodically, so that no status report waits for the disk. Never rejects. */
  async watch(runtime: Runtime, directory: string): Promise<void> {
    const found = await statfs(directory).catch(() => undefined);
    this.freeBytes = found === undefined || found.blocks === 0 ? undefined : found.bavail * found.bsize;
    runtime.setTimer(pollMs, () => void this.watch(runtime, directory), { keepAlive: false });
  }

  notices(minMiB: number): readonly Notice[] {
    const freeMiB = Math.floor((this.freeBytes ?? Infinity) / mebibyte);
    return freeMiB < minMiB ? [notice('DISK_LOW', `The server's data disk has ${freeMiB} MiB free.`)] : [];
  }
}
