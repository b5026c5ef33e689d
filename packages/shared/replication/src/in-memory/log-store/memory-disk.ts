import type { LogEntry, StoreDamage } from '@lic/interfaces';
import { copyImage, emptyImage, type ImageStep, type StoreImage } from './store-image.ts';

/**
 * Which unsynced writes a crash loses: all, none, or each record (a vote, an entry, a snapshot's rename) for which the
 * function returns `true`. A log is read up to its first gap, so the records after a lost one are lost too.
 */
export type CrashLoss = 'all-unsynced' | 'nothing' | ((record: number) => boolean);

/** The faults that {@link MemoryDisk.failNext} injects. */
export type InjectedFault = 'STORE_FULL' | 'STORE_BLOCKED' | 'STORE_FAILED';

/** The process that has a disk open, as the disk sees it. */
export interface DiskHolder {
  /** Whether a write has begun and is not synced yet. */
  readonly isWriting: boolean;
  /** Stops the holder, whose promises then never settle. Returns its unsynced steps in order. */
  kill(): readonly ImageStep[];
}

/** Ends a stall of the disk. Idempotent. */
export type EndStall = () => void;

/**
 * A disk that outlives its processes and can inject faults. Only one store can have it open (`STORE_IN_USE`), until
 * that store is closed or `crash` is called.
 */
export class MemoryDisk {
  /** Used only by the store. */
  image: StoreImage = emptyImage();
  /** The process that has the disk open. Set only by the store. */
  holder: DiskHolder | undefined;
  /** Whether every write is refused with `STORE_FULL` now. */
  isFull = false;
  /** Used only by the store: the number of crashes. A store created before a crash belongs to a dead process. */
  crashes = 0;
  /** Syncs finished so far. */
  syncs = 0;
  #failures: { readonly fault: InjectedFault; readonly lose: CrashLoss }[] = [];
  #stall: Promise<void> | undefined;

  /** Whether a store has unsynced writes, which a crash may lose. */
  get isWriting(): boolean {
    return this.holder?.isWriting ?? false;
  }

  /** The durable entry at `index`. Undefined if there is none, or if it is compacted. */
  entryAt(index: number): LogEntry | undefined {
    return this.image.entries[index - this.image.base.index - 1];
  }

  /** The last index that the newest durable snapshot covers, or 0 without a snapshot. */
  get snapshotIndex(): number {
    return this.image.snapshots[0]?.meta.index ?? 0;
  }

  /** Kills the process. Synced data stays. `lose` selects the unsynced writes that are lost, by default all. */
  crash(options: { readonly lose?: CrashLoss } = {}): void {
    this.crashes++;
    const unsynced = this.holder?.kill() ?? [];
    this.holder = undefined;
    this.keep(unsynced, options.lose ?? 'all-unsynced');
  }

  /**
   * Makes the next write fail with `fault`. Each further call fails one more write. `lose` applies only to
   * `STORE_FAILED`: see {@link CrashLoss}.
   */
  failNext(fault: InjectedFault, lose: CrashLoss = 'all-unsynced'): void {
    this.#failures.push({ fault, lose });
  }

  /** Cancels the pending faults of {@link MemoryDisk.failNext}. */
  forgetFailures(): void {
    this.#failures = [];
  }

  /** Makes the disk hang until the returned function is called. */
  stall(): EndStall {
    let end: EndStall = () => {};
    const stall = new Promise<void>((resolve) => {
      end = () => {
        if (this.#stall === stall) this.#stall = undefined;
        resolve();
      };
    });
    this.#stall = stall;
    return end;
  }

  /**
   * Corrupts synced entries, which the store reports at its next `open`. The entries from `lostFromIndex` on are lost,
   * by default the newer half.
   */
  damage(what: Partial<StoreDamage> & { readonly lostFromIndex?: number } = {}): void {
    const { base, entries } = this.image;
    const lostFromIndex = base.index + Math.ceil(entries.length / 2) + 1;
    this.image.damage = { file: 'memory/log', offset: 0, what: 'Damaged on purpose.', lostFromIndex, ...what };
  }

  /** Corrupts the newest snapshot. */
  damageSnapshot(): void {
    const newest = this.image.snapshots[0];
    if (newest !== undefined) newest.isDamaged = true;
  }

  /** Empties the disk. No store may have it open. */
  wipe(): void {
    this.#assertFree('wipe');
    this.image = emptyImage();
  }

  /** Copies the durable data, as a backup does. */
  clone(): MemoryDisk {
    const copy = new MemoryDisk();
    copy.image = copyImage(this.image);
    return copy;
  }

  /**
   * Restores an older copy (guarantee I8 No vote after data loss). No store may have the disk open.
   */
  rollback(to: MemoryDisk): void {
    this.#assertFree('roll back');
    this.image = copyImage(to.image);
  }

  /** Used only by the store: takes the fault for the next write, if any. */
  takeFault(): { readonly fault: InjectedFault; readonly lose: CrashLoss } | undefined {
    return this.#failures.shift() ?? (this.isFull ? { fault: 'STORE_FULL', lose: 'all-unsynced' } : undefined);
  }

  /** Used only by the store: resolves once the disk is not stalled. */
  async whileStalled(): Promise<void> {
    while (this.#stall !== undefined) await this.#stall;
  }

  /** Used only by the store: applies the unsynced steps that `lose` spares. */
  keep(steps: readonly ImageStep[], lose: CrashLoss): void {
    if (lose === 'all-unsynced') return;
    for (const [record, step] of steps.entries()) {
      if (lose !== 'nothing' && lose(record)) return;
      step(this.image);
    }
  }

  #assertFree(deed: string): void {
    if (this.holder !== undefined)
      throw new Error(`memory disk: ${deed} while a store has it open; crash or close it first`);
  }
}
