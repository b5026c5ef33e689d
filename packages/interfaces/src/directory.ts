/** A user in a group of a {@link Directory}. */
export interface DirectoryMember {
  /** The login name, as clients report it. Letter case does not matter. */
  readonly user: string;
  /** The nested group that lists the user. Absent if the group itself does. */
  readonly through?: string;
  /** Only the group's exclusions apply: the account is disabled, has expired, or is not known to be in order. */
  readonly isDisabled?: true;
}

/** Entries that a group lists, but that can't be read: they are hidden, deleted, renamed, or on another server. */
export interface UnreadableEntries {
  readonly count: number;
  /** The names of the first few. */
  readonly examples: readonly string[];
  /**
   * Whether the entries may stand for users who are missing from the reading. False if it lists them all as disabled.
   */
  readonly mayHideUsers: boolean;
}

/** What a {@link Directory} knows about one group. A list of members is complete, unless it says `unreadable`. */
export type GroupReading =
  /** Includes the members of nested groups. If a user occurs twice, the first entry counts. */
  | { readonly kind: 'found'; readonly members: readonly DirectoryMember[]; readonly unreadable?: UnreadableEntries }
  /** The directory has answered, and has no such group. */
  | { readonly kind: 'missing' }
  /** This group can't be read, although others can. `reason`: a sentence for the administrator. */
  | { readonly kind: 'failed'; readonly reason: string };

/** A source of the members of groups, such as an LDAP server. Only the leader asks it, and never for a checkout. */
export interface Directory {
  /**
   * Reads groups, by the names that a policy gives them.
   *
   * @returns One reading for each group, in the same order.
   * @throws `DIRECTORY_FAILED` if the directory as a whole can't be read, or the signal is aborted. The message is
   * shown in notices, so it must not contain a secret.
   */
  read(groups: readonly string[], signal: AbortSignal): Promise<readonly GroupReading[]>;
}
