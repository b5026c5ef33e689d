import type { DirectoryMember } from '@lic/interfaces';
import { type PolicyDocument, policyLimits } from '../../policy/document.ts';
import { foldCase } from '../../policy/fold-case.ts';
import { seatsOf } from '../borrows/borrow-records.ts';
import type { MembersCommand } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import { countedGrants, countGrant, countQueued, uncountGrant, uncountQueued } from '../policy/tallies.ts';
import { countLingering } from '../pools/lingering.ts';
import { type Identified, identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { fitPools } from '../terms/fit-pools.ts';
import { sweep } from '../terms/sweep.ts';

/** The new entry of each user, by the name after `foldCase`. Undefined: the user leaves. */
type Changes = ReadonlyMap<string, DirectoryMember | undefined>;

/**
 * Changes the members of a directory group. As with a new policy, no grant ends, and queued checkouts that are excluded
 * now are denied. Only the seats of the users concerned are recounted.
 */
export function applyMembers(state: LedgerState, command: MembersCommand): LedgerReply {
  const { group: name, set, remove, isLast, isUnread } = command;
  const changes: Changes = new Map([
    ...remove.map((user) => [foldCase(user), undefined] as const),
    ...set.map((member) => [foldCase(member.user), storedForm(member)] as const),
  ]);
  const refusal = refusalOf(state, name, changes);
  if (refusal !== undefined) return refusal;
  const group = state.directory.at(name);
  const event = eventOf(name, group.members, changes);
  const isRead = isUnread !== true && (group.isRead || isLast === true);
  const becomesRead = isRead && !group.isRead;
  const change = () => {
    for (const [key, member] of changes) state.directory.setMember(name, key, member);
    state.directory.setRead(name, isRead);
  };
  const isInForce = state.policy !== undefined && state.userGroups?.links.some(([, one]) => one === name) === true;
  if (isInForce && isRead !== group.isRead) recounting(state, () => true, change);
  else if (isInForce && group.isRead)
    recounting(state, (user) => keysOf(state, user).some((key) => changes.has(key)), change);
  else change();
  if (becomesRead || event.joined.length + event.left.length > 0) state.events.push(event);
  return ok;
}

/** Forgets the directory groups that a new policy does not name. */
export function dropUnnamedGroups({ directory, events }: LedgerState, { directoryGroups = {} }: PolicyDocument): void {
  const named = new Set(Object.values(directoryGroups));
  for (const group of [...directory.byName.keys()].filter((name) => !named.has(name)).sort()) {
    directory.delete(group);
    events.push({ kind: 'membersDropped', group });
  }
}

/** All entries of a directory group that may decide about a user. */
function keysOf({ userGroups }: LedgerState, user: string): readonly string[] {
  const { names } = userGroups!;
  return [...names.directoryKeys(user), ...names.excludedKeys(user)];
}

/** Leaves out fields that a snapshot would not keep. */
function storedForm({ user, through, isDisabled }: DirectoryMember): DirectoryMember {
  return { user, ...(through && { through }), ...(isDisabled && { isDisabled }) };
}

function refusalOf({ directory }: LedgerState, name: string, changes: Changes): LedgerReply | undefined {
  const members = directory.byName.get(name)?.members;
  // The groups of the next policy are stored while those of the active policy are still needed.
  if (members === undefined && directory.byName.size >= 2 * policyLimits.directoryGroupsMax)
    return rejected('TOO_MANY_MEMBERS', 'Too many directory groups are stored. Apply the policy in force again.');
  let added = 0;
  for (const [key, member] of changes) added += Number(member !== undefined) - Number(members?.has(key) === true);
  const { directoryMembersMax } = ledgerLimits;
  return directory.size + added > directoryMembersMax
    ? rejected('TOO_MANY_MEMBERS', `All directory groups together may have ${directoryMembersMax} members.`)
    : undefined;
}

/** The event that lists who has joined and left a group. A disabled account does not count as a member. */
function eventOf(group: string, members: ReadonlyMap<string, DirectoryMember>, changes: Changes) {
  const isActive = (member: DirectoryMember | undefined) => member !== undefined && member.isDisabled !== true;
  const event = { kind: 'members' as const, group, joined: [] as string[], left: [] as string[] };
  for (const [key, member] of changes)
    if (isActive(member) !== isActive(members.get(key))) (isActive(member) ? event.joined : event.left).push(key);
  return event;
}

/** Takes the seats of some users out of the rules' tallies, changes which rules match them, and counts the seats again. */
export function recounting(state: LedgerState, isConcerned: (user: string) => boolean, change: () => void): void {
  // A user may have hundreds of grants.
  const verdicts = new Map<string, boolean>();
  const isUser = (user: string): boolean => {
    if (!verdicts.has(user)) verdicts.set(user, isConcerned(user));
    return verdicts.get(user) === true;
  };
  // A `max` rule on a group also counts what a service in that group holds for others.
  const ofUsers = (held: Identified): boolean => {
    const { user, via } = identityOf(held);
    return isUser(user) || (via !== undefined && isUser(via));
  };
  const taken = [...countedGrants(state), ...[...state.borrows.walk()].map(seatsOf)].filter(ofUsers);
  const queued = [...state.queued].flatMap(({ checkouts }) => [...checkouts].filter(ofUsers));
  const lingering = [...state.lingers.walk()].filter((linger) => isUser(linger.user));
  for (const one of lingering) countLingering(state, one, -one.count);
  for (const one of taken) uncountGrant(state, one);
  for (const entry of queued) uncountQueued(state, entry);
  change();
  state.policy?.groupsChanged();
  for (const one of lingering) countLingering(state, one, one.count);
  for (const one of taken) countGrant(state, one);
  for (const entry of queued) countQueued(state, entry);
  if (queued.length === 0 && ![...state.queued].some(({ outside }) => [...outside].some(ofUsers))) return;
  // `fitPools` also sorts the queues by priority.
  fitPools(state, state.license!, state.settings!);
  sweep(state, ledgerLimits.endsPerCommandMax);
}
