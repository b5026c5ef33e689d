import { createHash } from 'node:crypto';
import { basename, dirname, join } from 'node:path';
import { errorCode, type FileSystem, type OpenFile } from '@lic/interfaces';
import { closeQuietly, readAroundErrors, writeFully } from '@lic/replication/internal';

const chunkBytes = 1_024 * 1_024;
/** The name of an automatic copy, after that of its store. The number orders the copies, since clocks may go back. */
const automaticPattern = /^-aside-\w+-(auto|torn)(\d+)$/;

/**
 * Why a copy is made: for an administrator's command, for the server's own decision, or for a torn tail. Of each of the
 * last two kinds, only the oldest and the newest copy are kept.
 */
export type CopyKind = 'requested' | 'auto' | 'torn';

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

  /** The path of a copy that has all these files of the store already, with the same bytes. */
  async findSame(isCompared: (name: string) => boolean): Promise<string | undefined> {
    const files = (await this.#fileSystem.list(this.#directory)).filter(isCompared).sort().reverse();
    for (const ending of await this.#endings()) {
      const path = `${this.#directory}${ending}`;
      // A copy that can't be read is of no use.
      if (!ending.startsWith('-aside-') || !(await this.#hasAll(path, files).catch(() => false))) continue;
      // The process that made it may have died before its name was durable.
      await this.#fileSystem.syncFolder(this.#parent);
      return path;
    }
    return undefined;
  }

  /**
   * Copies these files durably, and returns the path of the copy. It never replaces another copy. Sectors that can't be
   * read become zeros.
   */
  async keep(files: readonly string[], name: string, kind: CopyKind): Promise<string> {
    const isAutomatic = kind !== 'requested';
    const endings = await this.#endings();
    const numberOf = (ending: string): number => {
      const [, itsKind, number] = automaticPattern.exec(ending) ?? [];
      return itsKind === kind ? Number(number) : 0;
    };
    const automatic = endings.filter((one) => numberOf(one) > 0).sort((a, b) => numberOf(a) - numberOf(b));
    let ending = isAutomatic ? `-${name}-${kind}${numberOf(automatic.at(-1) ?? '') + 1}` : `-${name}`;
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

  async #hasAll(copy: string, files: readonly string[]): Promise<boolean> {
    for (const name of files)
      if ((await this.#hashOf(join(copy, name))) !== (await this.#hashOf(join(this.#directory, name)))) return false;
    return true;
  }

  async #hashOf(path: string): Promise<string> {
    const file = await this.#fileSystem.open(path, 'read');
    try {
      const hash = createHash('sha256');
      for await (const chunk of chunksOf(file)) hash.update(chunk);
      return hash.digest('hex');
    } finally {
      await closeQuietly(file);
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

/** Sectors that can't be read become zeros. */
export async function copyBytes(source: OpenFile, target: OpenFile): Promise<void> {
  let position = 0;
  for await (const chunk of chunksOf(source)) {
    await writeFully(target, chunk, chunk.byteLength, position);
    position += chunk.byteLength;
  }
}

/** Each chunk is valid until the next one is read. */
async function* chunksOf(file: OpenFile): AsyncGenerator<Uint8Array> {
  const chunk = new Uint8Array(Math.min(chunkBytes, await file.sizeBytes()));
  for (let position = 0; ; ) {
    const count = await readAroundErrors(file, chunk, position);
    if (count === 0) return;
    yield chunk.subarray(0, count);
    position += count;
  }
}
