import type { Ledger } from '@lic/core';
import { timeStepsVersion } from '@lic/core/internal/ledger';
import { type ConfiguredMember, sharedIncarnation } from '@lic/interfaces';
import { generateId } from '../../cluster/forming/directory-record.ts';
import { encodeSharedRecord } from '../../cluster/forming/shared-record.ts';
import { applyTo, install, type Restored, type RestoreOptions, writeUsage } from './restore-data-directory.ts';

/** A backup, and the empty shared log that it is restored to. */
export interface SharedRestoreOptions extends Omit<RestoreOptions, 'store' | 'encodeConfiguration' | 'self'> {
  /** Writes the triad's record and its first state into the service, all or nothing. */
  readonly seed: (log: {
    readonly record: Uint8Array;
    readonly members: readonly ConfiguredMember[];
    readonly state: AsyncIterable<Uint8Array>;
  }) => Promise<void>;
}

/**
 * Begins a new triad instance in a shared log. Any server may lead it first, so the recovery (guarantee M5 Recovery) is
 * part of the state. The log is written last: an interrupted restore leaves no triad, and may be repeated.
 *
 * @throws The ledger's refusal of the license, and the errors of `seed`.
 */
export async function restoreSharedLog(options: SharedRestoreOptions): Promise<Restored> {
  const { runtime, ledger, license, seed } = options;
  const added = [...install(ledger, license)];
  const { ledgerVersion, licenseTimeMs, isYielding } = ledger.summary();
  // An earlier version would count the step as use, so it is left to the servers, which raise the version first.
  const takesSteps = ledgerVersion >= timeStepsVersion;
  const at = takesSteps ? Math.max(licenseTimeMs, Math.floor(runtime.now())) : licenseTimeMs;
  if (takesSteps) added.push(...applyTo(ledger, { kind: 'clock', at, ranMs: 0, step: 'accepted' }));
  added.push(...applyTo(ledger, { kind: 'recover', at }));
  // Before ledger version 16, every recovery ends the yielding.
  if (isYielding) added.push(...applyTo(ledger, { kind: 'yield', at, on: true }));
  const setAside = await writeUsage(options, added);

  const members = license.license.servers.map(({ key }) => ({ id: key, incarnation: sharedIncarnation }));
  const formed = { formation: { instance: generateId(runtime), members }, licenseHash: license.hash, isNew: false };
  await seed({
    record: encodeSharedRecord(formed),
    members: members.map((member) => ({ ...member, voter: true })),
    state: ledger.snapshot(),
  });
  return { setAside };
}

/** Whether a shared log still ends with the recovery of a restore that has left the step to the servers. */
export function awaitsRestoredStep(ledger: Pick<Ledger, 'summary'>): boolean {
  const { ledgerVersion, licenseTimeMs, recoveredAtMs } = ledger.summary();
  return ledgerVersion < timeStepsVersion && recoveredAtMs === licenseTimeMs;
}
