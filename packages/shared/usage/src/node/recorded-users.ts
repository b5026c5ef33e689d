import { parseUsageLine } from '@lic/core/internal';
import type { RecordedUsers, UsersQuery } from '../queries/usage-reader.ts';
import { userOf } from '../records/user-of.ts';
import { visitLines } from './summary.ts';
import type { RecordFile, SummaryCache } from './summary-cache.ts';

/** The most names in an answer, which is parsed in the server's event loop, and their total length. */
export const recordedUsersLimits = { namesMax: 100_000, charsMax: 4_000_000 } as const;

/** The users of a record's newest files. */
export async function recordedUsers(cache: SummaryCache, { fromMs, words }: UsersQuery): Promise<RecordedUsers> {
  const files: RecordFile[] = [];
  for await (const file of cache.walk()) if ((file.summary?.facts.span?.toMs ?? fromMs) >= fromMs) files.push(file);
  const { namesMax, charsMax } = recordedUsersLimits;
  const names = new Set<string>();
  let chars = 0;
  for (const { path, summary } of files.reverse())
    for (const name of (await summary?.users()) ?? (await usersIn(path))) {
      if (names.has(name) || words?.some((word) => name.toLowerCase().includes(word)) === false) continue;
      chars += name.length;
      if (names.size === namesMax || chars > charsMax) return { names: [...names], isCut: true };
      names.add(name);
    }
  return { names: [...names], isCut: false };
}

async function usersIn(path: string): Promise<ReadonlySet<string>> {
  const users = new Set<string>();
  await visitLines(path, (texts) => {
    for (const record of texts.map(parseUsageLine)) {
      const user = record && userOf(record);
      if (user) users.add(user);
    }
    return true;
  });
  return users;
}
