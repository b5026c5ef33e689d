import { plain, print, printTable } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { type AdminOptions, administering, printAnswer } from '@lic/common/src/remote/admin.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type AskUsers, findLeavers, removeUsers } from '@lic/http-api/internal/users';
import { LicError } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/internal/api';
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
    if (names.length > 0) throw usageError('Specify either names or --except, not both.');
    const staff = await readStaffFile(except, options, 'keep');
    return administering(options, (ask) => removeLeavers(askingUsers(ask), staff, options));
  }
  if (names.length === 0)
    throw usageError('Specify the users to remove, or list the staff to keep with --except FILE.');
  assertNoStaffOptions(options, '--except');
  if (dryRun === true) throw usageError('--dry-run requires --except.');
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
  throw new LicError('ADMIN_FAILED', `There is no personal key for ${unknown.join(', ')}. See \`lic user list\`.`, {
    details: { reason: 'UNKNOWN_USER', ...removal },
  });
}

async function removeLeavers(ask: AskUsers, staff: readonly string[], options: RemoveKeysOptions): Promise<number> {
  const { names, people, isMoreThanHalf, respelled, isRequired } = await findLeavers(ask, staff);
  for (const { name, listed } of respelled)
    warn(
      `The key for "${name}" was not removed, because the staff list contains the similar name "${listed}". If these are different people, remove the key with \`lic user remove NAME\`.`,
    );
  if (options.dryRun === true) {
    const message = `This command would remove ${keysText(names.length)}. Nothing has changed.`;
    printAnswer({ message, result: { dryRun: true, removed: names, isRequired } }, options, () => printNames(names));
    warnOfLicenseKey({ isRequired });
    return 0;
  }
  if (isMoreThanHalf && options.yes !== true)
    throw usageError(
      `No keys were removed, because the staff list omits more than half of the users who have a key (${names.length} of ${people}). Use --dry-run to list the omitted users, or --yes to remove their keys.`,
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
    throw withProgress(error, [`Before the error, the command removed ${keysText(done.removed.length)}.`], done);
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
      ? 'No keys were removed: every user who has a key is on the staff list.'
      : `Removed ${keysText(removed.length)}. The associated grants are being revoked.`;
  printAnswer({ message, result: removal }, options, () => {
    printNames(removed);
    printRemainder(
      'These seats stay in use because they were checked out with the license key. To revoke one, run: lic revoke GRANT',
      ['USER', 'HOST', 'FEATURE', 'SEATS', 'GRANT'],
      grants.map(({ user, host, feature, count, id }) => [user, host, feature, String(count), id]),
    );
    printRemainder(
      'These borrowed seats stay valid until they expire:',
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
