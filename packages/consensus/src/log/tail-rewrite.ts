import { join } from 'node:path';
import type { FileSystem, OpenFile } from '@lic/interfaces';
import { readFully, removeIfThere, syncFile, writeFully } from '@lic/replication/internal';
import { preparingName, segmentName, writeZeros } from './segment-files.ts';

/** The last segment, whose last batch may not be durable. */
export interface UnsyncedTail {
  readonly number: number;
  readonly sizeBytes: number;
  /** The offset at which the segment's last valid batch ends. */
  readonly offset: number;
  /** An unused segment, full of zeros, that may take the copy. */
  readonly spareSegment?: number | undefined;
  /** Name of the new file until it is complete. */
  readonly temporaryName?: string;
}

const partBytes = 1_024 * 1_024;

/**
 * Makes the last segment durable, up to its last valid batch, by copying it into another file, which then takes its
 * name. After a failed sync, the data that processes read from a file may be in memory only, and later syncs of that
 * file prove nothing; after a restart it is unknown whether a sync failed. Returns the new file's size. May be called
 * again after an error of the file system. The old file must not be open, since Windows would not let another one take
 * its name.
 */
export async function rewriteTail(fileSystem: FileSystem, directory: string, tail: UnsyncedTail): Promise<number> {
  const { number, offset, spareSegment, temporaryName = preparingName } = tail;
  const path = join(directory, segmentName(number));
  const temporary = join(directory, temporaryName);
  if (spareSegment !== undefined) {
    // Its blocks exist already, so no space is needed on a disk that may be full.
    await fileSystem.rename(join(directory, segmentName(spareSegment)), temporary);
    await fileSystem.syncFolder(directory);
  } else await removeIfThere(fileSystem, temporary);
  const file = await fileSystem.open(temporary, spareSegment === undefined ? 'create' : 'update');
  try {
    await copyStart(fileSystem, path, file, offset);
    await writeZeros(file, Math.max(offset, await file.sizeBytes()), tail.sizeBytes);
    await syncFile(file);
    const sizeBytes = await file.sizeBytes();
    await fileSystem.rename(temporary, path);
    await fileSystem.syncFolder(directory);
    return sizeBytes;
  } finally {
    await file.close();
  }
}

async function copyStart(fileSystem: FileSystem, from: string, to: OpenFile, lengthBytes: number): Promise<void> {
  const source = await fileSystem.open(from, 'read');
  try {
    const part = new Uint8Array(Math.min(partBytes, lengthBytes));
    for (let at = 0; at < lengthBytes; at += part.byteLength) {
      const count = Math.min(part.byteLength, lengthBytes - at);
      await readFully(source, part, count, at);
      await writeFully(to, part, count, at);
    }
  } finally {
    await source.close();
  }
}
