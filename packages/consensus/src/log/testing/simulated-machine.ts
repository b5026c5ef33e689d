import type { LogStore } from '@lic/interfaces';
import { createVirtualWorld, SimulatedDisk } from '@lic/testkit';
import { fileLogStore } from '../file-log-store.ts';

/** A simulated disk with the processes that use it one after the other. */
export class SimulatedMachine {
  readonly disk = new SimulatedDisk();
  readonly #segmentBytes: number;

  constructor(segmentBytes = 16_384) {
    this.#segmentBytes = segmentBytes;
  }

  /** Creates a store for the current process. */
  makeStore(fileSystem = this.disk.fileSystem()): LogStore {
    return fileLogStore({
      directory: '/store',
      segmentBytes: this.#segmentBytes,
      // Its time stands still, so no timer writes to the disk at a random moment.
      runtime: createVirtualWorld({ seed: 1 }).runtime('store'),
      fileSystem,
      process: this.disk.process(),
    });
  }

  /** SIGKILL: what was written is in the page cache. */
  kill(): void {
    this.disk.crash({ lose: 'nothing' });
  }

  /** `keeps` decides for each unsynced sector. */
  cutPower(keeps: () => boolean = () => false): void {
    this.disk.cutPower(() => !keeps());
  }
}
