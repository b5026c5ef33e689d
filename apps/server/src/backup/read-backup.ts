import { createLedger, type Ledger } from '@lic/core';
import { errorMessage, isLicError } from '@lic/interfaces';
import type { BackupHead } from '@lic/protocol/api';
import { markOf } from '@lic/server-app';
import { plain, print } from '../output/print.ts';
import { invalidBackup, ledgerChunksIn, readBackupHead, usageLinesIn } from './backup-file.ts';

/** A backup that was read whole, and is sound. */
export interface Backup {
  readonly head: BackupHead;
  readonly ledger: Ledger;
  /** Fewer than the ledger counts if old records were deleted or lost. */
  readonly usageRecords: number;
}

/** Checks the file's checksum, the state hash, and that the usage record ends where the ledger does. Throws `BACKUP_INVALID`. */
export async function readBackup(path: string): Promise<Backup> {
  const head = await readBackupHead(path);
  let usageRecords = 0;
  let last = '';
  for await (const lines of usageLinesIn(path)) {
    usageRecords += lines.length;
    last = lines.at(-1) ?? last;
  }
  // A restore verifies the license, since only it knows the vendor's key.
  const ledger = createLedger({ verifyLicense: () => {} });
  await ledger.restore(ledgerChunksIn(path)).catch((error: unknown) => {
    throw isLicError(error, 'BACKUP_INVALID') ? error : invalidBackup(path, errorMessage(error));
  });
  if (ledger.hash() !== head.stateHash) throw invalidBackup(path, 'its ledger has another state hash than its head.');
  const { records, hash } = ledger.usage();
  if (records > 0 && markOf(last)?.hash !== hash)
    throw invalidBackup(path, `its usage record does not end with record ${records} of its ledger.`);
  return { head, ledger, usageRecords };
}

/** A summary of a backup, for people and scripts. */
export function backupFacts({ head, ledger, usageRecords }: Backup) {
  const { id = '', vendor = '', licensee = '' } = ledger.license() ?? {};
  const counts = { grants: 0, borrows: 0 };
  for (const grant of ledger.grants()) counts[ledger.borrow(grant.id) === undefined ? 'grants' : 'borrows']++;
  return {
    takenAt: head.takenAt,
    takenFrom: head.server,
    license: { id, vendor, licensee },
    ...counts,
    policyRules: ledger.policy()?.document.rules.length ?? 0,
    administrators: ledger.administrators().length,
    usageRecords,
    usageRecordsGone: head.records - usageRecords,
  };
}

export function printBackup(facts: ReturnType<typeof backupFacts>): void {
  const { license, usageRecords, usageRecordsGone: gone } = facts;
  const rows = {
    Taken: `${facts.takenAt.slice(0, 19).replace('T', ' ')} UTC, from ${facts.takenFrom}`,
    License: `${license.id} by ${license.vendor} for ${license.licensee}`,
    Grants: `${facts.grants}, and ${facts.borrows} borrowed`,
    'Policy rules': `${facts.policyRules}`,
    Administrators: `${facts.administrators}`,
    'Usage records': `${usageRecords}${gone > 0 ? `; ${gone} more were deleted or damaged on the server` : ''}`,
  };
  for (const [name, text] of Object.entries(rows)) print(`  ${name.padEnd(16)}${plain(text)}`);
}
