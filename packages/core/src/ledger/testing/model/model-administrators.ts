import type {
  ActCommand,
  AdminCommand,
  NoticeCommand,
  SignInCommand,
  SignOutCommand,
} from '../../commands/commands.ts';
import type { AdminRole } from '../../contract/admin-roles.ts';
import { ledgerLimits } from '../../contract/limits.ts';
import { type ModelReply, rejected } from './model-replies.ts';

/** A role, and when it was given. */
interface Permission extends Pick<SignInCommand, 'name' | 'key' | 'role'> {
  untilMs?: number;
  sinceMs: number;
}

type SignIn = Permission & Pick<SignInCommand, 'subject'>;

/** The model's administrators: those with a name, those who have signed in, and the holders of the servers' `admin.token`. */
export class ModelAdministrators {
  /** The identity keys in the active license. */
  servers: readonly string[] = [];
  #permissions: readonly Permission[] = [];
  /** The last action that each server has carried out itself. */
  #ownActions: readonly NonNullable<ActCommand['own']>[] = [];
  #signIns: readonly SignIn[] = [];
  /** The sign-ins whose tokens are remembered. */
  #accepted: SignInCommand[] = [];
  /** The ids of the acknowledged notices. */
  readonly acknowledged = new Set<string>();

  /** The valid sign-ins, oldest first. */
  signInsAt(timeMs: number): readonly SignIn[] {
    return this.#signIns.filter((one) => isValid(one, timeMs));
  }

  roles(): readonly Permission[] {
    return [...this.#permissions, ...this.#signIns];
  }

  /** Each sign-in and sign-out begins with this. */
  forgetExpired(timeMs: number): void {
    this.#signIns = this.signInsAt(timeMs);
    this.#accepted = this.#accepted.filter(({ tokenUntilMs }) => timeMs < tokenUntilMs);
  }

  signOutAll(): void {
    this.#signIns = [];
  }

  signIn(command: SignInCommand, timeMs: number): ModelReply {
    if (this.#accepted.some(({ token }) => token === command.token)) return rejected('TOKEN_USED');
    const keys = [...this.#permissions, ...this.#signIns].map(({ key }) => key);
    if ([...this.servers, ...keys].includes(command.key)) return rejected('KEY_IN_USE');
    const displaced = this.#signIns
      .filter(({ subject }) => subject === command.subject)
      .at(-ledgerLimits.signInsPerPersonMax);
    this.#signIns = [...this.#signIns.filter((one) => one !== displaced), { ...command, sinceMs: timeMs }];
    this.#accepted.push(command);
    return { kind: 'ok' };
  }

  signOut({ key, name }: SignOutCommand): ModelReply {
    const before = this.#signIns;
    this.#signIns = before.filter((one) => one.key !== key && one.name !== name);
    return this.#signIns.length < before.length ? { kind: 'ok' } : rejected('NOT_SIGNED_IN');
  }

  notice({ id, acknowledged }: NoticeCommand, timeMs: number): ModelReply {
    if (acknowledged === undefined) this.acknowledged.delete(id);
    else if (this.#roleOf(acknowledged.by, timeMs) === undefined) return rejected('UNAUTHORIZED');
    else this.acknowledged.add(id);
    return { kind: 'ok' };
  }

  admin({ name, right }: AdminCommand, timeMs: number): ModelReply {
    const before = this.#permissions;
    const others = before.filter((one) => one.name !== name);
    if (right === undefined && others.length === before.length) return rejected('UNKNOWN_ADMINISTRATOR');
    const after = right === undefined ? others : [...others, { name, ...right, sinceMs: timeMs }];
    const hasAdminAt = (all: readonly Permission[], atMs: number) =>
      all.some((one) => one.role === 'admin' && isValid(one, atMs));
    // The last valid admin must stay, and so must the last admin whose role never expires.
    if ([timeMs, Number.MAX_VALUE].some((atMs) => hasAdminAt(before, atMs) && !hasAdminAt(after, atMs)))
      return rejected('LAST_ADMINISTRATOR');
    // The key of an expired sign-in stays taken until the next sign-in or sign-out.
    if ([...others, ...this.#signIns].some(({ key }) => key === right?.key)) return rejected('KEY_IN_USE');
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
    return [...this.#permissions, ...this.#signIns].find((one) => one.key === key && isValid(one, timeMs))?.role;
  }
}

function isValid({ untilMs = Infinity }: Permission, atMs: number): boolean {
  return atMs < untilMs;
}
