import { type FileSystem, LicError, type OpenFile, type OpenMode } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import type { SharedStore } from './shared-store.ts';
import type { TenureWriter } from './tenure-writer.ts';

/** The one directory of {@link TenureFiles}. */
export const usageFolder = 'usage';

/** A file's unsent end is stored once it has this size, even without a sync. */
const unsentBytesMax = 256 * 1024;

interface StoredFile {
  name: string;
  storedBytes: number;
  /** What follows the stored part, and has not been confirmed by the store. */
  unsent: Uint8Array;
  readonly flushes: SerialQueue;
}

/**
 * A customer's usage files in a shared store. Files only grow at their ends. As on a disk, a write is durable only after
 * a sync or a close: until then the log has its lines, and the next owner writes them again.
 */
export class TenureFiles implements FileSystem {
  readonly #store: Pick<SharedStore, 'readFile'>;
  readonly #writer: TenureWriter;
  readonly #files = new Map<string, StoredFile>();

  constructor(store: Pick<SharedStore, 'readFile'>, writer: TenureWriter, sizes: ReadonlyMap<string, number>) {
    this.#store = store;
    this.#writer = writer;
    for (const [name, storedBytes] of sizes) this.#add(name, storedBytes);
  }

  async makeFolder(): Promise<void> {}

  async syncFolder(): Promise<void> {}

  async list(): Promise<string[]> {
    return [...this.#files.keys()];
  }

  async open(path: string, mode: OpenMode): Promise<OpenFile> {
    const name = nameIn(path);
    if (mode === 'create' && this.#files.has(name)) throw new LicError('EEXIST', `${path} exists.`);
    if (mode === 'create' || mode === 'replace') {
      await this.#writer.write({ kind: 'createFile', name });
      this.#add(name, 0);
    }
    const file = this.#existing(path);
    return {
      read: (buffer, length, position) => this.#read(file, buffer.subarray(0, length), position),
      write: (buffer, from, length, position) => this.#append(file, buffer.subarray(from, from + length), position),
      sync: () => this.#flush(file),
      sizeBytes: async () => file.storedBytes + file.unsent.length,
      close: async () => (mode === 'read' ? undefined : this.#flush(file)),
    };
  }

  async rename(from: string, to: string): Promise<void> {
    const file = this.#existing(from);
    await this.#flush(file);
    await this.#writer.write({ kind: 'renameFile', from: file.name, to: nameIn(to) });
    this.#files.delete(file.name);
    file.name = nameIn(to);
    this.#files.set(file.name, file);
  }

  async remove(path: string): Promise<void> {
    const { name } = this.#existing(path);
    await this.#writer.write({ kind: 'removeFile', name });
    this.#files.delete(name);
  }

  /** Forgets all files, after the store has erased them. */
  clear(): void {
    this.#files.clear();
  }

  #add(name: string, storedBytes: number): void {
    this.#files.set(name, { name, storedBytes, unsent: new Uint8Array(0), flushes: new SerialQueue() });
  }

  #existing(path: string): StoredFile {
    const file = this.#files.get(nameIn(path));
    if (file === undefined) throw new LicError('ENOENT', `${path} does not exist.`);
    return file;
  }

  async #read({ name, storedBytes, unsent }: StoredFile, into: Uint8Array, position: number): Promise<number> {
    if (position >= storedBytes) {
      const part = unsent.subarray(position - storedBytes, position - storedBytes + into.length);
      into.set(part);
      return part.length;
    }
    const length = Math.min(into.length, storedBytes - position);
    const { label } = this.#writer.mark;
    const part = await this.#writer.unlessEnded(() => this.#store.readFile(label, name, { position, length }));
    // The reader would take a short answer, as from a deposed primary, for the end of the file, and cut the record there.
    if (part.length < length) throw new LicError('EIO', `The storage returned incomplete data for ${name}.`);
    into.set(part);
    const rest = unsent.subarray(0, into.length - length);
    into.set(rest, length);
    return length + rest.length;
  }

  async #append(file: StoredFile, bytes: Uint8Array, position: number): Promise<number> {
    if (position !== file.storedBytes + file.unsent.length) throw new LicError('EIO', `${file.name} is append-only.`);
    file.unsent = Buffer.concat([file.unsent, bytes]);
    try {
      if (file.unsent.length >= unsentBytesMax) await this.#flush(file);
    } catch (error) {
      // The caller repeats the write at the same position.
      file.unsent = file.unsent.subarray(0, position - file.storedBytes);
      throw error;
    }
    return bytes.length;
  }

  /** After a flush that has found no room, the next one sends the same bytes again. */
  #flush(file: StoredFile): Promise<void> {
    const flush = async (): Promise<void> => {
      const { name, storedBytes: position, unsent: bytes } = file;
      if (bytes.length === 0) return;
      await this.#writer.write({ kind: 'appendFile', name, position, bytes });
      file.storedBytes += bytes.length;
      file.unsent = Uint8Array.from(file.unsent.subarray(bytes.length));
    };
    return file.flushes.run(flush);
  }
}

function nameIn(path: string): string {
  return path.slice(usageFolder.length + 1);
}
