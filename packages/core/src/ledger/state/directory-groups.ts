import type { DirectoryMember } from '@lic/interfaces';
import { foldCase } from '../../policy/fold-case.ts';
import type { DirectoryLookup } from '../../policy/user-groups.ts';
import type { DirectoryGroupView } from '../contract/views.ts';
import type { FieldStream } from './field-stream.ts';
import { flag } from './record-fields.ts';
import { MultisetHash, RecordHash } from './state-hash.ts';

/** A group of the directory as the log has it. Members are never changed in place, so a list of them stays valid. */
export class DirectoryGroup implements DirectoryGroupView {
  readonly members = new Map<string, DirectoryMember>();
  isRead = false;
  readonly #sum = new MultisetHash();
  readonly #hash = new RecordHash();

  /** Adds or replaces a member, or removes it if `member` is undefined. `key`: the user after `foldCase`. */
  set(key: string, member: DirectoryMember | undefined): void {
    const before = this.members.get(key);
    if (before !== undefined) this.#sum.subtract(this.#hashOf(before));
    if (member === undefined) this.members.delete(key);
    else {
      this.members.set(key, member);
      this.#sum.add(this.#hashOf(member));
    }
  }

  /** A hash of the members and `isRead`, whatever the order of the changes. O(1). */
  digest(): string {
    this.#hash.begin();
    flag(this.#hash, this.isRead);
    this.#hash.end();
    return this.#sum.hexWith(this.#hash);
  }

  #hashOf(member: DirectoryMember): RecordHash {
    this.#hash.begin();
    streamMember(this.#hash, member);
    this.#hash.end();
    return this.#hash;
  }
}

/** The groups of the directory, by the names that policies give them. From ledger version 11 on. */
export class DirectoryGroups {
  readonly byName = new Map<string, DirectoryGroup>();

  readonly lookup: DirectoryLookup = (name) => {
    const group = this.byName.get(name);
    return group?.isRead === true ? group.members : undefined;
  };

  /** Returns the group, and creates it if it is new. */
  at(name: string): DirectoryGroup {
    const group = this.byName.get(name) ?? new DirectoryGroup();
    this.byName.set(name, group);
    return group;
  }

  /** The members of all groups together. */
  get size(): number {
    return [...this.byName.values()].reduce((sum, { members }) => sum + members.size, 0);
  }

  /** Passes all groups to the state hash. Passes nothing if there are none. */
  hashInto(stream: FieldStream): void {
    for (const name of [...this.byName.keys()].sort()) {
      stream.text(name);
      stream.text(this.at(name).digest());
    }
  }

  /** Reads a block of a snapshot: a group's name, whether it is read, and some of its members. */
  readBlock(source: FieldStream & { readonly isAtEnd: boolean }): void {
    const group = this.at(source.text(''));
    group.isRead = flag(source, false);
    while (!source.isAtEnd) {
      const member = streamMember(source, { user: '' });
      group.set(foldCase(member.user), member);
    }
  }
}

/** Streams the stored fields of a member. */
export function streamMember(stream: FieldStream, member: DirectoryMember): DirectoryMember {
  const user = stream.text(member.user);
  const through = stream.name(member.through ?? '');
  const isDisabled = flag(stream, member.isDisabled === true);
  return { user, ...(through !== '' && { through }), ...(isDisabled && { isDisabled }) };
}
