import type { LogStore } from '@lic/interfaces';
import { createVirtualWorld, type DiskTiming, type SimulatedDisk } from '@lic/testkit';
import { fileLogStore } from '../file-log-store.ts';

/** Options of a store on a {@link SimulatedDisk}. */
export interface SimulatedLogStoreOptions extends DiskTiming {
  /** Default 16 KiB: a run goes through many segments. */
  readonly segmentBytes?: number;
}

const segmentBytesDefault = 16 * 1_024;

/** Creates the real log store on a simulated disk, for the current process. */
export function simulatedLogStore(disk: SimulatedDisk, options: SimulatedLogStoreOptions = {}): LogStore {
  const { runtime, segmentBytes = segmentBytesDefault, ...timing } = options;
  return fileLogStore({
    directory: '/store',
    segmentBytes,
    // Without a runtime, time stands still: a real timer would write to the disk at a random moment.
    runtime: runtime ?? createVirtualWorld({ seed: 1 }).runtime('store'),
    fileSystem: disk.fileSystem({ ...(runtime && { runtime }), ...timing }),
    process: disk.process(),
  });
}
