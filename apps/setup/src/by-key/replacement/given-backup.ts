import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readServerConfig, type ServerConfig } from '@lic/common/src/config/server-config.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { consequencesHeading, consequencesOf } from '@lic/server/src/backup/consequences.ts';
import { fillDataDirectory } from '@lic/server/src/backup/fill-data-directory.ts';
import { planRestore } from '@lic/server/src/backup/plan-restore.ts';
import { backupFacts, printBackup, readBackup, warnOfDamage } from '@lic/server/src/backup/read-backup.ts';
import { rollbackAfterRestore } from '@lic/server/src/backup/restore-rollback.ts';
import { lockDataDirectory } from '@lic/server/src/daemon/data-lock.ts';

const chunkBytes = 1 << 20;

/** The copy of a backup that is being restored. While it exists, the data directory is incomplete. */
export const restoringPath = (data: string): string => join(data, 'restoring.gz');

/** The file of `--backup`. It stays open, because the server's account may not be able to open it. */
export class GivenBackup implements AsyncDisposable {
  readonly #file: string;
  readonly #handle: FileHandle;
  readonly #vendor: string;

  private constructor(file: string, handle: FileHandle, vendor: string) {
    this.#file = file;
    this.#handle = handle;
    this.#vendor = vendor;
  }

  /** Checks the whole file, so that a bad one fails before the vendor is asked. Throws as `lic restore` does. */
  static async open(file: string): Promise<GivenBackup> {
    const { license } = backupFacts(await readBackup(file));
    return new GivenBackup(file, await open(file), license.vendor);
  }

  /** Throws `USAGE` unless the backup is of this vendor's servers. */
  checkVendor(vendor: string): void {
    if (vendor !== this.#vendor)
      throw usageError(`${this.#file} is a backup of the servers for ${this.#vendor}, but this key is from ${vendor}.`);
  }

  /** Fills the data directory of a stopped server, whose license file replaces the backup's. */
  async restore(path: string): Promise<void> {
    const config = await readServerConfig(path);
    const file = restoringPath(config.data);
    using _lock = await lockDataDirectory(config.data);
    await replaceFile(file, this.#chunks(), 'private');
    const { backup, plan, consequences, rollback } = await restoreFrom(file, config, path);
    await rm(file);
    const facts = backupFacts(backup);
    print(plain(`${plan.name} starts the new triad from ${this.#file}:`));
    printBackup(facts);
    print(consequencesHeading(backup));
    for (const consequence of consequences) print(`  - ${plain(consequence)}`);
    if (rollback !== undefined) print(rollback.text);
    warnOfDamage(facts);
  }

  async *#chunks(): AsyncGenerator<Uint8Array> {
    for (let position = 0; ; ) {
      const { buffer, bytesRead } = await this.#handle.read({ buffer: Buffer.alloc(chunkBytes), position });
      if (bytesRead === 0) return;
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#handle.close();
  }
}

/** Fills the locked data directory of the server whose configuration is at `path`, and returns what is to be said. */
export async function restoreFrom(file: string, config: ServerConfig, path: string) {
  const backup = await readBackup(file);
  const plan = await planRestore(backup, config);
  const consequences = consequencesOf(backup, plan, runtime.now());
  const rollback = rollbackAfterRestore(backup, plan.license, config);
  if (rollback?.isRaised === true && config.holdUpgrade)
    throw new LicError(
      'RESTORE_NOT_POSSIBLE',
      `${rollback.text} To proceed, remove \`holdUpgrade\` from ${path}, and rerun the command.`,
    );
  await fillDataDirectory(config, { file, backup, plan });
  return { backup, plan, consequences, rollback };
}
