import { stat } from 'node:fs/promises';
import { firstStartMiB, logDirectory, usageDirectory } from '@lic/common/src/config/data-paths.ts';
import { nodeFileSystem } from '@lic/consensus';
import { type FileSystem, LicError } from '@lic/interfaces';
import type { Backup } from './read-backup.ts';

const mebibyte = 2 ** 20;

/** Throws `STORE_FULL` unless the backup fits into the data directory, whose parts may be on different disks. */
export async function checkRestoreRoom(
  data: string,
  { ledgerBytes, usageBytes }: Pick<Backup, 'ledgerBytes' | 'usageBytes'>,
  fileSystem: Pick<FileSystem, 'freeBytes'> = nodeFileSystem(),
): Promise<void> {
  const log = await diskOf(logDirectory(data), data);
  const usage = await diskOf(usageDirectory(data), data);
  const logBytes = firstStartMiB * mebibyte + ledgerBytes;
  const needs = [
    { directory: log.directory, bytes: logBytes + (log.device === usage.device ? usageBytes : 0) },
    { directory: usage.directory, bytes: usageBytes },
  ];
  for (const { directory, bytes } of needs) {
    const freeBytes = (await fileSystem.freeBytes?.(directory)) ?? Number.POSITIVE_INFINITY;
    if (freeBytes >= bytes) continue;
    throw new LicError(
      'STORE_FULL',
      `Not enough disk space for the backup in ${directory}: ${Math.ceil(bytes / mebibyte)} MiB needed, ${Math.floor(freeBytes / mebibyte)} MiB free. Nothing has changed.`,
      { retryable: true, details: { directory } },
    );
  }
}

/** A directory that does not exist yet will be on the disk of its parent. */
async function diskOf(directory: string, parent: string): Promise<{ directory: string; device: number }> {
  const found = await stat(directory).catch(() => undefined);
  return found === undefined
    ? { directory: parent, device: (await stat(parent)).dev }
    : { directory, device: found.dev };
}
