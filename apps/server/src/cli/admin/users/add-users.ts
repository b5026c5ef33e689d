import { rm } from 'node:fs/promises';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { writeNew } from '@lic/common/src/keys/key-files.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { type AdminOptions, type Ask, administering, printAnswer } from '@lic/common/src/remote/admin.ts';
import { isOutcomeUnknown } from '@lic/common/src/remote/requests.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { issueKeys, type KeyTerms, keysCsv, type NewKey, prepareKeys } from '@lic/http-api/internal/users';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { pluralForm } from '@lic/runtime/internal/text';
import { validityOf } from '../validity.ts';
import { isIssuedIn } from './issued-key.ts';
import { assertNoStaffOptions, readStaffFile, type StaffOptions } from './staff-file.ts';
import { askingUsers, keysText, withProgress } from './user-requests.ts';

type AddUsersOptions = AdminOptions &
  StaffOptions & {
    readonly from?: string;
    readonly job?: boolean;
    readonly service?: boolean;
    readonly expires?: string;
    readonly replace?: boolean;
    readonly out?: string;
  };

/** `lic user add`: generates secrets, and sends the server only their public keys. */
export async function addUsers(user: string | undefined, options: AddUsersOptions): Promise<number> {
  const { job, service, replace, expires, out } = options;
  const terms = {
    ...(job && { isJob: true }),
    ...(service && { isService: true }),
    ...(replace && { replace }),
    ...validityOf(expires),
  };
  const names = await namesOf(user, options);
  return administering(options, async (ask) => {
    if (user !== undefined && out !== undefined && (await isIssuedIn(out, { ask: askingUsers(ask), user, terms }))) {
      const message = `${user} already has the personal key in ${out}. Nothing has changed.`;
      printAnswer({ message, result: { added: [], changed: false } }, options, () => {});
      return 0;
    }
    const keys = await prepareKeys({ ask: askingUsers(ask), random: (bytes) => runtime.random(bytes) }, names, terms);
    const { issued, until } = await saveAndIssue(ask, keys, { terms, options });
    const summary = user === undefined ? summaryOfList(issued, names) : summaryOfUser(user, issued);
    const expiry = until === undefined ? '' : ` It expires on ${momentText(until)}.`;
    const result = { added: issued.map(({ name }) => name), until, changed: issued.length > 0 };
    printAnswer({ message: `${summary}${expiry}`, result }, options, () => showKeys(issued, options));
    return 0;
  });
}

async function namesOf(user: string | undefined, options: AddUsersOptions): Promise<readonly string[]> {
  const { from, out, json } = options;
  if (from !== undefined) {
    if (user !== undefined) throw usageError('Specify either a name or --from, not both.');
    if (out === undefined) throw usageError('--from requires -o FILE for the keys.');
    return readStaffFile(from, options, 'skip');
  }
  if (user === undefined) throw usageError('Specify a user name, or a staff list with --from FILE.');
  assertNoStaffOptions(options, '--from');
  if (json === true && out === undefined) throw usageError('--json requires -o FILE for the key.');
  return [user];
}

/** The keys are on disk before they become valid. A key is discarded only if it has certainly not been issued. */
async function saveAndIssue(
  ask: Ask,
  keys: readonly NewKey[],
  { terms, options }: { readonly terms: KeyTerms; readonly options: AddUsersOptions },
) {
  const { out } = options;
  using interrupted = untilInterrupted();
  if (out !== undefined && keys.length > 0) await writeNew(out, fileText(keys, options), 'private');
  const { issued, until, failure } = await issueKeys(askingUsers(ask, interrupted.signal), keys, terms);
  const uncertain = failure !== undefined && isOutcomeUnknown(failure.error) ? failure.keys : [];
  const kept = [...issued, ...uncertain];
  if (out !== undefined && kept.length < keys.length) {
    if (kept.length === 0) await rm(out, { force: true });
    else await replaceFile(out, fileText(kept, options), 'private');
  }
  if (failure === undefined) return { issued, until };
  if (kept.length === 0) throw failure.error;
  if (out === undefined) showKeys(kept, options);
  const facts = { issued: issued.length, uncertain: uncertain.length, keyFile: out };
  throw withProgress(failure.error, adviceAfterFailure(facts, options), facts);
}

function adviceAfterFailure(
  { issued, uncertain }: { readonly issued: number; readonly uncertain: number },
  { from, out }: AddUsersOptions,
): string[] {
  if (from === undefined) {
    return out === undefined
      ? [
          'The key above may or may not be valid. To get a key that is known to be valid, rerun the command with --replace.',
        ]
      : [
          `The key in ${out} may or may not be valid. To get a key that is known to be valid, rerun the command with --replace and a different file.`,
        ];
  }
  const keep = `Keep ${out}: it contains ${keysText(issued + uncertain)}. Rerun the command with a different file for --out.`;
  return uncertain === 0 ? [keep] : [keep, 'If a user has a key in both files, only the newer key is valid.'];
}

function fileText(keys: readonly NewKey[], { from }: AddUsersOptions): string {
  return from === undefined ? keys.map(({ text }) => `${text}\n`).join('') : keysCsv(keys);
}

function summaryOfList(issued: readonly NewKey[], names: readonly string[]): string {
  if (names.length === 0) return 'Every row was skipped, so no file was written.';
  if (issued.length === 0) return 'Every user already has a key, so no file was written.';
  const others = names.length - issued.length;
  return `Issued ${keysText(issued.length)}.${others === 0 ? '' : ` ${others} of the users already had a key.`}`;
}

/** Throws if the user has got no key. */
function summaryOfUser(user: string, [key]: readonly NewKey[]): string {
  if (key === undefined)
    throw new LicError('ADMIN_FAILED', `${user} already has a personal key. To issue a new one, add --replace.`, {
      details: { reason: 'USER_HAS_KEY' },
    });
  return key.isReplaced
    ? `${user} has a new personal key. The previous key can no longer check out seats, but seats already in use are not affected.`
    : `${user} now has a personal key.`;
}

function showKeys(keys: readonly NewKey[], { out }: AddUsersOptions): void {
  if (out === undefined) {
    for (const { name, text } of keys) print(`Key for ${plain(name)} (it will not be shown again):\n${text}`);
  } else if (keys.length > 0) print(`${pluralForm(keys.length, 'The key is', 'The keys are')} in ${out}`);
}
