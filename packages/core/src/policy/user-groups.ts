import type { DirectoryMember } from '@lic/interfaces';
import type { PolicyDocument } from './document.ts';
import { foldCase, foldDocument } from './fold-case.ts';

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
   * The user is no member, but the group's `exclude` and `excludeBorrow` rules apply. Otherwise a disabled account, or
   * a group that was never read, would lift an exclusion.
   */
  readonly onlyExcludes?: 'disabled' | 'unread';
}

const none: readonly never[] = [];

/**
 * The groups of each user: those that the policy lists, and those from the directory. Directories ignore case, so their
 * members match in any case. A lookup is O(directory groups of the policy).
 */
export class UserGroups {
  /** Each group of the policy that names a directory group, with that name. */
  readonly links: readonly (readonly [name: string, directory: string])[];
  readonly #listed: ReadonlyMap<string, readonly string[]>;
  readonly #ignoresCase: boolean;
  readonly #lookup: DirectoryLookup;

  constructor(document: PolicyDocument, lookup: DirectoryLookup = () => undefined) {
    this.links = Object.entries(document.directoryGroups ?? {});
    this.#listed = membershipsOf(foldDocument({ ...document, hostGroups: {}, rules: [] }).groups);
    this.#ignoresCase = document.ignoreCase === true;
    this.#lookup = lookup;
  }

  /** The names of the groups that the user is a member of. */
  of(user: string): readonly string[] {
    if (this.links.length === 0) return this.#listing(user);
    return this.explain(user).flatMap(({ name, onlyExcludes }) => (onlyExcludes === undefined ? name : none));
  }

  /** All groups whose rules apply to the user, each once. */
  explain(user: string): readonly UserGroup[] {
    const listing = this.#listing(user);
    const found: UserGroup[] = listing.map((name) => ({ name }));
    const key = foldCase(user);
    for (const [name, directory] of this.links) {
      const members = this.#lookup(directory);
      const member = members?.get(key);
      if ((members !== undefined && member === undefined) || listing.includes(name)) continue;
      const onlyExcludes = member === undefined ? 'unread' : member.isDisabled && 'disabled';
      const through = member?.through;
      found.push({ name, directory, ...(through && { through }), ...(onlyExcludes && { onlyExcludes }) });
    }
    return found;
  }

  #listing(user: string): readonly string[] {
    return this.#listed.get(this.#ignoresCase ? foldCase(user) : user) ?? none;
  }
}

/** The groups of each member. */
export function membershipsOf(groups: PolicyDocument['groups']): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>();
  for (const [group, members] of Object.entries(groups))
    for (const member of new Set(members)) {
      const groupsOfMember = found.get(member);
      if (groupsOfMember === undefined) found.set(member, [group]);
      else groupsOfMember.push(group);
    }
  return found;
}
