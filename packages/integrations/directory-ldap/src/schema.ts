import type { Entry } from 'ldapts';

/** A user's account. */
export interface Account {
  readonly user: string;
  readonly isDisabled: boolean;
}

/** An entry that a group lists, and that can't be read. */
export interface Unreadable {
  /** The distinguished name, or what else is unreadable, such as a URL or one attribute of an entry. */
  readonly dn: string;
  /** The login name, if the distinguished name has it. */
  readonly user?: string | undefined;
}

/** What a group lists itself. */
export interface DirectMembers {
  readonly accounts: readonly Account[];
  /** The distinguished names of nested groups. */
  readonly groups: readonly string[];
  readonly unreadable: readonly Unreadable[];
}

/** How a kind of directory stores the members of groups. An instance serves one reading, and may cache entries. */
export interface Schema {
  /** The attributes of a group that `membersOf` needs. */
  readonly groupAttributes: readonly string[];
  /** The attributes that may hold the name of a group. */
  readonly nameAttributes: readonly string[];
  membersOf(group: Entry): Promise<DirectMembers>;
}

/** A problem of one group, which does not keep other groups from being read. */
export class GroupProblem extends Error {}
