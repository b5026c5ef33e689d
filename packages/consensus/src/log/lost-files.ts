import { join } from 'node:path';
import type { FileSystem, OpenFile } from '@lic/interfaces';
import { isPathNotFound } from '@lic/replication/internal';
import { replaceAtomically } from '@lic/runtime/internal/files';
import { copyBytes } from './directory-copy.ts';
import { HeldFiles } from './held-files.ts';
import type { LogWriter } from './log-writer.ts';
import { discardingFile, segmentName } from './segment-files.ts';
import { isOfLog, type StoreDirectory } from './store-directory.ts';
import { notRewritable } from './store-errors.ts';

/** An open store that is not damaged. */
export interface WritableStore {
  readonly writer: LogWriter;
  readonly storeDirectory: StoreDirectory;
}

/** Notices the files of an open store that were removed or replaced from outside, and writes them again. */
export class LostFiles {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #held: HeldFiles;
  /** The copy of the files that an unfinished {@link LostFiles.rewrite} has found in the directory. */
  #found: { readonly copy: string | undefined } | undefined;

  constructor(fileSystem: FileSystem, directory: string) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#held = new HeldFiles(fileSystem, directory);
  }

  /** Holds the files that the store needs now. Never rejects. */
  hold(store: WritableStore): Promise<void> {
    // A file system that can't recognize an open file never reports its loss. Windows lets nobody move an open log.
    if (store.writer.file?.isAt === undefined || process.platform === 'win32') return Promise.resolve();
    store.writer.retire = (name, file) => this.#held.adopt(name, file);
    return this.#held.hold(
      () => finishedFiles(store),
      () => store.writer.isDetached(),
    );
  }

  release(): Promise<void> {
    this.#found = undefined;
    return this.#held.release('all');
  }

  /** The paths of the lost files. Throws the file system's errors if it can't tell. */
  async find({ writer, storeDirectory }: WritableStore): Promise<readonly string[]> {
    const needed = (): readonly string[] => [...writer.segmentNames, ...storeDirectory.fileNames];
    const neededBefore = needed();
    const detached = await writer.detachedNames();
    const present = await this.#fileSystem.list(this.#directory).catch((error: unknown): string[] => {
      if (isPathNotFound(error)) return [];
      throw error;
    });
    // Other calls run meanwhile. They create a file before it is needed, and remove it after it is not.
    const missing = needed().filter((name) => neededBefore.includes(name) && !present.includes(name));
    return [...new Set([...detached, ...missing])].sort().map((name) => join(this.#directory, name));
  }

  /**
   * Writes all files again, from their open descriptors. Returns the path of the copy of the log that it has found in
   * their place. The newest segment goes first and the owner's record last, so that a part never looks like a whole log.
   * No other call of the store may be in progress. May be repeated after an error.
   */
  async rewrite(store: WritableStore, lock: () => Promise<void>): Promise<string | undefined> {
    const { writer, storeDirectory } = store;
    const sources = await this.#sources(store);
    await this.#fileSystem.makeFolder(this.#directory);
    await lock();
    const found = (await this.#fileSystem.list(this.#directory)).filter(isOfLog);
    this.#found ??= { copy: found.length === 0 ? undefined : await storeDirectory.keepAutomaticCopy() };
    for (const name of found) if (!sources.has(name)) await this.#fileSystem.remove(join(this.#directory, name));
    for (const [name, source] of sources) {
      const place = { path: join(this.#directory, name), draft: join(this.#directory, 'rewritten.tmp') };
      await replaceAtomically(this.#fileSystem, { ...place, directory: this.#directory }, (file) =>
        copyBytes(source, file),
      );
    }
    await storeDirectory.rewriteRecords();
    await writer.reattach();
    const { copy } = this.#found;
    this.#found = undefined;
    await this.#held.release('files');
    await this.hold(store);
    return copy;
  }

  async #sources(store: WritableStore): Promise<ReadonlyMap<string, OpenFile>> {
    // An unmounted disk looks the same, and a log that was written in its place would be hidden at the next start.
    if (!(await this.#held.isParentInPlace()))
      throw notRewritable(this.#directory, 'the directory that contains it was removed or replaced');
    const sources = new Map<string, OpenFile>();
    const add = (name: string, file: OpenFile | undefined): void => {
      if (file === undefined || file === discardingFile)
        throw notRewritable(this.#directory, `${name} can no longer be read`);
      sources.set(name, file);
    };
    add(segmentName(store.writer.segment), store.writer.file);
    for (const name of finishedFiles(store)) add(name, this.#held.get(name));
    return sources;
  }
}

/** The segments and snapshots that no longer change, newest first. */
function finishedFiles({ writer, storeDirectory }: WritableStore): readonly string[] {
  const segments = writer.segmentNames.filter((name) => name !== segmentName(writer.segment));
  return [...segments.toReversed(), ...storeDirectory.fileNames.filter(isOfLog)];
}
