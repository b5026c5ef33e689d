import { ledgerLimits } from '@lic/core/internal';
import type { DirectoryGroupView, MembersCommand } from '@lic/core/internal/ledger';
import { foldCase, isMemberName } from '@lic/core/internal/policy';
import type { DirectoryMember, GroupReading, UnreadableEntries } from '@lic/interfaces';
import type { Unstamped } from '../../cluster/replica/propose.ts';

/** Members that are looked at in one step, which takes well below a millisecond. */
const membersPerStep = 512;

export type MemberList = Omit<Extract<GroupReading, { kind: 'found' }>, 'kind'>;

/** The difference between the stored members of a directory group and those that were just read. */
export interface GroupUpdate {
  readonly directory: string;
  /** The list that was read, by the user's name after `foldCase`. */
  readonly members: ReadonlyMap<string, DirectoryMember>;
  readonly set: readonly DirectoryMember[];
  readonly remove: readonly string[];
  readonly unreadable: UnreadableEntries | undefined;
  /** Users whom the reading lacks, but who may be behind an unreadable entry. They stay, for exclusions only. */
  readonly kept: readonly string[];
  /** What can't wait for a confirmation: newcomers, for exclusions only, and accounts that were disabled. */
  readonly restrictions: Readonly<Record<'newcomers' | 'disabled', readonly DirectoryMember[]>>;
  readonly isFirst: boolean;
  /** No member is known, but some may be hidden. Such a group must not count as empty. */
  readonly isUnknown: boolean;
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

/** Counts {@link activeMembers} in steps. */
export function* activeMemberCount(group: DirectoryGroupView | undefined): Generator<void, number> {
  let count = 0;
  for (const _user of activeMembers(group)) if (count++ % membersPerStep === 0) yield;
  return count;
}

/**
 * Compares two lists in steps. A name that no client could report, such as one that is too long, is left out.
 *
 * @param isConfirmed Drops the users whom an earlier update has `kept`, unless no member would be known, which
 * would exclude everybody.
 */
export function* compareMembers(
  directory: string,
  stored: DirectoryGroupView | undefined,
  { members: read, unreadable }: MemberList,
  isConfirmed: boolean,
): Generator<void, GroupUpdate> {
  const members = new Map<string, DirectoryMember>();
  const [set, remove, kept]: [DirectoryMember[], string[], string[]] = [[], [], []];
  const [newcomers, disabled]: [DirectoryMember[], DirectoryMember[]] = [[], []];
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
    if (old === undefined) newcomers.push({ ...member, isDisabled: true });
    else if (isActive(old) && !isActive(member)) disabled.push(member);
  }
  for (const [key, old] of stored?.members ?? []) {
    if (++seen % membersPerStep === 0) yield;
    if (isActive(old)) before++;
    if (isActive(old) && !isActive(members.get(key))) left++;
    if (members.has(key)) continue;
    const isKept = unreadable?.mayHideUsers === true && (isActive(old) || !isConfirmed || members.size === 0);
    (isKept ? kept : remove).push(old.user);
    if (isKept && isActive(old)) set.push({ ...old, isDisabled: true });
  }
  const [isFirst, restrictions] = [stored?.isRead !== true, { newcomers, disabled }];
  const isUnknown = unreadable?.mayHideUsers === true && members.size + kept.length === 0;
  return { directory, members, set, remove, unreadable, kept, restrictions, isFirst, isUnknown, before, joined, left };
}

/**
 * The part of an update that is committed while the rest waits for a confirmation. It gives nobody access. Disabled
 * accounts wait too if they are what makes the loss so large, or the next sync would let the rest pass.
 */
export function restrictionsOf(update: GroupUpdate): GroupUpdate {
  const { newcomers, disabled } = update.restrictions;
  const rest = { ...update, before: update.before - disabled.length, left: update.left - disabled.length };
  const leaving = isShrunken(rest) ? disabled : [];
  return { ...update, set: [...newcomers, ...leaving], remove: [], isFirst: false, joined: 0, left: leaving.length };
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
  for (const { directory, isFirst, isUnknown } of updates)
    if (isUnknown && !isFirst) yield { ...command(directory), isUnread: true };
  for (const { directory, set } of updates) for (const part of partsOf(set)) yield { ...command(directory), set: part };
  for (const { directory, remove, isFirst, isUnknown } of updates) {
    for (const part of partsOf(remove)) yield { ...command(directory), remove: part };
    if (isFirst && !isUnknown) yield { ...command(directory), isLast: true };
  }
}

function* partsOf<Item>(all: readonly Item[]): Generator<readonly Item[]> {
  const size = ledgerLimits.membersPerCommandMax;
  for (let at = 0; at < all.length; at += size) yield all.slice(at, at + size);
}
