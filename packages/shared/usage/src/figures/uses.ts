import type { Person, RowTotals, Use } from '../tracking/totals.ts';

/** Whose use a report covers; by default everybody's. */
export interface Whose {
  readonly user?: string | undefined;
  readonly group?: string | undefined;
}

const noGroup = [''];

/** The groups that split a person's use. */
export const payersOf = ({ groups }: Person): readonly string[] => (groups.length === 0 ? noGroup : groups);

/** Visits the selected uses of a row. `part`: the fraction of the use that belongs to the selected group. */
export function visitUses(
  { uses }: RowTotals,
  { user, group }: Whose,
  visit: (use: Use, person: Person, part: number) => void,
): void {
  for (const [person, use] of uses) {
    if (user !== undefined && person.user !== user) continue;
    if (group === undefined) visit(use, person, 1);
    else if (payersOf(person).includes(group)) visit(use, person, 1 / payersOf(person).length);
  }
}

/** Tells whether a user of a row is selected. Without a selection, that includes those beyond the limit of names. */
export function selectedUsers(
  row: RowTotals,
  whose: Whose,
  isWanted: (use: Use) => boolean,
): (user: string) => boolean {
  if ((whose.user ?? whose.group) === undefined) return () => true;
  const users = new Set<string>();
  visitUses(row, whose, (use, { user }) => isWanted(use) && users.add(user));
  return (user) => users.has(user);
}

/** Whether seats or units were used, and not only asked for. */
export const isUsed = ({ host, seatMs, units }: Use): boolean => host !== undefined || seatMs > 0 || units !== 0;

/** Returns a function that rounds numbers so that their sum so far is always the rounded sum of the exact ones. */
export function sumRounder(): (value: number) => number {
  let [exact, rounded] = [0, 0];
  return (value) => {
    const before = rounded;
    exact += value;
    rounded = Math.round(exact);
    return rounded - before || 0;
  };
}
