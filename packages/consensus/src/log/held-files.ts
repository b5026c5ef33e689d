import { dirname, join } from 'node:path';
import type { FileSystem, OpenFile } from '@lic/interfaces';
import { closeQuietly } from '@lic/replication/internal';
import { SerialQueue } from '@lic/runtime/internal/async';

/**
 * Keeps the finished files of a store open, so that they can still be read after they were removed from outside. It
 * also holds the parent directory, to recognize it later.
 */
export class HeldFiles {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #files = new Map<string, OpenFile>();
  readonly #changes = new SerialQueue();
  #parent: OpenFile | undefined;

  constructor(fileSystem: FileSystem, directory: string) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
  }

  get(name: string): OpenFile | undefined {
    return this.#files.get(name);
  }

  /** Whether the store's parent directory is still the one in which it was opened. */
  async isParentInPlace(): Promise<boolean> {
    return (await this.#parent?.isAt?.(dirname(this.#directory))) === true;
  }

  /**
   * Holds these files, and releases all others. While the directory is detached, a name may lead to a foreign file. Never
   * rejects: a file that can't be opened now is tried again with the next call.
   */
  hold(names: () => readonly string[], isDetached: () => Promise<boolean>): Promise<void> {
    const open = async (path: string): Promise<OpenFile | undefined> => {
      const file = await this.#fileSystem.open(path, 'read').catch(() => undefined);
      if (file === undefined || !(await isDetached())) return file;
      await closeQuietly(file);
      return undefined;
    };
    return this.#changes.run(async () => {
      const wanted = names();
      await this.#releaseAllBut(wanted);
      this.#parent ??= await open(dirname(this.#directory));
      for (const name of wanted) {
        const file = this.#files.get(name) ?? (await open(join(this.#directory, name)));
        if (file !== undefined) this.#files.set(name, file);
      }
    });
  }

  /** Holds a file that is open already, and whose path may no longer lead to it. */
  adopt(name: string, file: OpenFile): Promise<void> {
    return this.#changes.run(async () => {
      const before = this.#files.get(name);
      this.#files.set(name, file);
      if (before !== undefined) await closeQuietly(before);
    });
  }

  /** Closes the files. The parent directory is closed too, unless the store stays open. */
  release(scope: 'files' | 'all'): Promise<void> {
    return this.#changes.run(async () => {
      await this.#releaseAllBut([]);
      if (scope === 'files' || this.#parent === undefined) return;
      await closeQuietly(this.#parent);
      this.#parent = undefined;
    });
  }

  async #releaseAllBut(wanted: readonly string[]): Promise<void> {
    for (const [name, file] of this.#files) {
      if (wanted.includes(name)) continue;
      this.#files.delete(name);
      await closeQuietly(file);
    }
  }
}
