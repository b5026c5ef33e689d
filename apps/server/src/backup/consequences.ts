import { dayMs } from '@lic/runtime/internal/durations';
import { clockRules } from '@lic/server-app/internal';
import type { RestorePlan } from './plan-restore.ts';
import type { Backup } from './read-backup.ts';

/** The line above the consequences of a restore. */
export function consequencesHeading({ head }: Backup): string {
  if (head.stopped === undefined) return 'Changes made after the backup are lost:';
  return 'This is a backup of stopped servers. Changes are lost only if servers have run since it was taken:';
}

/**
 * The consequences of restoring a backup by this plan, at `nowMs`. License terms that are not in use are not
 * mentioned.
 */
export function consequencesOf(
  { ledger }: Backup,
  { license: { license, hash }, wantedSettings }: Pick<RestorePlan, 'license' | 'wantedSettings'>,
  nowMs: number,
): readonly string[] {
  const { licenseHash, licenseTimeMs, isYielding } = ledger.summary();
  const has = (term: 'borrow' | 'metered' | 'named'): boolean =>
    license.features.some((feature) => feature[term] !== undefined);
  const keysBefore = new Set(ledger.license()?.servers.map(({ key }) => key));
  const laterBorrows = license.servers.some(({ key }) => keysBefore.has(key))
    ? 'the servers count them as free until their users run `lic borrow FEATURE --present`'
    : "the servers count them as free. These borrows can't be registered again, because the servers have new identity keys";
  const { earlier, othersInMs } = ledger.openingTimesAfterRecovery(wantedSettings);
  const hold = hash === licenseHash ? `${Math.ceil(othersInMs / 1000)} s` : 'one maximum reclaim timeout';
  const sooner = earlier.length > 0 ? ', or sooner for features with shorter leases' : '';
  const start = isYielding ? 'that command' : 'startup';
  return [
    isYielding &&
      'The backup is from servers that denied checkouts because another instance was granting seats. The restored server denies them too. Once that instance is gone, run `lic recover --other-gone`.',
    `Seats granted since the backup may still be in use, so checkouts resume ${hold} after ${start}${sooner}. Clients that hold those seats are notified that they have lost them.`,
    has('borrow') && `Seats borrowed since the backup stay usable, but ${laterBorrows}.`,
    has('borrow') &&
      'Seats that were returned after the backup was taken count as borrowed again, until the borrow expires or an operator returns them.',
    has('metered') && 'Metered usage since the backup is no longer counted. Tell the vendor about the missing usage.',
    has('named') && 'Named seats revert to the owners recorded in the backup.',
    'The policy, the list of administrators and the list of drained servers revert to their state in the backup. Repeat any changes made since then, especially removals with `lic admin remove`.',
    'The usage record has a gap between the backup and the restore. A "recovered" entry marks the gap.',
    hash === licenseHash
      ? 'The license from the backup becomes the active license. Add any newer licenses with `lic license add`.'
      : `License ${license.id} from the license file replaces the one in the backup.`,
    nowMs - licenseTimeMs > clockRules.stepMsMax &&
      `When the server starts, license time (the clock used to check license dates) advances by ${Math.round((nowMs - licenseTimeMs) / dayMs)} days to this machine's clock, which shows ${new Date(nowMs).toISOString()}. If that is wrong, correct the clock first.`,
  ].filter((text) => text !== false);
}
