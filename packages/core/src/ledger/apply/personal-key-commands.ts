import { makeEnding } from '../checkout/grants.ts';
import { denyEndedKeys } from '../checkout/queued-keys.ts';
import type { UserAddCommand, UserRemoveCommand, UserRequireCommand } from '../commands/commands.ts';
import { holderFieldsVersion, timeStepsVersion } from '../contract/ledger-versions.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import { grantsOf } from '../sessions/sessions.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { PersonalKeyTable } from '../state/personal-key-table.ts';

/** The note for the clients of a removed name. It is stored in their grants, so the state hash covers its wording. */
const removalNote = 'The administrator has removed your personal key.';
/** The same for a service that holds seats for a removed name. */
const serviceRemovalNote = 'The administrator has removed this user.';

/** Issues keys: all that are due, or none. */
export function applyUserAdd(state: LedgerState, command: UserAddCommand): LedgerReply {
  const table = state.personalKeys;
  const due = keysToIssue(table, command);
  const rejection = rejectKeys(table, due);
  if (rejection !== undefined) return rejection;
  for (const { name: given, key } of due) {
    const [before] = table.of(given);
    if (before !== undefined) table.set({ ...before, status: 'replaced' });
    // A name keeps its spelling, which its sessions and named seats have.
    const name = before?.name ?? given;
    const isJob = command.isJob ?? before?.isJob ?? false;
    const isService = state.version >= holderFieldsVersion && (command.isService ?? before?.isService ?? false);
    const { untilMs } = command;
    const sinceMs = untilMs === undefined || state.version < timeStepsVersion ? undefined : state.timeMs;
    table.set({ name, key, isJob, isService, untilMs, sinceMs, status: 'current' });
    state.events.push({ kind: 'personalKey', change: before === undefined ? 'added' : 'replaced', name, key });
  }
  denyEndedKeys(state);
  return ok;
}

/** Leaves out all but the first of equal names, and the names that keep their key. */
function keysToIssue(table: PersonalKeyTable, { users, replace }: UserAddCommand): UserAddCommand['users'] {
  const seen = new Set<string>();
  return users.filter(({ name, key }) => {
    const canonical = table.canonical(name);
    if (seen.has(canonical)) return false;
    seen.add(canonical);
    const held = table.of(name);
    return replace === true ? held.every((stored) => stored.key !== key) : held.length === 0;
  });
}

function rejectKeys(table: PersonalKeyTable, due: UserAddCommand['users']): LedgerReply | undefined {
  // Former keys count as used, so that a delayed repeat of a command can't undo a removal.
  const unused = new Set(due.map(({ key }) => key).filter((key) => table.get(key) === undefined));
  if (unused.size < due.length) return rejected('KEY_IN_USE', 'A key can be issued only once. Generate a new one.');
  const personalKeysMax = table.currentMax;
  const newNames = due.filter(({ name }) => table.of(name).length === 0);
  if (table.current.size + newNames.length <= personalKeysMax) return undefined;
  return rejected(
    'TOO_MANY_USERS',
    `At most ${personalKeysMax} names can have a personal key, and ${table.current.size} have one. Remove some first.`,
  );
}

/**
 * Removes all keys that the names have had. Ends the grants of their sessions, and those that services hold for them.
 * O(keys + sessions + grants + queues).
 */
export function applyUserRemove(state: LedgerState, { names }: UserRemoveCommand): LedgerReply {
  const table = state.personalKeys;
  const removed = new Set<string>();
  for (const stored of new Set(names.flatMap((name) => table.removedWith(name)))) {
    table.set({ ...stored, status: 'removed' });
    removed.add(stored.name);
    state.events.push({ kind: 'personalKey', change: 'removed', name: stored.name, key: stored.key });
  }
  for (const stored of table.former.values())
    if (stored.status === 'replaced' && removed.has(stored.name)) table.set({ ...stored, status: 'removed' });
  denyEndedKeys(state);
  for (const session of state.sessions.walk()) {
    if (session.hasPersonalKey !== true) continue;
    for (const grant of grantsOf(session)) {
      const { holder } = grant;
      if (removed.has(session.user)) makeEnding(state, grant, 'removed', removalNote);
      else if (holder?.via !== undefined && table.isRemoved(holder.user, state.seatNames))
        makeEnding(state, grant, 'removed', serviceRemovalNote);
    }
  }
  return ok;
}

export function applyUserRequire(state: LedgerState, { on }: UserRequireCommand): LedgerReply {
  if (state.personalKeys.isRequired === on) return ok;
  state.personalKeys.isRequired = on;
  state.events.push({ kind: 'personalKeysRequired', on });
  denyEndedKeys(state);
  return ok;
}
