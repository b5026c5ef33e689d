import type { VerifiedLicenses } from '@lic/core';
import { clockRules } from '@lic/server-app';
import type { Backup } from './read-backup.ts';

/**
 * The consequences of restoring a backup under this license, at `nowMs`. License terms that are not in use are not
 * mentioned.
 */
export function consequencesOf(
  { ledger }: Backup,
  { license, hash }: VerifiedLicenses,
  nowMs: number,
): readonly string[] {
  const { licenseHash, licenseTimeMs } = ledger.summary();
  const has = (term: 'borrow' | 'metered' | 'named'): boolean =>
    license.features.some((feature) => feature[term] !== undefined);
  const keysBefore = new Set(ledger.license()?.servers.map(({ key }) => key));
  const laterBorrows = license.servers.some(({ key }) => keysBefore.has(key))
    ? 'count as free until their users run lic borrow FEATURE --present'
    : "count as free, and can't be registered with servers that have new keys";
  const { earlier, othersInMs } = ledger.openingTimesAfterRecovery();
  const hold = hash === licenseHash ? `${Math.ceil(othersInMs / 1000)} s` : 'one maximum reclaim timeout';
  const sooner = earlier.length > 0 ? ', or sooner for features with shorter leases' : '';
  return [
    `Seats granted since the backup may be in use, so checkouts resume ${hold} after startup${sooner}. Clients that hold those seats are told that their grants have ended.`,
    has('borrow') && `Seats borrowed since the backup stay usable, but ${laterBorrows}.`,
    has('borrow') &&
      'Borrowed seats returned since the backup count as borrowed again until they expire or an operator returns them.',
    has('metered') && 'Metered units used since the backup count as unused. Notify the vendor.',
    has('named') && 'Named seats revert to the owners recorded in the backup.',
    'The policy, drained servers and administrators revert to their state in the backup. Reapply later changes, especially any made with `lic admin remove`.',
    'The usage record has a gap from the time of the backup, marked by a "recovered" entry.',
    hash === licenseHash
      ? "The backup's license is active. Add any newer licenses with `lic license add`."
      : `License ${license.id} from the license file replaces the one in the backup.`,
    nowMs - licenseTimeMs > clockRules.leapMs &&
      "License time resumes from the time of the backup. It catches up with the servers' clocks after 10 minutes, or immediately if you run `lic time accept`.",
  ].filter((text) => text !== false);
}
