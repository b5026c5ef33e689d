import { link, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { BorrowBackup } from '../borrow/stored-borrow.ts';

/** Keeps a file's content under a second name. Neither that nor restoring it needs space on the disk. */
export async function backUpFile(path: string): Promise<BorrowBackup> {
  const backup = join(dirname(path), `.${basename(path)}.returning`);
  const discard = (): Promise<void> => rm(backup, { force: true });
  await discard();
  await link(path, backup);
  return { restore: () => rename(backup, path), discard };
}
