/**
 * How a file is opened. `read`: it must exist. `update`: to read and write, it must exist. `replace`: created or
 * emptied. `create`: created, fails with `EEXIST` if it exists.
 */
export type OpenMode = 'read' | 'update' | 'replace' | 'create';

/** An open file. Errors are Node's, with their `code`. */
export interface OpenFile {
  /** Reads up to `length` bytes at `position` into the start of `buffer`. Returns how many, 0 at the end. */
  read(buffer: Uint8Array, length: number, position: number): Promise<number>;
  /**
   * Writes up to `length` bytes of `buffer` from `from` at `position`. Returns how many, which may be fewer without an
   * error.
   */
  write(buffer: Uint8Array, from: number, length: number, position: number): Promise<number>;
  /**
   * Resolves once all writes and the file's size are on disk (fdatasync). With `inPlace` it may block the process, if
   * the disk is fast.
   */
  sync(options?: { readonly inPlace?: boolean }): Promise<void>;
  sizeBytes(): Promise<number>;
  /**
   * Whether opening `path` would give this file. False only if that is certain: the file was removed, moved, replaced,
   * or is out of this user's reach. Never rejects.
   */
  isAt?(path: string): Promise<boolean>;
  /** Idempotent. */
  close(): Promise<void>;
}

/** The file system that stores the log and the usage record. Tests inject faults here. */
export interface FileSystem {
  /** Creates a directory with its parents durably, unless it exists. */
  makeFolder(path: string): Promise<void>;
  /** The names in a directory. */
  list(directory: string): Promise<string[]>;
  open(path: string, mode: OpenMode): Promise<OpenFile>;
  /** Replaces the file `to` atomically. A directory is renamed only to a name that is free. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** Removes an empty directory. */
  removeFolder?(path: string): Promise<void>;
  /** The space that is left on the disk of a directory, or undefined if it is unknown. Never rejects. */
  freeBytes?(directory: string): Promise<number | undefined>;
  /**
   * Takes an exclusive lock on a file, which is created if necessary. The lock ends with `release`, or with the process.
   * If it is taken, the result names its holder for a message. Without this method, a directory is locked by a process
   * id, which other containers and machines can't check.
   */
  lock?(path: string): Promise<{ release(): void } | { readonly holder: string }>;
  /** Makes created, renamed and removed files of a directory durable. */
  syncFolder(path: string): Promise<void>;
}
