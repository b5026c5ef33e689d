import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { isRegularFile } from '@lic/common/src/keys/key-files.ts';
import { parsePersonalKey, personalPublicKeyOf } from '@lic/core/internal';
import type { AskUsers, KeyTerms } from '@lic/http-api/internal/users';
import { isSameValidity } from '../validity.ts';

interface Wanted {
  readonly ask: AskUsers;
  readonly user: string;
  readonly terms: KeyTerms;
}

/** Whether a file has the user's valid key, as an earlier run with these terms has issued it. */
export async function isIssuedIn(file: string, { ask, user, terms }: Wanted): Promise<boolean> {
  // Whoever replaces a key that has leaked must not be left with it.
  if (terms.replace === true || !isRegularFile(file)) return false;
  const saved = parsePersonalKey(await readText(file, fileKinds.key));
  const [present] = (await ask({ verb: 'userKeys', names: [user] })).users;
  if (saved === undefined || present === undefined || present.hasExpired) return false;
  const { isService = false, isJob = false } = terms;
  const isSameKind = present.isJob === (isJob || isService) && (present.isService === true) === isService;
  if (!isSameKind || !isSameValidity(present, terms.forMs)) return false;
  // A dry run skips a name that has another key.
  const key = await personalPublicKeyOf(saved.secret);
  return (await ask({ verb: 'userAdd', users: [{ name: user, key }], dryRun: true })).skipped.length === 0;
}
