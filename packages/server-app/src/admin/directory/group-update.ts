import { type DirectoryGroupView, foldCase, isMemberName, ledgerLimits, type MembersCommand } from '@lic/core';
import type { DirectoryMember } from '@lic/interfaces';
import type { Unstamped } from '../../cluster/replica/propose.ts';

/** Members that are looked at in one step, which takes well below a millisecond. */
const membersPerStep = 512;

/** The difference between the stored members of a directory group and those that were just read. */
export interface GroupUpdate {
  readonly directory: string;
  /** The new list, by the user's name after `foldCase`. */
  readonly members: ReadonlyMap<string, DirectoryMember>;
  readonly set: readonly DirectoryMember[];
  readonly remove: readonly string[];
  readonly isFirst: boolean;
  /** These count only accounts that are not disabled. */
  readonly before: number;
  readonly joined: number;
  readonly left: number;
}

const isActive = (member: DirectoryMember | undefined): boolean => member !== undefined && member.isDisabled !== true;

/** The members of a group whose accounts are not disabled. */
export function* activeMembers(group: DirectoryGroupView | undefined): Generator<string> {
  if (group?.isRead === true) for (const member of group.members.values()) if (isActive(member)) yield member.user;
}

/** Compares two lists in steps. A name that no client could report, such as one that is too long, is left out. */
export function* compareMembers(
  directory: string,
  stored: DirectoryGroupView | undefined,
  read: readonly DirectoryMember[],
): Generator<void, GroupUpdate> {
  const members = new Map<string, DirectoryMember>();
  const [set, remove]: [DirectoryMember[], string[]] = [[], []];
  let [seen, before, joined, left] = [0, 0, 0, 0];
  for (const { user, through, isDisabled } of read) {
    if (++seen % membersPerStep === 0) yield;
    const key = foldCase(user);
    if (!isMemberName(user) || members.has(key)) continue;
    const member = { user, ...(isMemberName(through) && { through }), ...(isDisabled && { isDisabled }) };
    members.set(key, member);
    const old = stored?.members.get(key);
    if (old?.user !== user || old.through !== member.through || old.isDisabled !== member.isDisabled) set.push(member);
    if (isActive(member) && !isActive(old)) joined++;
  }
  for (const [key, old] of stored?.members ?? []) {
    if (++seen % membersPerStep === 0) yield;
    if (!members.has(key)) remove.push(old.user);
    if (isActive(old)) before++;
    if (isActive(old) && !isActive(members.get(key))) left++;
  }
  return { directory, members, set, remove, isFirst: stored?.isRead !== true, before, joined, left };
}

/** Whether a group loses most of its members. That is more often a mistake in the directory than the truth. */
export function isShrunken({ isFirst, before, left }: GroupUpdate): boolean {
  return !isFirst && 2 * left > before;
}

/**
 * The commands for some updates; none if nothing changes. All users join before any leaves, so that a user who moves
 * from one group to another is never in neither.
 */
export function* commandsOf(updates: readonly GroupUpdate[]): Generator<Unstamped<MembersCommand>> {
  const command = (group: string) => ({ kind: 'members', group, set: [], remove: [] }) as const;
  for (const { directory, set } of updates) for (const part of partsOf(set)) yield { ...command(directory), set: part };
  for (const { directory, remove, isFirst } of updates) {
    for (const part of partsOf(remove)) yield { ...command(directory), remove: part };
    if (isFirst) yield { ...command(directory), isLast: true };
  }
}

function* partsOf<Item>(all: readonly Item[]): Generator<readonly Item[]> {
  const size = ledgerLimits.membersPerCommandMax;
  for (let at = 0; at < all.length; at += size) yield all.slice(at, at + size);
}
