import { entryOf } from '../records/seat-records.ts';
import { addUse, type RowTotals, type Totals } from '../tracking/totals.ts';

/**
 * Adds up the figures of each user's spellings in some rows under one of them: the last in sort order, which is the lower case if
 * that occurs. Returns the function that gives any spelling that name.
 */
export function joinSpellings(
  totals: Totals,
  rows: ReadonlySet<RowTotals>,
  userKey: (user: string) => string,
): (user: string) => string {
  const users = new Set<string>();
  for (const { uses } of rows) for (const { user } of uses.keys()) users.add(user);
  const spellings = new Map<string, string[]>();
  for (const user of users) entryOf(spellings, userKey(user), () => []).push(user);
  for (const all of spellings.values()) if (all.length > 1) all.sort();
  const nameOf = (user: string): string => spellings.get(userKey(user))?.at(-1) ?? user;
  if (spellings.size === users.size) return nameOf;

  const renamed = new Set([...spellings.values()].flatMap((all) => all.slice(0, -1)));
  for (const row of rows) {
    for (const [person, use] of [...row.uses]) {
      if (!renamed.has(person.user)) continue;
      addUse(row.useOf(totals.person({ ...person, user: nameOf(person.user) }, row)), use);
      row.uses.delete(person);
    }
    row.waits = row.waits.map((wait) => ({ ...wait, user: nameOf(wait.user) }));
    for (const [key, hold] of row.longHolds) row.longHolds.set(key, { ...hold, user: nameOf(hold.user) });
  }
  return nameOf;
}
