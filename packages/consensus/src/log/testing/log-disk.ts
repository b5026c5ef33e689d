import type { LogEntry } from '@lic/interfaces';
import { SimulatedDisk } from '@lic/testkit';
import { DurableLog, type FileRange } from './durable-log.ts';

/** Where a bit was flipped. */
interface DamagedPlace {
  readonly file: string;
  readonly offset: number;
}

/**
 * A simulated disk with a server's log in its real format. It knows which entries are durable, and flips bits that the
 * server must detect.
 */
export class LogDisk extends SimulatedDisk {
  /**
   * The location of the last bit that {@link LogDisk.damage} flipped. The check resets it once a store has read the
   * disk.
   */
  damagedAt: DamagedPlace | undefined;
  readonly #log = new DurableLog(() => this.platter);

  /** The durable entry at `index`. Undefined if there is none, or if it is compacted. */
  entryAt(index: number): LogEntry | undefined {
    return this.#log.entryAt(index);
  }

  /** The last index that the newest durable snapshot covers, or 0 without a snapshot. */
  get snapshotIndex(): number {
    return this.#log.snapshotIndex;
  }

  /**
   * Flips one bit of the log where later data proves that it had been synced, so it can't be mistaken for a torn tail.
   * Returns the place, or undefined if there is none yet.
   */
  damage(): DamagedPlace | undefined {
    const ranges = this.#provenRanges();
    if (ranges.length === 0) return undefined;
    const { file, from, to } = this.random.pick(ranges);
    const offset = this.random.between(from, to - 1);
    this.flip(file, offset);
    this.damagedAt = { file, offset };
    return this.damagedAt;
  }

  /** Whether {@link LogDisk.damage} finds a place now. It depends on durable data alone, not on processes. */
  get isDamageable(): boolean {
    return this.#provenRanges().length > 0;
  }

  /** The number of durable copies of the log, except those that were made for a torn tail. */
  get copies(): number {
    return [...this.platter.keys()].filter((path) => /-aside-(?!.*-torn\d).*owner\.rec$/.test(path)).length;
  }

  /** Corrupts the newest snapshot. Returns whether there is one. */
  damageSnapshot(): boolean {
    const name = this.names().findLast((each) => each.startsWith('snapshot-'));
    if (name === undefined) return false;
    this.flip(name, this.random.between(0, this.fileOf(name).sizeBytes - 1));
    return true;
  }

  override wipe(): void {
    super.wipe();
    this.damagedAt = undefined;
  }

  /**
   * Restores an older copy (guarantee I8 No vote after data loss). No store may have the disk open.
   */
  override rollback(to: LogDisk): void {
    super.rollback(to);
    this.damagedAt = undefined;
  }

  /** Copies the durable data, as a backup does. */
  clone(): LogDisk {
    const copy = new LogDisk(this.random.fork('clone'));
    copy.rollback(this);
    return copy;
  }

  protected override onPlatterChanged(): void {
    this.#log.forget();
  }

  /** Only ranges in files that processes can still see. */
  #provenRanges(): FileRange[] {
    const names = new Set(this.names());
    return this.#log.provenRanges().filter(({ file }) => names.has(file));
  }
}
