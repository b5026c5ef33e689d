import type { DirectoryLookup } from '@lic/core';
import { parseMemberChanges } from '@lic/core/internal';
import type { UnchainedRecord } from '../records/mask.ts';
import { entryOf } from '../records/seat-records.ts';

export type MembersRecord = Extract<UnchainedRecord, { readonly kind: 'members' | 'membersDropped' }>;

/** Each directory group with its members, by their names after `foldCase`. It is plain JSON. */
export type StoredMembers = readonly (readonly [group: string, users: readonly string[]])[];

/** Follows who is in which directory group. */
export class DirectoryMembers {
  readonly #groups: Map<string, Set<string>>;
  /** The lists of the groups that have not changed since they were stored, so that a caller can tell by identity. */
  readonly #stored: Map<string, readonly string[]>;

  constructor(stored: StoredMembers = []) {
    this.#stored = new Map(stored);
    this.#groups = new Map(stored.map(([group, users]) => [group, new Set(users)]));
  }

  readonly lookup: DirectoryLookup = (group) => ({
    get: (user) => (this.#groups.get(group)?.has(user) === true ? { user } : undefined),
  });

  take(record: MembersRecord): void {
    this.#stored.delete(record.group);
    if (record.kind === 'membersDropped') this.#groups.delete(record.group);
    else this.#change(record, { joined: 'add', left: 'delete' });
  }

  /** Goes back to the members before a record. Those of a dropped group are unknown. */
  undo(record: MembersRecord): void {
    this.#stored.delete(record.group);
    if (record.kind === 'membersDropped') this.#groups.delete(record.group);
    else this.#change(record, { joined: 'delete', left: 'add' });
  }

  /** Undefined without any group. */
  store(): StoredMembers | undefined {
    if (this.#groups.size === 0) return undefined;
    return [...this.#groups].map(([group, users]) => [group, entryOf(this.#stored, group, () => [...users])]);
  }

  #change({ group, text }: { group: string; text?: string }, how: Record<'joined' | 'left', 'add' | 'delete'>): void {
    const users = entryOf(this.#groups, group, () => new Set<string>());
    // A masked record has no text.
    const { joined, left } = parseMemberChanges(typeof text === 'string' ? text : '');
    for (const user of joined) users[how.joined](user);
    for (const user of left) users[how.left](user);
  }
}
