import { join } from 'node:path';
import type { FileSystem, OpenFile } from '@lic/interfaces';
import { closeQuietly, FileInDoubt, removeIfThere, syncFile, writeFully } from '@lic/replication/internal';
import { storeDetached } from './store-errors.ts';

/** A segment that is ready to be written: durably full of zeros. */
export interface ReadySegment {
  readonly number: number;
  readonly file: OpenFile;
  readonly sizeBytes: number;
}

/**
 * The block with which segments are zero-filled. It is small because Linux may cache the bytes of one write as one
 * unit, and then walks all of that unit for each later write and sync within it. With 1 MiB a sync took a sixth more
 * CPU time, and counted as 1 MiB written.
 */
const zeros = new Uint8Array(128 * 1_024);
const namePattern = /^log-(\d{10})\.seg$/;
/** Name of a segment that is not complete yet. */
export const preparingName = 'log-next.tmp';

export function segmentName(number: number): string {
  return `log-${String(number).padStart(10, '0')}.seg`;
}

/** The number in a segment's file name; undefined for other files. */
export function segmentNumber(name: string): number | undefined {
  const match = namePattern.exec(name);
  return match === null ? undefined : Number(match[1]);
}

/** The numbers of the segments among the names in a directory, in ascending order. */
export function segmentNumbers(names: readonly string[]): number[] {
  return names.flatMap((name) => segmentNumber(name) ?? []).sort((a, b) => a - b);
}

/** Overwrites `from` to `to` with zeros. */
export async function writeZeros(file: OpenFile, from: number, to: number): Promise<void> {
  for (let at = from; at < to; at += zeros.byteLength)
    await writeFully(file, zeros, Math.min(zeros.byteLength, to - at), at);
}

/** Takes the place of a segment that a detached log can't create. Like a removed file, it keeps nothing for a restart. */
export const discardingFile: OpenFile = {
  read: () => Promise.resolve(0),
  write: (_buffer, _from, length) => Promise.resolve(length),
  sync: () => Promise.resolve(),
  sizeBytes: () => Promise.resolve(0),
  isAt: () => Promise.resolve(false),
  close: () => Promise.resolve(),
};

interface SegmentFilesOptions {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly segmentBytes: number;
  /** See `LogWriter.isDetached`. */
  readonly isDetached: () => Promise<boolean>;
}

/**
 * Prepares segments before they are used. A sync of existing blocks costs a third less than one that also grows the
 * file, and a full disk is noticed before it is written to.
 */
export class SegmentFiles {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #segmentBytes: number;
  readonly #isDetached: () => Promise<boolean>;
  #prepared: ReadySegment | undefined;
  #number = 0;
  #preparing: Promise<ReadySegment | { readonly error: unknown }> | undefined;
  #isStopping = false;
  /** Segments that still have to be removed. */
  readonly #obsolete = new Set<number>();

  constructor({ fileSystem, directory, segmentBytes, isDetached }: SegmentFilesOptions) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#segmentBytes = segmentBytes;
    this.#isDetached = isDetached;
  }

  /** The next segment, once it is ready. */
  get prepared(): ReadySegment | undefined {
    return this.#prepared;
  }

  /** Prepares segment `number` in the background, or reuses the file if it exists. */
  prepare(number: number, exists = false): void {
    this.#number = number;
    this.#prepared = undefined;
    this.#preparing = (exists ? this.#reuse() : this.#make()).then(
      (ready) => (this.#prepared = ready),
      (error: unknown) => ({ error }),
    );
  }

  /** Returns the prepared segment, of at least `bytesMin`. May be called again after an error of the file system. */
  async take(bytesMin: number): Promise<ReadySegment> {
    let ready = await this.#preparing;
    // An attempt that failed in the background may succeed now.
    if (ready === undefined || 'error' in ready) ready = await this.#makeOrDiscard();
    this.#preparing = Promise.resolve(ready);
    const large = await this.extend(ready, bytesMin).catch(async (error: unknown) => {
      if (error instanceof FileInDoubt) {
        this.#preparing = undefined;
        await closeQuietly(ready.file);
      }
      throw error;
    });
    this.#preparing = undefined;
    return large;
  }

  /** Enlarges an unused segment if it is smaller than `bytesMin`. */
  async extend(segment: ReadySegment, bytesMin: number): Promise<ReadySegment> {
    if (segment.sizeBytes >= bytesMin) return segment;
    await writeZeros(segment.file, segment.sizeBytes, bytesMin);
    await syncFile(segment.file);
    return { ...segment, sizeBytes: bytesMin };
  }

  /** Removes segments durably, oldest first. One that can't be removed now is removed with the next ones. */
  async remove(numbers: readonly number[]): Promise<void> {
    for (const number of numbers) this.#obsolete.add(number);
    if (this.#obsolete.size === 0) return;
    for (const number of this.#obsolete) {
      await removeIfThere(this.#fileSystem, join(this.#directory, segmentName(number)));
      this.#obsolete.delete(number);
    }
    await this.#fileSystem.syncFolder(this.#directory);
  }

  /** Prepares the next segment again, because its file may be gone. */
  async prepareAgain(): Promise<void> {
    const ready = await this.#preparing;
    if (ready !== undefined && 'file' in ready) await closeQuietly(ready.file);
    this.prepare(this.#number);
  }

  /** Ends the preparation. A segment that is ready is kept for the next start. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    const ready = await this.#preparing;
    this.#preparing = undefined;
    if (ready !== undefined && 'file' in ready) await ready.file.close();
  }

  /**
   * Opens an existing prepared segment. One of another size is recreated, because the process that enlarged it may have
   * died before the sync.
   */
  async #reuse(): Promise<ReadySegment> {
    const file = await this.#fileSystem.open(join(this.#directory, segmentName(this.#number)), 'update');
    const sizeBytes = await file.sizeBytes().catch(() => 0);
    if (sizeBytes === this.#segmentBytes) return { number: this.#number, file, sizeBytes };
    await closeQuietly(file);
    return this.#make();
  }

  /** A detached log must take writes, or the server could not sign the backup that saves its data. */
  async #makeOrDiscard(): Promise<ReadySegment> {
    try {
      return await this.#make();
    } catch (error) {
      if (!(await this.#isDetached())) throw error;
      return { number: this.#number, file: discardingFile, sizeBytes: this.#segmentBytes };
    }
  }

  /** Creates a zero-filled segment. It gets its name only when complete, so a short segment always means truncation. */
  async #make(): Promise<ReadySegment> {
    if (await this.#isDetached()) throw storeDetached(this.#directory);
    const temporary = join(this.#directory, preparingName);
    // A file whose sync failed is not used again.
    await removeIfThere(this.#fileSystem, temporary);
    const file = await this.#fileSystem.open(temporary, 'create');
    try {
      for (let at = 0; at < this.#segmentBytes; at += zeros.byteLength) {
        if (this.#isStopping) throw new Error('The store was closed.');
        await writeZeros(file, at, Math.min(at + zeros.byteLength, this.#segmentBytes));
      }
      await file.sync();
      await this.#fileSystem.rename(temporary, join(this.#directory, segmentName(this.#number)));
      await this.#fileSystem.syncFolder(this.#directory);
    } catch (error) {
      await closeQuietly(file);
      throw error;
    }
    return { number: this.#number, file, sizeBytes: this.#segmentBytes };
  }
}
