import type { FileSystem, LogEntry } from '@lic/interfaces';
import { readEntries } from './log-recovery.ts';
import { readRecordFile } from './record-file.ts';
import { segmentNumbers } from './segment-files.ts';
import { readParts, snapshotNames, verifySnapshotFile } from './snapshot-files.ts';

/** Receives a stored log in order. The entries may begin before the end of the snapshot. */
interface LogReader {
  /** `index` is the last entry that the snapshot includes. */
  onSnapshot(chunks: AsyncIterable<Uint8Array>, index: number): Promise<void>;
  onEntry(entry: LogEntry): Promise<void>;
}

/**
 * Reads the newest valid snapshot and each stored entry.
 * Damaged parts are skipped. Nothing is written or locked, so a server may be running.
 *
 * @returns The owner's record, if there is one.
 * @throws `STORE_VERSION`, the errors of the reader, and those of the file system, such as `ENOENT` if a running
 * server deletes a file.
 */
export async function peekLog(
  fileSystem: FileSystem,
  directory: string,
  reader: LogReader,
): Promise<Uint8Array | undefined> {
  const names = await fileSystem.list(directory);
  for (const name of snapshotNames(names)) {
    const snapshot = await verifySnapshotFile(fileSystem, directory, name);
    if (snapshot === undefined) continue;
    try {
      await reader.onSnapshot(readParts(snapshot.file, snapshot.bodyOffset, snapshot.bodyBytes), snapshot.meta.index);
    } finally {
      await snapshot.file.close();
    }
    break;
  }
  const numbers = segmentNumbers(names);
  for (const entry of await readEntries(fileSystem, directory, numbers)) await reader.onEntry(entry);
  await readRecordFile(fileSystem, directory, 'history');
  return peekOwner(fileSystem, directory);
}

/** Reads the owner's record without locking the directory. Undefined if it is missing or damaged. */
export async function peekOwner(fileSystem: FileSystem, directory: string): Promise<Uint8Array | undefined> {
  return (await readRecordFile(fileSystem, directory, 'owner')).record;
}
