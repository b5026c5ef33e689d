import { hostname } from 'node:os';
import type { Questions } from '@lic/common/src/command-line/questions.ts';
import { hostIn, portIn } from '@lic/common/src/config/address.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { endpointOf } from '@lic/core/internal';
import { leadsNowhere } from './ask-for-servers.ts';
import { addressed, isLocal, type OwnRank } from './own-rank.ts';

/** The options of `lic setup` that say which server this machine replaces. */
export interface ReplacementOptions {
  readonly servers?: string | undefined;
  readonly as?: string | undefined;
  readonly replaces?: string | undefined;
}

const has = (list: readonly string[], address: string): boolean => list.map(endpointOf).includes(endpointOf(address));
/** The name of a dead server may no longer resolve. */
const isOwn = (address: string): Promise<boolean> => isLocal(address).catch(() => false);

/** Parses a list, whose entries without a port get that of the license. */
export function typedList(list: string | undefined, licensed: readonly string[]): string[] {
  return list === undefined ? [] : addressed(list, portIn(licensed[0] ?? '')).map(({ address }) => address);
}

/** The license's servers with this machine, and any other new one of the list, in place. It may ask which it replaces. */
export async function replacedRank(
  options: ReplacementOptions,
  licensed: readonly string[],
  questions: Pick<Questions, 'ask'>,
): Promise<OwnRank> {
  const typed = typedList(options.servers, licensed);
  const own = await ownAddress(typed.length > 0 ? typed : licensed, options.as);
  const unlisted = licensed.filter((one) => !has(typed, one));
  // The new entries of a list take the places of the servers that it leaves out, in order.
  const added = typed.filter((one) => !has(licensed, one));
  const successors = new Map(added.length === unlisted.length ? unlisted.map((one, at) => [one, added[at]]) : []);
  const predecessor = licensed.length === 1 ? licensed[0] : unlisted.find((one) => successors.get(one) === own);
  const told = has(licensed, own) ? own : predecessor;
  const names = licensed.map(endpointOf).join(', ');
  const at = await questions.ask({
    text: `Which server does ${endpointOf(own)} replace (${names})`,
    option: `--replaces with one of ${names}`,
    given: options.replaces ?? told,
    read(answer) {
      const [index, ...more] = entriesNamed(licensed, answer);
      if (index === undefined || more.length > 0) throw usageError(`${answer} is not one of the servers ${names}.`);
      if (has(licensed.toSpliced(index, 1), own))
        throw usageError(
          `${endpointOf(own)} is the address of another server. Specify this machine's address with --as.`,
        );
      return index;
    },
  });
  const swapped = licensed.map((one) => successors.get(one) ?? one);
  if (swapped[at] === own) return { servers: swapped, rank: at + 1 };
  const next = { servers: licensed.with(at, own), rank: at + 1 };
  return has(typed.slice(at, at + 1), own) && (await fits(typed, next, licensed)) ? { ...next, servers: typed } : next;
}

/**
 * Whether a typed list only calls the servers by other names. The line of the first set-up does not: it still has the
 * replaced server.
 */
export async function fits(typed: readonly string[], { servers, rank }: OwnRank, former: readonly string[]) {
  const isLicensed = (at: number): boolean => has(servers.slice(at, at + 1), typed[at] ?? '');
  return (
    typed.length === servers.length &&
    typed.every((one, at) => isLicensed(at) || !has([...servers, ...former], one)) &&
    (isLicensed(rank - 1) || (await isOwn(typed[rank - 1] ?? '')))
  );
}

/** The entry that is this machine, or else a new address. */
async function ownAddress(list: readonly string[], as: string | undefined): Promise<string> {
  const areOwn = as === undefined ? await Promise.all(list.map(isOwn)) : [];
  const found = list.filter((_, at) => (as === undefined ? areOwn[at] : entriesNamed(list, as).includes(at)));
  const [own = '', ...more] = found.length > 0 ? found : typedList(as ?? hostname(), list);
  if (more.length === 0 && (as !== undefined || found.length > 0 || !(await leadsNowhere(hostIn(own))))) return own;
  throw usageError("Could not determine this machine's address. Specify it with --as HOST:PORT.");
}

/** The indexes of the entries that a host, or a host with its port, names. */
function entriesNamed(list: readonly string[], name: string): number[] {
  return list.flatMap((one, at) => (has(typedList(name, [one]), one) ? at : []));
}
