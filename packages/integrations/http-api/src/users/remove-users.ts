import { foldCase } from '@lic/core/internal/policy';
import { LicError } from '@lic/interfaces';
import type { VerbResult } from '@lic/protocol/internal/api';
import { type AskUsers, allUserKeys, batchesOf } from './user-requests.ts';

/** The people who have a key, compared with a list of staff. Jobs don't count. */
interface Leavers {
  /** The people whom the list lacks. */
  readonly names: readonly string[];
  /** The number of people who have a key. */
  readonly people: number;
  readonly isMoreThanHalf: boolean;
  /** People who stay, because the list has their name in another spelling. */
  readonly respelled: readonly { readonly name: string; readonly listed: string }[];
  readonly isRequired: boolean;
}

/** Finds the people whom a list of staff lacks. Throws `INVALID_ARGUMENT` if it lacks all, as a misread list does. */
export async function findLeavers(ask: AskUsers, staff: readonly string[]): Promise<Leavers> {
  const { users, isRequired } = await allUserKeys(ask);
  // Only the server knows which names its policy treats as equal.
  const staying = new Set<string>();
  for (const names of batchesOf(staff)) {
    for (const { name } of (await ask({ verb: 'userKeys', names })).users) staying.add(name);
  }
  const people = users.filter(({ isJob }) => !isJob).map(({ name }) => name);
  const absent = people.filter((name) => !staying.has(name));
  if (people.length > 0 && absent.length === people.length)
    throw new LicError(
      'INVALID_ARGUMENT',
      `No users were removed, because none of the people who have a key are on the list. The list contains names such as "${staff[0]}", but the keys were issued to names such as "${people[0]}". Choose a different column from the list, or remove the users by name.`,
    );
  const keyless = new Map(staff.filter((name) => !staying.has(name)).map((name) => [roughly(name), name]));
  const names = absent.filter((name) => !keyless.has(roughly(name)));
  const respelled = absent.flatMap((name) => {
    const listed = keyless.get(roughly(name));
    return listed === undefined ? [] : { name, listed };
  });
  return { names, people: people.length, isMoreThanHalf: 2 * names.length > people.length, respelled, isRequired };
}

/** A name without what spreadsheets change automatically: case, leading zeros, apostrophes and dashes. */
function roughly(name: string): string {
  return foldCase(name.normalize('NFKC')).replaceAll(/^0+|['’\p{Dash}]/gu, '');
}

/** Removes the keys of any number of names, and yields the result of each batch. */
export async function* removeUsers(
  ask: AskUsers,
  all: readonly string[],
  options: { readonly dryRun?: boolean } = {},
): AsyncGenerator<VerbResult<'userRemove'>> {
  for (const names of batchesOf(all)) yield await ask({ verb: 'userRemove', names, ...options });
}
