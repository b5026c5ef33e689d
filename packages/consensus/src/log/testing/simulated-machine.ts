import type { LogStore } from '@lic/interfaces';
import { SimulatedDisk } from '@lic/testkit';
import { storeOn } from './stored-log.ts';

/** A simulated disk with the processes that use it one after the other. */
export class SimulatedMachine {
  readonly disk = new SimulatedDisk();
  readonly #segmentBytes: number;

  constructor(segmentBytes = 16_384) {
    this.#segmentBytes = segmentBytes;
  }

  /** Creates a store for the current process. */
  makeStore(fileSystem = this.disk.fileSystem()): LogStore {
    return storeOn(this.disk, { segmentBytes: this.#segmentBytes, fileSystem });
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
