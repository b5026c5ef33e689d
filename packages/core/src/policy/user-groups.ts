import type { DirectoryMember } from '@lic/interfaces';
import { allSteps } from '../steps/all-steps.ts';
import type { PolicyDocument } from './document.ts';
import { membershipsOf, type NameTable } from './name-table.ts';
import { UserNames } from './user-names.ts';

/** The members of a directory group, by their names after `foldCase`. Undefined if the group has not been read. */
export type DirectoryLookup = (group: string) => Pick<ReadonlyMap<string, DirectoryMember>, 'get'> | undefined;

/** Finds the directory groups that have a user, so that a lookup need not ask each group. */
export interface DirectoryIndex {
  /** Changes whenever the result of `covers` does. */
  readonly revision: number;
  /** Whether the group has been read, and `groupsWith` knows its members. */
  covers(group: string): boolean;
  /** The groups that have a member with this name after `foldCase`. */
  groupsWith(key: string): readonly string[];
}

type Link = readonly [name: string, directory: string];

/** Why the rules of a group apply to a user. */
export interface UserGroup {
  /** The group of the policy. */
  readonly name: string;
  /** The directory group that has the user. Absent if the policy itself lists the user. */
  readonly directory?: string;
  /** The nested group that lists the user. */
  readonly through?: string;
  /**
   * The user is no member, but the group's `exclude` and `excludeBorrow` rules apply. Otherwise a disabled account, a
   * group that was never read, or a domain that the policy does not list would lift an exclusion.
   */
  readonly onlyExcludes?: 'disabled' | 'unread' | 'otherDomain';
}

const none: readonly never[] = [];
const emptyIndex: DirectoryIndex = { revision: 0, covers: () => false, groupsWith: () => none };

/**
 * The groups of each user: those that the policy lists, and those from the directory. Directories ignore case, so their
 * members match in any case. A lookup is O(patterns of the policy, and directory groups that the index lacks).
 */
export class UserGroups {
  /** Each group of the policy that names a directory group, with that name. */
  readonly links: readonly Link[];
  readonly names: UserNames;
  readonly #listed: NameTable<string>;
  readonly #lookup: DirectoryLookup;
  readonly #index: DirectoryIndex;
  /** The positions in `links` of each directory group. */
  readonly #positions = new Map<string, number[]>();
  /** The positions of the groups that the index does not cover, as of one of its revisions. */
  #uncovered: { readonly revision: number; readonly positions: readonly number[] } | undefined;

  constructor(
    document: PolicyDocument,
    lookup: DirectoryLookup = () => undefined,
    names = new UserNames(document),
    listed = allSteps(membershipsOf(document, 'groups')),
    index = emptyIndex,
  ) {
    this.links = Object.entries(document.directoryGroups ?? {});
    this.#listed = listed;
    this.names = names;
    this.#lookup = lookup;
    this.#index = index;
    for (const [at, [, directory]] of this.links.entries())
      this.#positions.set(directory, [...(this.#positions.get(directory) ?? none), at]);
  }

  /** The names of the groups that the user is a member of. */
  of(user: string): readonly string[] {
    if (this.links.length === 0) return this.#listed.ofUser(user, this.names);
    return this.explain(user).flatMap(({ name, onlyExcludes }) => (onlyExcludes === undefined ? name : none));
  }

  /** All groups whose rules apply to the user, each once. */
  explain(user: string): readonly UserGroup[] {
    const { names } = this;
    const own = this.#groups(this.#listed.ofUser(user, names), names.directoryKeys(user));
    const aliases = names.excludedAs(user);
    if (aliases.length === 0) return own;
    const known = new Set(own.map(({ name }) => name));
    const listing = new Set(aliases.flatMap((alias) => this.#listed.of(alias)));
    const others = this.#groups([...listing], names.excludedKeys(user)).filter(({ name }) => !known.has(name));
    return [...own, ...others.map((group): UserGroup => ({ ...group, onlyExcludes: 'otherDomain' }))];
  }

  /** The groups of `listing`, and the directory groups that have one of the keys. */
  #groups(listing: readonly string[], keys: readonly string[]): readonly UserGroup[] {
    const found: UserGroup[] = listing.map((name) => ({ name }));
    for (const at of this.#candidates(keys)) {
      const [name, directory] = this.links[at]!;
      const members = this.#lookup(directory);
      let member: DirectoryMember | undefined;
      for (const key of keys) member ??= members?.get(key);
      if ((members !== undefined && member === undefined) || listing.includes(name)) continue;
      const onlyExcludes = member === undefined ? 'unread' : member.isDisabled && 'disabled';
      const through = member?.through;
      found.push({ name, directory, ...(through && { through }), ...(onlyExcludes && { onlyExcludes }) });
    }
    return found;
  }

  /** The positions of the links whose groups may have one of the keys, or have not been read, in ascending order. */
  #candidates(keys: readonly string[]): readonly number[] {
    const index = this.#index;
    if (this.#uncovered?.revision !== index.revision) {
      const positions = this.links.flatMap(([, directory], at) => (index.covers(directory) ? none : at));
      this.#uncovered = { revision: index.revision, positions };
    }
    const { positions } = this.#uncovered;
    const found: number[] = [];
    for (const key of keys)
      for (const directory of index.groupsWith(key)) found.push(...(this.#positions.get(directory) ?? none));
    return found.length === 0 ? positions : [...new Set([...positions, ...found])].sort((a, b) => a - b);
  }
}
