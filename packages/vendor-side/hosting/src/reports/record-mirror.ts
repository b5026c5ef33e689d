import { appendFile, lstat, mkdtemp, readdir, rm, stat, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { readUsageFileName } from '@lic/core/internal';
import { errorCode, LicError, type OpenFile } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import type { CustomerStorage } from '../storage/hosting-storage.ts';

/** A line ends with the hash of all lines up to it, so two files that agree in these last bytes agree before them too. */
const tailBytes = 80;

interface Mirrored {
  /** The size of a copy; 0 for a link. */
  readonly bytes: number;
  readonly tail: Buffer;
}
const empty: Mirrored = { bytes: 0, tail: Buffer.alloc(0) };

interface Update {
  readonly signal: AbortSignal;
  readonly sliceBytes: number;
  /** Called with the size that the copies will have, before they are made. It throws if that is too much. */
  readonly makeRoom: (bytes: number) => Promise<void>;
}

/**
 * One customer's usage record in a private temporary directory, where a reader process also keeps its summaries. Files
 * on this machine's disk are linked, and others are copied.
 */
export class RecordMirror {
  /** The size of the copies, including those that are being made. */
  bytes = 0;
  readonly #usage: CustomerStorage['usage'];
  readonly #parent: string;
  readonly #changes = new SerialQueue();
  readonly #files = new Map<string, Mirrored>();
  #directory: string | undefined;

  constructor(usage: CustomerStorage['usage'], parent: string) {
    this.#usage = usage;
    this.#parent = parent;
  }

  /** Adds what the record has gained, and returns the directory. */
  async update(update: Update): Promise<string> {
    const { fileSystem, folder } = this.#usage;
    const sizes = new Map<string, number>();
    for (const name of await fileSystem.list(folder))
      if (readUsageFileName(name) !== undefined) sizes.set(name, await this.#bytesToCopy(name));
    await update.makeRoom([...sizes.values()].reduce((sum, bytes) => sum + bytes, 0));
    return this.#changes.run(() => this.#mirror(sizes, update));
  }

  /** Removes the directory. A later update makes a new one. */
  remove(): Promise<void> {
    this.bytes = 0;
    return this.#changes.run(() => this.#remove());
  }

  async #remove(): Promise<void> {
    if (this.#directory !== undefined) await rm(this.#directory, { recursive: true, force: true });
    this.#directory = undefined;
    this.#files.clear();
  }

  async #mirror(sizes: ReadonlyMap<string, number>, update: Update): Promise<string> {
    if (!(await this.#isIntact())) await this.#remove();
    this.#directory ??= await mkdtemp(join(this.#parent, `lic-reports-${process.pid}-`));
    const directory = this.#directory;
    for (const name of this.#files.keys()) if (!sizes.has(name)) await this.#drop(directory, name);
    for (const [name, bytes] of sizes) {
      update.signal.throwIfAborted();
      if (this.#files.get(name)?.bytes === bytes) continue;
      if (this.#isLinked) {
        await symlink(this.#sourceOf(name), join(directory, name));
        this.#files.set(name, empty);
      } else await this.#withFile(name, (file) => this.#copy(file, { directory, name, bytes }, update));
    }
    return directory;
  }

  /** A cleaner of temporary files may have removed some, and a report must not take the rest for the whole record. */
  async #isIntact(): Promise<boolean> {
    if (this.#directory === undefined) return true;
    try {
      const names = new Set(await readdir(this.#directory));
      return isOwn(await stat(this.#directory)) && [...this.#files.keys()].every((name) => names.has(name));
    } catch {
      return false;
    }
  }

  async #copy(file: OpenFile, target: { directory: string; name: string; bytes: number }, update: Update) {
    const { directory, name, bytes } = target;
    let copied = this.#files.get(name) ?? empty;
    if (copied.bytes > bytes || !(await stillHas(file, copied))) copied = empty;
    if (copied.bytes === 0) await this.#drop(directory, name);
    // If a write fails halfway, the next update begins this file again.
    this.#files.delete(name);
    while (copied.bytes < bytes) {
      update.signal.throwIfAborted();
      const slice = await read(file, copied.bytes, Math.min(update.sliceBytes, bytes - copied.bytes));
      if (slice.length === 0) throw new LicError('EIO', `${name} has shrunk since it was last read.`);
      await appendFile(join(directory, name), slice, { mode: 0o600 });
      copied = { bytes: copied.bytes + slice.length, tail: Buffer.from(slice.subarray(-tailBytes)) };
    }
    if (copied.bytes > 0) this.#files.set(name, copied);
  }

  async #drop(directory: string, name: string): Promise<void> {
    await rm(join(directory, name), { force: true });
    this.#files.delete(name);
  }

  /** On Windows, a link needs a privilege. */
  get #isLinked(): boolean {
    return this.#usage.isOnDisk === true && process.platform !== 'win32';
  }

  async #bytesToCopy(name: string): Promise<number> {
    return this.#isLinked ? 0 : this.#withFile(name, (file) => file.sizeBytes());
  }

  async #withFile<Result>(name: string, work: (file: OpenFile) => Promise<Result>): Promise<Result> {
    const file = await this.#usage.fileSystem.open(this.#sourceOf(name), 'read');
    try {
      return await work(file);
    } finally {
      await file.close();
    }
  }

  #sourceOf(name: string): string {
    return `${this.#usage.folder}/${name}`;
  }
}

/** Whether the file still begins with what was copied. A server cuts off lines that turn out not to be in its log. */
async function stillHas(file: OpenFile, { bytes, tail }: Mirrored): Promise<boolean> {
  return bytes === 0 || tail.equals(await read(file, bytes - tail.length, tail.length));
}

async function read(file: OpenFile, position: number, length: number): Promise<Buffer> {
  const buffer = Buffer.alloc(length);
  return buffer.subarray(0, await file.read(buffer, length, position));
}

/** Removes the directories that killed processes of this user have left. */
export async function removeAbandonedMirrors(parent: string): Promise<void> {
  for (const name of await readdir(parent)) {
    const pid = /^lic-reports-(\d+)-\w{6}$/.exec(name)?.[1];
    if (pid === undefined || isAnotherProcess(Number(pid))) continue;
    const path = join(parent, name);
    const found = await lstat(path).catch(() => undefined);
    if (found?.isDirectory() === true && isOwn(found)) await rm(path, { recursive: true, force: true });
  }
}

function isOwn({ uid }: { readonly uid: number }): boolean {
  return uid === (process.getuid?.() ?? uid);
}

/** In a container, a restarted process has the id of the one before it. */
function isAnotherProcess(pid: number): boolean {
  try {
    return pid !== process.pid && process.kill(pid, 0);
  } catch (error) {
    return errorCode(error) !== 'ESRCH';
  }
}
