// A triad exchanges one server at a time (guarantee M4 Members). These functions lead it to the last file's servers.
import type { LicenseServer } from '@lic/core';
import type { LicenseEntry } from '../journal/entries.ts';

/** Who asks for the next file. */
export interface RequestingServer {
  readonly identity: string;
  /** The identity keys of the license that is active at the asking server. */
  readonly inForce: readonly string[];
  /** The key that the next file should bring in. Default: the first in the order of the files. */
  readonly joining?: string | undefined;
}

/**
 * The file that replaces one more server. It is `issued` if the journal has one with the right servers. A `detour` is
 * an issued file with other servers, for a triad that takes the servers in another order, or skips a machine that has
 * never joined.
 */
export type NextFile =
  | { readonly kind: 'issued'; readonly entry: LicenseEntry }
  | { readonly kind: 'detour'; readonly entry: LicenseEntry; readonly servers: readonly LicenseServer[] };

type Servers = { readonly servers: readonly LicenseServer[] };

/** Whether a file names the server with this identity key. */
export const names = ({ servers }: Servers, key: string): boolean => servers.some((one) => one.key === key);

const keysOf = ({ servers }: Servers): string => servers.map(({ key }) => key).join();

/** The last file of each run of files that have the same identity keys, oldest first. */
export function serverSets(files: readonly LicenseEntry[]): LicenseEntry[] {
  const served = files.filter(({ servers }) => servers.length > 0);
  return served.filter((file, at) => {
    const following = served[at + 1];
    return following === undefined || keysOf(following) !== keysOf(file);
  });
}

/** Chooses a triad's next file. Undefined if it has the last file's servers, or if these are a new triad. Pure. */
export function nextFile(
  files: readonly LicenseEntry[],
  { identity, inForce, joining }: RequestingServer,
): NextFile | undefined {
  const line = filesOfLastTriad(files);
  const last = line.at(-1);
  if (last === undefined || last.servers.length === 1 || !inForce.includes(identity)) return undefined;
  const known = line.flatMap(({ servers }) => servers);
  const current = last.servers.flatMap(
    ({ rank }) => known.findLast((one) => one.rank === rank && inForce.includes(one.key)) ?? [],
  );
  if (current.length !== last.servers.length || current.length !== inForce.length) return undefined;

  const leftAt = ({ rank }: LicenseServer): number =>
    line.findLastIndex((file) => current.some((one) => one.rank === rank && names(file, one.key)));
  const newcomers = last.servers.filter(({ key }) => !inForce.includes(key)).sort((a, b) => leftAt(a) - leftAt(b));
  const newcomer = newcomers.find(({ key }) => key === joining) ?? newcomers[0];
  if (newcomer === undefined) return undefined;

  const servers = current.map((one) => (one.rank === newcomer.rank ? newcomer : one));
  // The requester can claim any former keys, so no key may get seats that were issued after its replacement. Otherwise
  // a replaced server and a remaining one would be the majority of a second pool, with every renewal.
  const staying = current.filter(({ rank }) => rank !== newcomer.rank);
  const entry = line[Math.min(...staying.map(leftAt))] ?? last;
  return keysOf(entry) === keysOf({ servers }) ? { kind: 'issued', entry } : { kind: 'detour', entry, servers };
}

/** Whether a replaced server belongs to the triad that goes on, and so votes until its successor has joined. Pure. */
export function isOfLastTriad(files: readonly LicenseEntry[], key: string): boolean {
  return filesOfLastTriad(files).some((file) => file.servers.length > 1 && names(file, key));
}

/** The files since the last one that no running triad could load. */
function filesOfLastTriad(files: readonly LicenseEntry[]): readonly LicenseEntry[] {
  const first = files.findLastIndex((file, at) => {
    const before = files[at - 1];
    if (before?.servers.length !== file.servers.length) return true;
    return file.servers.filter(({ key }) => !names(before, key)).length > 1;
  });
  return files.slice(first);
}
