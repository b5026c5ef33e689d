import { constants, open } from 'node:fs/promises';
import { join } from 'node:path';

/** Overwrites one byte of the file `disk.probe` in a data directory, and waits until the disk has it. */
export async function probeDisk(dataDirectory: string): Promise<void> {
  // Without truncation, the file keeps its block when the disk is full.
  const file = await open(join(dataDirectory, 'disk.probe'), constants.O_WRONLY | constants.O_CREAT, 0o600);
  try {
    await file.write('\n', 0);
    await file.datasync();
  } finally {
    await file.close();
  }
}
