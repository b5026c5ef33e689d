// The ledger changes one server at a time (guarantee M4 Members). So a ledger can go on under the vendor's last file
// only if each change since its own file has replaced one server of a triad.
import type { Acceptance, Member } from './facts.ts';

type History = Pick<Acceptance, 'earlier' | 'servers'>;
type Keyed = readonly Pick<Member, 'key'>[];

/** The identity keys of a list of servers. */
export const keysOf = (servers: Keyed): string[] => servers.map(({ key }) => key);

/** All lists of servers, oldest first. */
export const listsOf = ({ earlier, servers }: History): (readonly Member[])[] => [...earlier, servers];

/** The index in {@link listsOf} of the latest list with these keys, or -1. */
export function generationOf(keys: readonly string[], history: History): number {
  return listsOf(history).findLastIndex(
    (list) => list.length === keys.length && list.every(({ key }) => keys.includes(key)),
  );
}

/** The index in {@link listsOf} of the latest list that began a new ledger. */
export function ledgerStart(history: History): number {
  const lists = listsOf(history);
  return lists.findLastIndex((list, at) => !isExchange(lists[at - 1] ?? [], list));
}

/** Whether the running servers of one list can load a file with another. */
export function canLoad(before: Keyed, after: Keyed): boolean {
  return keysOf(before).join() === keysOf(after).join() || isExchange(before, after);
}

function isExchange(before: Keyed, after: Keyed): boolean {
  const added = after.filter(({ key }) => !keysOf(before).includes(key));
  return after.length > 1 && before.length === after.length && added.length <= 1;
}

/** Whether a ledger whose license has these keys can go on under the last file. */
export function canContinue(keys: readonly string[], history: History): boolean {
  const generation = generationOf(keys, history);
  if (generation >= 0) return generation >= ledgerStart(history);
  // The history lacks the files for a triad that admits its servers in another order.
  return keys.length === history.servers.length && history.servers.some(({ key }) => keys.includes(key));
}

/** The keys of the last file that are not active, in the order in which the vendor has brought them in. */
export function pendingKeys(inForce: readonly string[], history: History): string[] {
  const byAge = new Set(keysOf(listsOf(history).flat()));
  return [...byAge].filter((key) => keysOf(history.servers).includes(key) && !inForce.includes(key));
}
