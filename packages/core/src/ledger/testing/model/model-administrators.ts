import type { ActCommand, AdminCommand } from '../../commands/commands.ts';
import type { AdminRole } from '../../contract/admin-roles.ts';
import { type ModelReply, rejected } from './model-replies.ts';

type Permission = NonNullable<AdminCommand['right']> & { readonly name: string };

/** The model's administrators: those with a name, and the holders of the servers' `admin.token`. */
export class ModelAdministrators {
  /** The identity keys in the license in force. */
  servers: readonly string[] = [];
  #permissions: readonly Permission[] = [];
  /** The last action that each server has carried out itself. */
  #ownActions: readonly NonNullable<ActCommand['own']>[] = [];

  admin({ name, right }: AdminCommand, timeMs: number): ModelReply {
    const before = this.#permissions;
    const others = before.filter((one) => one.name !== name);
    if (right === undefined && others.length === before.length) return rejected('UNKNOWN_ADMINISTRATOR');
    const after = right === undefined ? others : [...others, { name, ...right }];
    const hasAdminAt = (all: readonly Permission[], atMs: number) =>
      all.some((one) => one.role === 'admin' && isValid(one, atMs));
    // The last valid admin must stay, and so must the last admin whose role never expires.
    if ([timeMs, Number.MAX_VALUE].some((atMs) => hasAdminAt(before, atMs) && !hasAdminAt(after, atMs)))
      return rejected('LAST_ADMINISTRATOR');
    if (others.some(({ key }) => key === right?.key)) return rejected('KEY_IN_USE');
    this.#permissions = after;
    return { kind: 'ok' };
  }

  act({ by, role, own, doneMs }: ActCommand, timeMs: number): ModelReply {
    if (this.#ownActions.some(({ server, id }) => server === own?.server && id === own.id)) return { kind: 'ok' };
    const has = this.#roleOf(by, timeMs);
    const isAllowed = has === role || has === 'admin' || (has === 'operator' && role !== 'admin');
    if (!isAllowed && doneMs === undefined) return rejected('UNAUTHORIZED');
    if (own !== undefined)
      this.#ownActions = [
        ...this.#ownActions.filter(({ server }) => server !== own.server && this.servers.includes(server)),
        own,
      ];
    return { kind: 'ok' };
  }

  #roleOf(key: string, timeMs: number): AdminRole | undefined {
    if (this.servers.includes(key)) return 'admin';
    return this.#permissions.find((one) => one.key === key && isValid(one, timeMs))?.role;
  }
}

function isValid({ untilMs = Infinity }: Permission, atMs: number): boolean {
  return atMs < untilMs;
}
