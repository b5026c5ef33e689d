import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { checkUsage, type Ledger, type UsageBreak, type UsageVerdict } from '@lic/core';
import { createLedger, type OpeningViews } from '@lic/core/internal/ledger';
import { errorMessage, isLicError } from '@lic/interfaces';
import { markOf } from '@lic/server-app/internal';
import { type FileHead, invalidBackup, ledgerChunksIn, readBackupHead, usageRecordIn } from './backup-file.ts';
import { goneRecordsLine } from './copy-usage.ts';

/** A backup that has been read completely, and whose ledger is intact. */
export interface Backup {
  readonly head: FileHead;
  readonly ledger: Ledger & OpeningViews;
  /** Less than the ledger's count if old records were deleted or lost. */
  readonly usageRecords: number;
  /** The sizes of the ledger's snapshot and of the usage record, when they are restored. */
  readonly ledgerBytes: number;
  readonly usageBytes: number;
  /** The check of the usage record, without the vendor's key. */
  readonly usage: UsageVerdict;
  /** The first error in the usage record. */
  readonly damage: UsageBreak | null;
}

/** Reads a backup that can be restored. Throws as {@link verifyBackup} does, also if it may lack acknowledged changes. */
export async function readBackup(path: string): Promise<Backup> {
  const backup = await verifyBackup(path);
  const missing = serversToCompare(backup);
  if (missing.length > 0)
    throw invalidBackup(
      path,
      `it may lack the last changes. First run \`lic backup --stopped\` with this file on ${missing.join(', then on ')}.`,
    );
  return backup;
}

/** The names of the servers that a backup of stopped servers has not been compared with. */
export function serversToCompare({ head: { stopped }, ledger }: Backup): string[] {
  if (stopped === undefined) return [];
  return (ledger.license()?.servers ?? []).filter(({ key }) => !stopped.compared.includes(key)).map(({ name }) => name);
}

/**
 * Checks the file's checksum, the state hash, and the whole hash chain of the usage record, which must end at the
 * ledger's last record. Throws `BACKUP_INVALID`, except for damage within the chain, since the ledger can still be
 * restored.
 */
export async function verifyBackup(path: string): Promise<Backup> {
  const head = await readBackupHead(path);
  let usageRecords = 0;
  let usageBytes = 0;
  let last = '';
  const usage = await checkUsage(usageRecordIn(path), {
    visit: (record, text) => {
      if (record !== undefined) usageRecords++;
      usageBytes += Buffer.byteLength(text) + 1;
      last = text;
    },
  });
  // A restore verifies the license, since only it knows the vendor's key.
  const ledger = createLedger({ verifyLicense: () => {} });
  let ledgerBytes = 0;
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of ledgerChunksIn(path)) {
      ledgerBytes += chunk.byteLength;
      yield chunk;
    }
  }
  await ledger.restore(chunks()).catch((error: unknown) => {
    throw isLicError(error, 'BACKUP_INVALID') ? error : invalidBackup(path, errorMessage(error));
  });
  if (ledger.hash() !== head.stateHash) throw invalidBackup(path, "its ledger's state hash does not match its header.");
  const { records, hash } = ledger.usage();
  if (records > 0 && last !== goneRecordsLine && markOf(last)?.hash !== hash)
    throw invalidBackup(path, `its usage record does not end with record ${records} of its ledger.`);
  return { head, ledger, ledgerBytes, usageBytes, usageRecords, usage, damage: records === 0 ? null : usage.broken };
}

/** A summary of a backup, for people and scripts. */
export function backupFacts({ head, ledger, usageRecords, usage, damage }: Backup) {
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
    usageRecordsGone: Math.max(0, head.records - usageRecords),
    /** The first record that no signature covers. */
    usageUnsignedFrom: damage === null ? (usage.unsigned?.record ?? null) : null,
    usageDamage: damage && { code: damage.code, record: damage.record, message: damage.message },
  };
}

type BackupFacts = ReturnType<typeof backupFacts>;

/** The fields that a result in JSON begins with. */
export function outcomeOf({ usageDamage }: BackupFacts) {
  return usageDamage === null ? { ok: true } : { ok: false, code: 'USAGE_RECORD_DAMAGED' };
}

/** Warns on standard error of a damaged usage record. */
export function warnOfDamage({ usageDamage: damage }: BackupFacts): void {
  if (damage === null) return;
  printError(
    `The usage record in the backup is damaged, first at record ${damage.record}: ${plain(damage.message)} ` +
      'The backup can be restored with all readable records. (USAGE_RECORD_DAMAGED)',
  );
}

function usageText({ usageRecords, usageRecordsGone: gone, usageUnsignedFrom, usageDamage }: BackupFacts): string {
  if (usageDamage !== null) return `${usageRecords} readable; damaged at record ${usageDamage.record}`;
  const signed =
    usageUnsignedFrom === null ? 'signed through the last record' : `unsigned from record ${usageUnsignedFrom} on`;
  return `${usageRecords}, ${signed}${gone > 0 ? `; the servers had deleted or lost the first ${gone}` : ''}`;
}

export function printBackup(facts: BackupFacts): void {
  const { license } = facts;
  const rows = {
    Taken: `${facts.takenAt.slice(0, 19).replace('T', ' ')} UTC, from ${facts.takenFrom}`,
    License: `${license.id} by ${license.vendor} for ${license.licensee}`,
    Grants: `${facts.grants}, and ${facts.borrows} borrowed`,
    'Policy rules': `${facts.policyRules}`,
    Administrators: `${facts.administrators}`,
    'Usage records': usageText(facts),
  };
  for (const [name, text] of Object.entries(rows)) print(`  ${name.padEnd(16)}${plain(text)}`);
}
