import { basename, dirname, join } from 'node:path';
import { errorCode, type FileSystem, type OpenFile } from '@lic/interfaces';
import { closeQuietly, readFully, writeFully } from '@lic/replication/internal';

const chunkBytes = 1_024 * 1_024;
/** The name of an automatic copy, after that of its store. The number orders the copies, since clocks may go back. */
const automaticPattern = /^-aside-\w+-auto(\d+)$/;

/**
 * The copies of a store's directory, which lie beside it. A copy has the name of the draft while it is written or
 * removed, so one with any other name is complete. The methods throw the file system's errors.
 */
export class DirectoryCopies {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #parent: string;
  readonly #draft: string;

  constructor(fileSystem: FileSystem, directory: string) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#parent = dirname(directory);
    this.#draft = `${directory}-copy.tmp`;
  }

  /** The size of these files of the store. One that can't be opened, as after a compaction, counts as empty. */
  async bytesOf(files: readonly string[]): Promise<number> {
    let bytes = 0;
    for (const name of files) {
      const file = await this.#fileSystem.open(join(this.#directory, name), 'read').catch(() => undefined);
      if (file !== undefined) bytes += await file.sizeBytes().finally(() => closeQuietly(file));
    }
    return bytes;
  }

  /** Copies these files durably, and returns the path of the copy. It never replaces another copy. */
  async keep(files: readonly string[], name: string, isAutomatic: boolean): Promise<string> {
    const endings = await this.#endings();
    const numberOf = (ending: string): number => Number(automaticPattern.exec(ending)?.[1] ?? 0);
    const automatic = endings.filter((one) => numberOf(one) > 0).sort((a, b) => numberOf(a) - numberOf(b));
    let ending = isAutomatic ? `-${name}-auto${numberOf(automatic.at(-1) ?? '') + 1}` : `-${name}`;
    for (let count = 2; endings.includes(ending); count++) ending = `-${name}-${count}`;
    const path = `${this.#directory}${ending}`;
    try {
      await this.#fileSystem.makeFolder(this.#draft);
      for (const file of files) await this.#copyFile(file);
      await this.#fileSystem.syncFolder(this.#draft);
      await this.#fileSystem.rename(this.#draft, path);
    } catch (error) {
      await this.removeDraft().catch(() => {});
      throw error;
    }
    await this.#fileSystem.syncFolder(this.#parent).catch(async (error: unknown) => {
      // Otherwise each retry would leave another copy.
      await this.#remove([ending]).catch(() => {});
      throw error;
    });
    // An older copy that can't be removed now is removed with the next one.
    if (isAutomatic) await this.#remove(automatic.slice(1)).catch(() => {});
    return path;
  }

  /** Removes what an interrupted copy or removal has left. */
  async removeDraft(): Promise<void> {
    try {
      for (const name of await this.#fileSystem.list(this.#draft))
        await this.#fileSystem.remove(join(this.#draft, name));
      await this.#fileSystem.removeFolder?.(this.#draft);
    } catch (error) {
      if (errorCode(error) !== 'ENOENT') throw error;
    }
  }

  /** What follows the store's name in the names of its copies. */
  async #endings(): Promise<string[]> {
    const own = basename(this.#directory);
    const names = await this.#fileSystem.list(this.#parent);
    return names.filter((name) => name.startsWith(own)).map((name) => name.slice(own.length));
  }

  async #remove(endings: readonly string[]): Promise<void> {
    for (const ending of endings) {
      await this.#fileSystem.rename(`${this.#directory}${ending}`, this.#draft);
      await this.#fileSystem.syncFolder(this.#parent);
      await this.removeDraft();
    }
  }

  async #copyFile(name: string): Promise<void> {
    const source = await this.#fileSystem.open(join(this.#directory, name), 'read');
    let target: OpenFile | undefined;
    try {
      target = await this.#fileSystem.open(join(this.#draft, name), 'replace');
      await copyBytes(source, target);
      await target.sync();
    } finally {
      await closeQuietly(source);
      if (target !== undefined) await closeQuietly(target);
    }
  }
}

async function copyBytes(source: OpenFile, target: OpenFile): Promise<void> {
  const chunk = new Uint8Array(Math.min(chunkBytes, await source.sizeBytes()));
  for (let position = 0; ; ) {
    const count = await readFully(source, chunk, chunk.byteLength, position);
    if (count === 0) return;
    await writeFully(target, chunk, count, position);
    position += count;
  }
}
