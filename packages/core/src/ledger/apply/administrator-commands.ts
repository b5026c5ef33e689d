import type { ActCommand, AdminCommand } from '../commands/commands.ts';
import type { ActionFields } from '../contract/action-fields.ts';
import { mayActAs } from '../contract/admin-roles.ts';
import { actionFieldsVersion, timeStepsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerReply, Rejection } from '../contract/replies.ts';
import { ok, rejected } from '../contract/replies.ts';
import type { Administrator } from '../contract/views.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { noteRejoin } from './triad-commands.ts';

/** The part of the state that a change of administrators reads and writes. */
type AdminState = Pick<LedgerState, 'administrators' | 'events' | 'timeMs'> & {
  readonly signIns: Pick<LedgerState['signIns'], 'has'>;
};

/** Grants or revokes an administrator's role. A new role replaces an existing one. */
export function applyAdmin(state: AdminState, command: AdminCommand): LedgerReply {
  const rejection = rejectAdmin(state, command);
  if (rejection !== undefined) return rejection;
  const { name, right } = command;
  if (right === undefined) state.administrators.delete(name);
  else {
    const { key, role, untilMs } = right;
    state.administrators.set(name, { name, key, role, ...(untilMs === undefined ? {} : { untilMs }) });
  }
  state.events.push({ kind: 'administrator', name, ...right });
  return ok;
}

/** Why a role can't be granted or revoked. */
export function rejectAdmin(
  state: AdminState,
  { name, right }: Pick<AdminCommand, 'name' | 'right'>,
): Rejection | undefined {
  const { administrators } = state;
  if (right === undefined && !administrators.has(name))
    return rejected('UNKNOWN_ADMINISTRATOR', `There is no administrator ${name}. "lic admin list" shows all.`);
  const others = [...administrators.values()].filter((one) => one.name !== name);
  const [before, after] = [administrators.get(name), right && { name, ...right }];
  // There must always be an admin who can act, and an admin whose role does not expire.
  const isActiveAdmin = (one: Administrator | undefined) => one?.role === 'admin' && isActive(state, one);
  for (const [isCounted, what] of [
    [isActiveAdmin, 'whose right is in force'],
    [isPermanentAdmin, 'whose right has no end'],
  ] as const)
    if (isCounted(before) && !isCounted(after) && !others.some(isCounted))
      return rejected(
        'LAST_ADMINISTRATOR',
        `${name} is the last administrator with the role admin ${what}: add another one first.`,
      );
  if (right === undefined) return undefined;
  if (others.some(({ key }) => key === right.key) || state.signIns.has(right.key))
    return rejected('KEY_IN_USE', 'Another administrator has this key: each needs a secret of their own.');
  if (others.length >= ledgerLimits.administratorsMax)
    return rejected('TOO_MANY_ADMINISTRATORS', `There are ${others.length} administrators, which is the limit.`);
  return undefined;
}

/** Notes when the expiry of a role was set, so that a reset of license time can correct it. */
export function noteExpiry(state: LedgerState, key: string): void {
  if (state.version >= timeStepsVersion) state.roleSinceMs.set(key, state.timeMs);
}

/**
 * Records an administrative action before it begins. So every action has a record, and the revocation of a role takes
 * effect at the same log index on all servers.
 */
export function applyAct(state: LedgerState, { by, verb, role, about, fields, own, doneMs }: ActCommand): LedgerReply {
  if (own !== undefined && state.ownActions.get(own.server) === own.id) return ok;
  const who = senderBy(state, by);
  if (doneMs === undefined) {
    if (who === undefined) return rejected('UNAUTHORIZED', 'The right of this administrator has ended.');
    if (!mayActAs(who.role, role))
      return rejected('UNAUTHORIZED', `${who.name} has the role ${who.role}, and "${verb}" needs ${role}.`);
  }
  if (own !== undefined) {
    for (const server of state.ownActions.keys())
      if (serverBy(state, server) === undefined) state.ownActions.delete(server);
    state.ownActions.set(own.server, own.id);
    if (verb === 'rejoin') noteRejoin(state, own.server);
  }
  state.events.push({
    kind: 'act',
    by: who?.name ?? by,
    verb,
    about,
    ...recordedFields(state, fields),
    ...(doneMs === undefined ? {} : { doneMs }),
  });
  return ok;
}

/** The `fields` of an action's event. Servers of earlier ledger versions record none. */
export function recordedFields(
  { version }: Pick<LedgerState, 'version'>,
  fields: ActionFields | undefined,
): { readonly fields?: ActionFields } {
  return fields === undefined || version < actionFieldsVersion ? {} : { fields };
}

/** The sender of a request: an administrator, or the holder of a server's `admin.token`. */
export function senderBy(state: LedgerState, key: string): Administrator | undefined {
  return serverBy(state, key) ?? administratorBy(state, key);
}

/**
 * The administrator that a server's identity key stands for: the holder of its `admin.token`, which that server has
 * checked.
 */
function serverBy({ license }: LedgerState, key: string): Administrator | undefined {
  const server = license?.servers.find((one) => one.key === key);
  return server && { name: `admin.token of ${server.name}`, key, role: 'admin' };
}

/** The administrator or sign-in with this key, unless the role has expired. */
export function administratorBy(state: LedgerState, key: string): Administrator | undefined {
  for (const one of state.administrators.values()) if (one.key === key) return isActive(state, one) ? one : undefined;
  const signIn = state.signIns.get(key);
  return signIn !== undefined && isActive(state, signIn) ? signIn : undefined;
}

function isActive({ timeMs }: AdminState, { untilMs }: Administrator): boolean {
  return untilMs === undefined || timeMs < untilMs;
}

/** Whether this is an `admin` whose role does not expire. */
function isPermanentAdmin(one: Administrator | undefined): boolean {
  return one?.role === 'admin' && one.untilMs === undefined;
}
