import type { SeededRandom } from '@lic/runtime/internal/virtual';

/** The unit in which a disk writes. */
export const sectorBytes = 512;
/** How many older versions of an unsynced sector are kept. A crash may leave any of them. */
const versionsMax = 8;

/** A sector that was written and is not synced yet. */
interface UnsyncedSector {
  /** The number of the last write to the sector. */
  write: number;
  /** The sector's earlier versions, oldest first. */
  readonly older: { readonly write: number; readonly bytes: Uint8Array }[];
}

/** Decides, sector by sector, whether one that was not synced is lost. */
export type SectorLoss = () => boolean;

/** The writes made before a sync began. */
export interface SyncPoint {
  readonly write: number;
  readonly sizeBytes: number;
}

/**
 * A file with its visible contents, its durable contents, and the sectors in which they differ. A sync persists the
 * writes made before it began. A crash keeps any subset of the rest.
 */
export class SimulatedFile {
  /** The current path. A file may be renamed while it is open. */
  path: string;
  #seen = new Uint8Array(0);
  #durable = new Uint8Array(0);
  #sizeBytes = 0;
  #durableSizeBytes = 0;
  #writes = 0;
  readonly #unsynced = new Map<number, UnsyncedSector>();
  /** Sectors that a failed sync has marked clean: visible to processes, but not durable. */
  readonly #phantoms = new Set<number>();

  constructor(path: string) {
    this.path = path;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** The durable contents: a view that later syncs change. */
  get durable(): Uint8Array {
    return this.#durable.subarray(0, this.#durableSizeBytes);
  }

  /** The visible contents: a view that later writes change. */
  get seen(): Uint8Array {
    return this.#seen.subarray(0, this.#sizeBytes);
  }

  /** Whether any visible data is not durable. */
  get isUnsynced(): boolean {
    return this.#unsynced.size > 0 || this.#phantoms.size > 0;
  }

  read(into: Uint8Array, lengthBytes: number, position: number): number {
    const part = this.seen.subarray(position, position + lengthBytes);
    into.set(part);
    return part.byteLength;
  }

  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.byteLength;
    if (bytes.byteLength === 0) return;
    this.#seen = withRoom(this.#seen, end);
    this.#writes++;
    for (let sector = sectorOf(position); sector <= sectorOf(end - 1); sector++) this.#touch(sector);
    this.#seen.set(bytes, position);
    this.#sizeBytes = Math.max(this.#sizeBytes, end);
  }

  beginSync(): SyncPoint {
    return { write: this.#writes, sizeBytes: this.#sizeBytes };
  }

  /** Makes all writes up to `point` durable. */
  endSync(point: SyncPoint): void {
    this.#endSync(point, () => false);
  }

  /** The operating system reports an error once, and marks the sectors that it could not write as clean. */
  failSync(point: SyncPoint, isLost: SectorLoss): void {
    this.#endSync(point, isLost);
  }

  /** Cuts the power: only durable data remains. An unsynced sector that survives may be torn, or an older version. */
  cutPower(isLost: SectorLoss, random: SeededRandom): void {
    for (const [sector, unsynced] of this.#unsynced) {
      if (isLost()) continue;
      const [from, to] = this.#rangeOf(sector);
      const older = unsynced.older.length > 0 && random.chance(0.3) ? random.pick(unsynced.older).bytes : undefined;
      const bytes = older ?? this.#seen.subarray(from, to);
      // A sector is written byte by byte in order, so a torn write does not change bytes that were synced before.
      const torn = random.chance(0.2) ? random.between(0, bytes.byteLength) : bytes.byteLength;
      this.#keep(from, bytes.subarray(0, torn));
    }
    this.#unsynced.clear();
    this.#phantoms.clear();
    this.#seen = this.#durable.slice();
    this.#sizeBytes = this.#durableSizeBytes;
  }

  /** Flips a bit in the durable and the visible contents. */
  flip(offset: number, bit: number): void {
    for (const bytes of [this.#durable, this.#seen])
      if (offset < bytes.byteLength) bytes[offset] = (bytes[offset] ?? 0) ^ (1 << bit);
  }

  /** Creates a file with durable contents. */
  static holding(path: string, bytes: Uint8Array): SimulatedFile {
    const file = new SimulatedFile(path);
    file.#durable = Uint8Array.from(bytes);
    file.#seen = file.#durable.slice();
    file.#durableSizeBytes = file.#sizeBytes = bytes.byteLength;
    return file;
  }

  /** Copies the durable contents. */
  clone(): SimulatedFile {
    return SimulatedFile.holding(this.path, this.durable);
  }

  #touch(sector: number): void {
    const unsynced = this.#unsynced.get(sector);
    if (unsynced === undefined) {
      this.#unsynced.set(sector, { write: this.#writes, older: [] });
      return;
    }
    const [from, to] = this.#rangeOf(sector);
    unsynced.older.push({ write: unsynced.write, bytes: this.#seen.slice(from, to) });
    if (unsynced.older.length > versionsMax) unsynced.older.shift();
    unsynced.write = this.#writes;
  }

  #endSync({ write, sizeBytes }: SyncPoint, isLost: SectorLoss): void {
    for (const [sector, unsynced] of this.#unsynced) {
      const [from, to] = this.#rangeOf(sector);
      if (unsynced.write <= write) {
        this.#unsynced.delete(sector);
        if (isLost()) {
          this.#phantoms.add(sector);
          continue;
        }
        this.#keep(from, this.#seen.subarray(from, to));
      } else {
        // Written again while the sync was in progress.
        const synced = unsynced.older.findLast((version) => version.write <= write);
        if (synced === undefined || isLost()) continue;
        this.#keep(from, synced.bytes);
        unsynced.older.splice(0, unsynced.older.indexOf(synced) + 1);
      }
      this.#phantoms.delete(sector);
    }
    if (this.#phantoms.size > 0) return;
    this.#durable = withRoom(this.#durable, sizeBytes);
    this.#durableSizeBytes = Math.max(this.#durableSizeBytes, sizeBytes);
  }

  #keep(from: number, bytes: Uint8Array): void {
    const end = from + bytes.byteLength;
    this.#durable = withRoom(this.#durable, end);
    this.#durable.set(bytes, from);
    this.#durableSizeBytes = Math.max(this.#durableSizeBytes, end);
  }

  #rangeOf(sector: number): [number, number] {
    const from = sector * sectorBytes;
    return [from, Math.max(from, Math.min(from + sectorBytes, this.#sizeBytes))];
  }
}

function sectorOf(offset: number): number {
  return Math.floor(offset / sectorBytes);
}

/** `bytes`, or a larger copy: at least twice as large, so that a file that grows is not copied again and again. */
function withRoom(bytes: Uint8Array<ArrayBuffer>, neededBytes: number): Uint8Array<ArrayBuffer> {
  if (neededBytes <= bytes.byteLength) return bytes;
  const larger = new Uint8Array(Math.max(neededBytes, 2 * bytes.byteLength, 4_096));
  larger.set(bytes);
  return larger;
}
