import type { DirectoryMember } from '@lic/interfaces';
import { foldCase } from '../../policy/fold-case.ts';
import type { DirectoryIndex, DirectoryLookup } from '../../policy/user-groups.ts';
import type { DirectoryGroupView } from '../contract/views.ts';
import type { FieldStream } from './field-stream.ts';
import { flag } from './record-fields.ts';
import { MultisetHash, RecordHash } from './state-hash.ts';

/** A group of the directory as the log has it. Members are never changed in place, so a list of them stays valid. */
class DirectoryGroup implements DirectoryGroupView {
  readonly members = new Map<string, DirectoryMember>();
  isRead = false;
  readonly #sum = new MultisetHash();
  readonly #hash = new RecordHash();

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
export class DirectoryGroups implements DirectoryIndex {
  revision = 0;
  readonly #byName = new Map<string, DirectoryGroup>();
  readonly #byMember = new Map<string, string[]>();

  get byName(): ReadonlyMap<string, DirectoryGroupView> {
    return this.#byName;
  }

  readonly lookup: DirectoryLookup = (name) => {
    const group = this.byName.get(name);
    return group?.isRead === true ? group.members : undefined;
  };

  covers(name: string): boolean {
    return this.#byName.get(name)?.isRead === true;
  }

  groupsWith(key: string): readonly string[] {
    return this.#byMember.get(key) ?? [];
  }

  /** Returns the group, and creates it if it is new. */
  at(name: string): DirectoryGroupView {
    return this.#at(name);
  }

  /** Adds or replaces a member, or removes it if `member` is undefined. `key`: the user after `foldCase`. */
  setMember(name: string, key: string, member: DirectoryMember | undefined): void {
    const group = this.#at(name);
    if (member === undefined) this.#unlist(name, key);
    else if (!group.members.has(key)) this.#byMember.set(key, this.groupsWith(key).concat(name));
    group.set(key, member);
  }

  setRead(name: string, isRead: boolean): void {
    this.#at(name).isRead = isRead;
    this.revision++;
  }

  /** O(its members). */
  delete(name: string): void {
    for (const key of this.#at(name).members.keys()) this.#unlist(name, key);
    this.#byName.delete(name);
    this.revision++;
  }

  /** The members of all groups together. */
  get size(): number {
    return [...this.byName.values()].reduce((sum, { members }) => sum + members.size, 0);
  }

  /** Passes all groups to the state hash. Passes nothing if there are none. */
  hashInto(stream: FieldStream): void {
    for (const name of [...this.byName.keys()].sort()) {
      stream.text(name);
      stream.text(this.#at(name).digest());
    }
  }

  /** Reads a block of a snapshot: a group's name, whether it is read, and some of its members. */
  readBlock(source: FieldStream & { readonly isAtEnd: boolean }): void {
    const name = source.text('');
    this.setRead(name, flag(source, false));
    while (!source.isAtEnd) {
      const member = streamMember(source, { user: '' });
      this.setMember(name, foldCase(member.user), member);
    }
  }

  #at(name: string): DirectoryGroup {
    const group = this.#byName.get(name) ?? new DirectoryGroup();
    this.#byName.set(name, group);
    return group;
  }

  #unlist(name: string, key: string): void {
    const others = this.groupsWith(key).filter((one) => one !== name);
    if (others.length === 0) this.#byMember.delete(key);
    else this.#byMember.set(key, others);
  }
}

/** Streams the stored fields of a member. */
export function streamMember(stream: FieldStream, member: DirectoryMember): DirectoryMember {
  const user = stream.text(member.user);
  const through = stream.name(member.through ?? '');
  const isDisabled = flag(stream, member.isDisabled === true);
  return { user, ...(through !== '' && { through }), ...(isDisabled && { isDisabled }) };
}
