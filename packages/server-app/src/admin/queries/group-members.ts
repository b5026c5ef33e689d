import type { Ledger, PolicyDocument } from '@lic/core';
import { foldCase, NameTable, UserNames } from '@lic/core/internal/policy';
import type { DirectoryMember } from '@lic/interfaces';
import { rowsPerStep } from '../paging/search.ts';

/** A group of the policy, with the members that the policy lists and those that the directory has. */
export interface Group {
  readonly kind: 'group' | 'hostGroup';
  readonly name: string;
  readonly written: readonly string[];
  readonly directory: string | undefined;
  readonly stored: ReadonlyMap<string, DirectoryMember> | undefined;
}

export interface Member {
  readonly name: string;
  /** The features that the member holds, if any. */
  readonly holds: ReadonlySet<string> | undefined;
  readonly through?: string | undefined;
}

/** The features that are held under each written name or pattern, and under each key of the directory. */
export type Holdings = Readonly<Record<Group['kind'] | 'directory', Map<string, Set<string>>>>;

/** Finds what the members of these groups hold. O(grants + written members). */
export function* holdingsOf(
  ledger: Pick<Ledger, 'grants'>,
  document: PolicyDocument,
  groups: readonly Group[],
): Generator<void, Holdings> {
  const names = new UserNames(document);
  const newTable = () => new NameTable<string>(document.patterns === true);
  const tables = { group: newTable(), hostGroup: newTable() };
  let seen = 0;
  for (const { kind, written } of groups) {
    for (const member of written) {
      if (++seen % rowsPerStep === 0) yield;
      const key = kind === 'group' ? names.canonical(member) : names.foldedHost(member);
      if (!tables[kind].exactly(key).includes(member)) tables[kind].add(key, member);
    }
  }
  const held: Holdings = { group: new Map(), hostGroup: new Map(), directory: new Map() };
  const note = (features: Map<string, Set<string>>, key: string, feature: string) =>
    features.set(key, (features.get(key) ?? new Set<string>()).add(feature));
  const hasDirectory = groups.some(({ stored }) => stored !== undefined);
  for (const { user, host, feature } of ledger.grants()) {
    if (++seen % rowsPerStep === 0) yield;
    for (const member of tables.group.ofUser(user, names)) note(held.group, member, feature);
    for (const member of tables.hostGroup.of(names.foldedHost(host))) note(held.hostGroup, member, feature);
    if (hasDirectory) for (const key of names.directoryKeys(user)) note(held.directory, key, feature);
  }
  return held;
}

/** The members that the policy lists, and then the directory's other members whose accounts are enabled. */
export function* membersOf({ kind, written, stored }: Group, held: Holdings): Generator<void, readonly Member[]> {
  const members: Member[] = [];
  const known = new Set<string>();
  for (const name of written) {
    if (members.push({ name, holds: held[kind].get(name) }) % rowsPerStep === 0) yield;
    if (stored !== undefined) known.add(foldCase(name));
  }
  let seen = 0;
  for (const [key, { user, through, isDisabled }] of stored ?? []) {
    if (++seen % rowsPerStep === 0) yield;
    if (!isDisabled && !known.has(key)) members.push({ name: user, holds: held.directory.get(key), through });
  }
  return members;
}
