import { type Ledger, parseLicense } from '@lic/core';
import { createLedger } from '@lic/core/internal/ledger';
import { errorMessage, type LogStore, type Runtime, type StoreContents } from '@lic/interfaces';
import { isTransient } from '@lic/runtime/internal/system-errors';
import type { UsageOptions } from '../../options/server-options.ts';
import { recordsAfter } from '../../usage/later-records.ts';
import { type AccessChange, accessChangesIn, accessChangesOf, repeatAccessChanges } from './access-changes.ts';
import { UnsharedRecords } from './unshared-records.ts';

export interface LogLossParts {
  readonly runtime: Runtime;
  /** Open, and damaged. */
  readonly store: Pick<LogStore, 'readSnapshot' | 'lostEntries'>;
  readonly usage?: Pick<UsageOptions, 'fileSystem' | 'folder'> | undefined;
}

type KeptLog = Pick<StoreContents, 'entries' | 'snapshot'>;

/** What the recovery of a damaged log loses. */
export interface LogLoss {
  /** The last entry that is kept; 0 if there is none. */
  readonly keptIndex: number;
  /** The last entry that the log is known to have had. */
  readonly lastIndex: number;
  /** The license time of the kept state; undefined if nothing is kept. */
  readonly keptAtMs: number | undefined;
  /** The usage records of the lost entries. */
  readonly records: UnsharedRecords;
  /** The time of the last of these records; undefined if there is none. */
  readonly recordedUntilMs: number | undefined;
  /** The lost changes that the recovery repeats. */
  readonly repeated: readonly AccessChange[];
  /** The administrators after the recovery. */
  readonly administrators: readonly { readonly name: string; readonly role: string }[];
  /** Why the lost entries could not be examined to their end. */
  readonly failure: string | undefined;
}

/**
 * Examines the part of a damaged log that a recovery drops. The usage files come first, since they also have the effect
 * of the damaged entry. The readable entries follow, since a power cut may have taken the newest usage records. Changes
 * nothing, and throws only transient errors.
 */
export async function findLogLoss({ runtime, store, usage }: LogLossParts, contents: KeptLog): Promise<LogLoss> {
  const keptIndex = contents.entries.at(-1)?.index ?? contents.snapshot?.index ?? 0;
  const { lastIndex = keptIndex, readable = [] } = store.lostEntries?.() ?? {};
  // The server verifies the licenses when it applies the log.
  const ledger = createLedger({ verifyLicense: () => {} });
  const records = new UnsharedRecords((file) => parseLicense(file).id);
  const changes: AccessChange[] = [];
  let recordedUntilMs: number | undefined;
  let failure: string | undefined;
  try {
    await replay(ledger, store, contents);
    for await (const record of usage === undefined ? [] : recordsAfter(usage, ledger.usage())) {
      records.add(record);
      recordedUntilMs = Date.parse(record.at);
      changes.push(...accessChangesOf(record));
    }
  } catch (error) {
    if (isTransient(error)) throw error;
    failure = errorMessage(error);
  }
  changes.push(...accessChangesIn(readable, recordedUntilMs ?? 0));
  const { licenseHash, licenseTimeMs } = ledger.summary();
  const canRepeat = store.lostEntries !== undefined;
  const repeated = canRepeat ? await repeatAccessChanges(ledger, changes, { index: keptIndex, runtime }) : [];
  const keptAtMs = licenseHash === null ? undefined : licenseTimeMs;
  const administrators = ledger.administrators().map(({ name, role }) => ({ name, role }));
  return { keptIndex, lastIndex, keptAtMs, records, recordedUntilMs, repeated, administrators, failure };
}

async function replay(ledger: Ledger, store: LogLossParts['store'], { entries }: KeptLog): Promise<void> {
  const snapshot = await store.readSnapshot();
  if (snapshot !== undefined) await ledger.restore(snapshot.chunks);
  for (const { index, kind, data } of entries) {
    if (kind !== 'command' || index <= (snapshot?.meta.index ?? 0)) continue;
    await ledger.prepare(data);
    ledger.apply(index, data);
  }
}
