import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { readServerConfig } from '@lic/common/src/config/server-config.ts';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { prepareDirectory } from '@lic/common/src/system/services/standard-place.ts';
import { nodeFileSystem } from '@lic/consensus';
import { sha256Hex } from '@lic/core';
import { describeOpeningTimes } from '@lic/core/internal/ledger';
import { isLicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { invalidBackup } from '@lic/server/src/backup/backup-file.ts';
import { fillDataDirectory } from '@lic/server/src/backup/fill-data-directory.ts';
import { planRestore } from '@lic/server/src/backup/plan-restore.ts';
import { type Backup, backupFacts, printBackup, readBackup, warnOfDamage } from '@lic/server/src/backup/read-backup.ts';
import { lockDataDirectory } from '@lic/server/src/daemon/data-lock.ts';
import { movingDirectory } from '@lic/server/src/daemon/unfinished-move.ts';
import { directoryOf } from '../../vendors/draft-vendor.ts';
import type { SetupTask } from '../obtain-license.ts';
import type { HostedServer } from './hosted-server.ts';

/** The backup that rank 1 keeps for one move. The caller acts as the owner of the server's files. */
export class HostedBackup {
  readonly #directory: string;
  readonly #file: string;

  constructor({ first, site, name }: SetupTask, vendor: string, moveId: string) {
    const configured = site.find((server) => server.vendor === vendor)?.path;
    const isFurtherVendor = configured === undefined && site.length > 0;
    this.#directory = movingDirectory(
      isFurtherVendor ? directoryOf(first, vendor, name) : dirname(configured ?? first),
    );
    this.#file = join(this.#directory, `${sha256Hex(moveId).slice(0, 16)}.gz`);
  }

  get exists(): boolean {
    return existsSync(this.#file);
  }

  /** Takes the backup, unless an earlier run has. Resolves once it is durable, and was read back whole. */
  async fetchFrom(server: HostedServer, serverKey: string): Promise<void> {
    const isOwn = ({ ledger }: Backup): boolean =>
      ledger.license()?.servers.some(({ key }) => key === serverKey) === true;
    let backup = await readBackup(this.#file).catch((error: unknown) => {
      if (!isLicError(error, 'BACKUP_INVALID')) throw error;
    });
    if (backup === undefined || !isOwn(backup)) {
      // The directory may have a part of a backup, or that of a move which was called off.
      await this.discard();
      prepareDirectory(dirname(this.#directory));
      await makeDirectory(this.#directory);
      await nodeFileSystem(runtime).syncFolder(dirname(this.#directory));
      backup = await server.backUpTo(this.#file);
    }
    if (!isOwn(backup)) throw invalidBackup(this.#file, "it belongs to another customer's server.");
    print('The hosted server is closed, and its backup is verified:');
    const facts = backupFacts(backup);
    printBackup(facts);
    warnOfDamage(facts);
  }

  /** Fills the data directory of the configured server, whose license replaces the backup's. It may be repeated. */
  async restore(path: string): Promise<void> {
    const config = await readServerConfig(path);
    const backup = await readBackup(this.#file);
    const plan = await planRestore(backup, config);
    using _lock = await lockDataDirectory(config.data);
    await fillDataDirectory(config, { file: this.#file, backup, plan });
    const kept = join(dirname(path), 'hosted-seats.backup.gz');
    await rename(this.#file, kept);
    print(plain(`${plan.name} starts from that backup, which stays in ${kept} until you delete it.`));
    print('The server accepts checkouts this long after its start:');
    for (const line of describeOpeningTimes(backup.ledger.openingTimesAfterRecovery(plan.wantedSettings)))
      print(plain(`  ${line}`));
  }

  /** Removes the directory, which lets the server start. */
  discard(): Promise<void> {
    return rm(this.#directory, { recursive: true, force: true });
  }
}
