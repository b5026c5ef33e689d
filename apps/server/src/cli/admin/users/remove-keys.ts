import { type AskUsers, findLeavers, removeUsers } from '@lic/http-api/users';
import { LicError } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/api';
import { plain, print, printTable } from '../../../output/print.ts';
import { momentText } from '../../../output/readable.ts';
import { usageError } from '../../../system/usage-error.ts';
import { type AdminOptions, administering, printAnswer } from '../admin.ts';
import { assertNoStaffOptions, readStaffFile, type StaffOptions } from './staff-file.ts';
import { askingUsers, keysText, warn, warnOfLicenseKey, withProgress } from './user-requests.ts';

type RemoveKeysOptions = AdminOptions &
  StaffOptions & {
    readonly except?: string;
    readonly dryRun?: boolean;
    readonly yes?: boolean;
  };

type Removal = VerbResult<'userRemove'>;

/** `lic user remove`. */
export async function removeKeys(names: readonly string[], options: RemoveKeysOptions): Promise<number> {
  const { except, dryRun } = options;
  if (except !== undefined) {
    if (names.length > 0) throw usageError('Give either names or --except, not both.');
    const staff = await readStaffFile(except, options, 'keep');
    return administering(options, (ask) => removeLeavers(askingUsers(ask), staff, options));
  }
  if (names.length === 0) throw usageError('Whose keys? Give names, or the staff who stay with --except FILE.');
  assertNoStaffOptions(options, '--except');
  if (dryRun === true) throw usageError('--dry-run needs --except.');
  return administering(options, (ask) => removeNamed(askingUsers(ask), names, options));
}

/** A mistyped name fails the command, since the person who was meant still has a key. */
async function removeNamed(ask: AskUsers, names: readonly string[], options: AdminOptions): Promise<number> {
  const removal = await removeAll(ask, names);
  const { removed, unknown } = removal;
  if (unknown.length === 0) {
    printRemoval(removal, options);
    return 0;
  }
  if (removed.length > 0 && options.json !== true) printRemoval(removal, options);
  throw new LicError('ADMIN_FAILED', `There is no personal key for ${unknown.join(', ')}. See lic user list.`, {
    details: { reason: 'UNKNOWN_USER', ...removal },
  });
}

async function removeLeavers(ask: AskUsers, staff: readonly string[], options: RemoveKeysOptions): Promise<number> {
  const { names, people, isMoreThanHalf, respelled, isRequired } = await findLeavers(ask, staff);
  for (const { name, listed } of respelled)
    warn(`"${name}" keeps the key, because the list has "${listed}". If these are two people, remove the key by name.`);
  if (options.dryRun === true) {
    const message = `This would remove ${keysText(names.length)}. Nothing has changed.`;
    printAnswer({ message, result: { dryRun: true, removed: names, isRequired } }, options, () => printNames(names));
    warnOfLicenseKey({ isRequired });
    return 0;
  }
  if (isMoreThanHalf && options.yes !== true)
    throw usageError(
      `Nobody was removed, because the list lacks ${names.length} of the ${people} people who have a key. See them with --dry-run, or remove them with --yes.`,
    );
  printRemoval({ ...(await removeAll(ask, names)), isRequired }, options);
  return 0;
}

async function removeAll(ask: AskUsers, names: readonly string[]): Promise<Removal> {
  const batches: Removal[] = [];
  try {
    for await (const batch of removeUsers(ask, names)) batches.push(batch);
  } catch (error) {
    if (batches.length === 0) throw error;
    const done = joined(batches);
    throw withProgress(error, [`The command had removed ${keysText(done.removed.length)} before that.`], done);
  }
  return joined(batches);
}

function joined(batches: readonly Removal[]): Removal {
  return {
    removed: batches.flatMap(({ removed }) => removed),
    unknown: batches.flatMap(({ unknown }) => unknown),
    grants: batches.flatMap(({ grants = [] }) => grants),
    borrows: batches.flatMap(({ borrows }) => borrows),
    namedSeats: batches.flatMap(({ namedSeats }) => namedSeats),
    isRequired: batches.every(({ isRequired }) => isRequired),
  };
}

function printRemoval(removal: Removal, options: AdminOptions): void {
  const { removed, grants = [], borrows, namedSeats } = removal;
  const message =
    removed.length === 0
      ? 'Nobody was removed: the list has all people who have a key.'
      : `Removed ${keysText(removed.length)}, whose grants now end.`;
  printAnswer({ message, result: removal }, options, () => {
    printNames(removed);
    printRemainder(
      'These seats go on, because they were taken with the license key. To end one, run: lic revoke GRANT',
      ['USER', 'HOST', 'FEATURE', 'SEATS', 'GRANT'],
      grants.map(({ user, host, feature, count, id }) => [user, host, feature, String(count), id]),
    );
    printRemainder(
      'These borrows stay valid until they run out:',
      ['USER', 'HOST', 'FEATURE', 'SEATS', 'UNTIL'],
      borrows.map(({ user, host, feature, count, until }) => [user, host, feature, String(count), momentText(until)]),
    );
    printRemainder(
      'These named seats keep their owners. To free one, run: lic name FEATURE --free USER',
      ['USER', 'FEATURE', 'VERSION'],
      namedSeats.map(({ user, feature, version }) => [user, feature, version]),
    );
  });
  warnOfLicenseKey(removal);
}

function printNames(names: readonly string[]): void {
  for (const name of names) print(`  ${plain(name)}`);
}

function printRemainder(title: string, headings: readonly string[], rows: readonly (readonly string[])[]): void {
  if (rows.length === 0) return;
  print(`\n${title}`);
  printTable(
    headings,
    rows.map((cells) => cells.map((cell) => plain(cell))),
  );
}
