import type { FileSystem, StateMachine } from '@lic/interfaces';
import { readEntries } from './log-recovery.ts';
import { readRecordFile } from './record-file.ts';
import { segmentNumbers } from './segment-files.ts';
import { readParts, snapshotNames, verifySnapshotFile } from './snapshot-files.ts';

/**
 * Shows a stored log to a state machine without applying it: the machine restores the newest valid snapshot, and
 * prepares each stored command. Damaged parts are skipped. Nothing is written or locked, so a server may be running.
 *
 * @returns The owner's record, if there is one.
 * @throws `STORE_VERSION`, the errors of the machine, and those of the file system, such as `ENOENT` if a running
 * server deletes a file.
 */
export async function peekLog(
  fileSystem: FileSystem,
  directory: string,
  machine: Pick<StateMachine<unknown>, 'restore' | 'prepare'>,
): Promise<Uint8Array | undefined> {
  const names = await fileSystem.list(directory);
  for (const name of snapshotNames(names)) {
    const snapshot = await verifySnapshotFile(fileSystem, directory, name);
    if (snapshot === undefined) continue;
    try {
      await machine.restore(readParts(snapshot.file, snapshot.bodyOffset, snapshot.bodyBytes));
    } finally {
      await snapshot.file.close();
    }
    break;
  }
  const numbers = segmentNumbers(names);
  for (const { kind, data } of await readEntries(fileSystem, directory, numbers))
    if (kind === 'command') await machine.prepare?.(data);
  await readRecordFile(fileSystem, directory, 'history');
  return peekOwner(fileSystem, directory);
}

/** Reads the owner's record without locking the directory. Undefined if it is missing or damaged. */
export async function peekOwner(fileSystem: FileSystem, directory: string): Promise<Uint8Array | undefined> {
  return (await readRecordFile(fileSystem, directory, 'owner')).record;
}
