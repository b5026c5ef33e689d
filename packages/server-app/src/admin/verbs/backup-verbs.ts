import { LicError } from '@lic/interfaces';
import { wantedBy } from '../../cluster/members/wanted-settings.ts';
import type { Verb } from './verbs.ts';

export const backup: Verb<'backup'> = async ({ backups }, { next, ledgerVersionMax }) =>
  next === undefined
    ? { message: 'The reply contains the first part of the backup.', result: await backups.begin(ledgerVersionMax) }
    : { message: 'The reply contains the next part of the backup.', result: await backups.continue(next) };

export const usageSign: Verb<'usageSign'> = async ({ signer, ledger }) => {
  const { records, unsigned } = await signer.signAll(() => ledger.usage());
  return {
    message: `The usage record has ${records} entries, of which ${unsigned} are unsigned.`,
    result: { records },
  };
};

/** Records a recovery while all servers stay members (guarantee M5 Recovery). */
export const rollbackAccept: Verb<'rollbackAccept'> = async ({ clock, ledger, options, recover }) => {
  // Only their time distinguishes lost borrows from later borrows, so the recovery must be later than all that was
  // lost.
  if (clock.pendingLeapMs() !== null)
    throw new LicError(
      'RECOVER_NOT_POSSIBLE',
      'License time was rolled back along with the data, and is now behind the system clocks. Check the clocks with `lic time`. If they are correct, run `lic time accept`, and then rerun this command.',
    );
  await recover();
  const holdMs = ledger.openingTimesAfterRecovery(wantedBy(options)).othersInMs;
  return {
    message: `The data loss has been recorded. Checkouts will resume within ${Math.ceil(holdMs / 1000)} s. If the record of a borrowed seat was lost, the user can register the seat again with \`lic borrow FEATURE --present\`.`,
    result: { holdMs },
  };
};

/** Ends the yielding to another instance while all servers stay members (guarantee M9 One instance grants). */
export const otherGone: Verb<'otherGone'> = async ({ ledger, options, confirmOtherGone }) => {
  await confirmOtherGone();
  const holdMs = ledger.openingTimesAfterRecovery(wantedBy(options)).othersInMs;
  return {
    message:
      'The servers have recorded that the other instance is gone. Each feature opens once the seats that it granted have expired; `lic status` shows when. Its servers must stay stopped until they rejoin.',
    result: { holdMs },
  };
};
