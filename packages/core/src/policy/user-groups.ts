import type { DirectoryMember } from '@lic/interfaces';
import { allSteps } from '../steps/all-steps.ts';
import type { PolicyDocument } from './document.ts';
import { membershipsOf, type NameTable } from './name-table.ts';
import { UserNames } from './user-names.ts';

/** The members of a directory group, by their names after `foldCase`. Undefined if the group has not been read. */
export type DirectoryLookup = (group: string) => Pick<ReadonlyMap<string, DirectoryMember>, 'get'> | undefined;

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

/**
 * The groups of each user: those that the policy lists, and those from the directory. Directories ignore case, so their
 * members match in any case. A lookup is O(directory groups and patterns of the policy).
 */
export class UserGroups {
  /** Each group of the policy that names a directory group, with that name. */
  readonly links: readonly (readonly [name: string, directory: string])[];
  readonly names: UserNames;
  readonly #listed: NameTable<string>;
  readonly #lookup: DirectoryLookup;

  constructor(
    document: PolicyDocument,
    lookup: DirectoryLookup = () => undefined,
    names = new UserNames(document),
    listed = allSteps(membershipsOf(document, 'groups')),
  ) {
    this.links = Object.entries(document.directoryGroups ?? {});
    this.#listed = listed;
    this.names = names;
    this.#lookup = lookup;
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
    for (const [name, directory] of this.links) {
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
}
