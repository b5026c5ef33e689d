import type { UserAddCommand } from '../../commands/commands.ts';
import type { DenialCode } from '../../contract/denial-codes.ts';
import { type KeyStanding, licenseKeyCredential } from '../../contract/personal-keys.ts';
import { ModelMeters } from './model-meters.ts';
import type { Ask } from './model-policy.ts';
import { denial } from './model-reasons.ts';
import { type ModelDenial, type ModelReply, rejected } from './model-replies.ts';
import { personOf } from './model-subjects.ts';

interface ModelKey {
  readonly name: string;
  readonly key: string;
  readonly isJob: boolean;
  readonly isService: boolean;
  untilMs: number | undefined;
  sinceMs: number;
  end?: 'replaced' | 'removed';
}

const codes = { expired: 'KEY_EXPIRED', replaced: 'KEY_REPLACED', removed: 'KEY_REMOVED' } as const;

/** The model's personal keys. It forgets none. */
export class ModelKeys extends ModelMeters {
  readonly issued: ModelKey[] = [];
  requiresKeys = false;

  standingOf({ end, untilMs = Number.POSITIVE_INFINITY }: ModelKey): KeyStanding {
    return end ?? (this.timeMs < untilMs ? 'valid' : 'expired');
  }

  protected keyBy(credential: string | undefined): ModelKey | undefined {
    return this.issued.find(({ key }) => key === credential);
  }

  /** Why a session of this user gets nothing new with the credential. */
  protected keyProblem(user: string, credential: string | undefined): DenialCode | undefined {
    if (credential === undefined) return undefined;
    if (credential === licenseKeyCredential) return this.requiresKeys ? 'KEY_REQUIRED' : undefined;
    const key = this.keyBy(credential);
    const standing = key === undefined ? 'removed' : this.standingOf(key);
    if (standing !== 'valid') return codes[standing];
    return key?.name === user ? undefined : 'KEY_OTHER_USER';
  }

  /** Why a valid key gets nothing for the user that a request of this client names. */
  protected denyNaming(ask: Ask, credential: string | undefined): ModelDenial | undefined {
    const key = this.keyBy(credential);
    if (key === undefined || this.whoIs(ask).via === undefined) return undefined;
    if (!key.isService) return denial('KEY_OTHER_USER', ask);
    return this.#isForRemoved(ask) ? denial('EXCLUDED', ask, { rule: 'server personalKey' }) : undefined;
  }

  #isForRemoved(ask: Pick<Ask, 'session' | 'named'>): boolean {
    const { user, via } = this.whoIs(ask);
    const keys = this.issued.filter(({ name }) => this.isSameUser(name, user));
    return via !== undefined && keys.length > 0 && keys.every(({ end }) => end !== undefined);
  }

  protected addUsers({ users, isJob, isService, untilMs, replace }: UserAddCommand): ModelReply {
    const due = users
      .filter((user) => users.find(({ name }) => this.#isSame(name, user.name)) === user)
      .filter(({ name, key }) => this.#keysOf(name).every((held) => replace === true && held.key !== key));
    const all = [...this.issued, ...due].map(({ key }) => key);
    if (new Set(all).size < all.length) return rejected('KEY_IN_USE');
    for (const { name, key } of due) {
      const held = this.#keysOf(name);
      const before = held.find((one) => one.name === name) ?? held[0];
      if (before !== undefined) before.end = 'replaced';
      this.issued.push({
        name: before?.name ?? name,
        key,
        isJob: isJob ?? before?.isJob ?? false,
        isService: isService ?? before?.isService ?? false,
        untilMs,
        sinceMs: this.timeMs,
      });
    }
    this.denyWaiting(licenseKeyCredential);
    return { kind: 'ok' };
  }

  protected removeUsers(names: readonly string[]): ModelReply {
    const gone = names.flatMap((name) => this.#keysOf(name)).map(({ name }) => name);
    for (const key of this.issued) if (gone.includes(key.name)) key.end = 'removed';
    for (const grant of this.held) {
      const { user, hasPersonalKey } = this.clients.get(grant.session)!;
      if (hasPersonalKey === true && gone.includes(user))
        grant.ending ??= { reason: 'removed', note: 'The administrator has removed your personal key.' };
      if (hasPersonalKey === true && this.#isForRemoved(grant))
        grant.ending ??= { reason: 'removed', note: 'The administrator has removed this user.' };
    }
    this.denyWaiting(licenseKeyCredential);
    return { kind: 'ok' };
  }

  protected requireKeys(on: boolean): ModelReply {
    if (this.requiresKeys === on) return { kind: 'ok' };
    this.requiresKeys = on;
    this.denyWaiting(licenseKeyCredential);
    return { kind: 'ok' };
  }

  /** Denies the queue entries whose key has ended. `assumed` is the credential of the entries that have none. */
  protected denyWaiting(assumed?: string): void {
    for (const entry of this.entries()) {
      const code = this.keyProblem(this.clients.get(entry.session)!.user, entry.credential ?? assumed);
      const { untilMs = 0 } = this.keyBy(entry.credential) ?? {};
      // Time alone ends no wait by a provisional step.
      if (code === 'KEY_EXPIRED' && assumed === undefined && !this.calendar.isDue({ ...entry, untilMs })) continue;
      const naming = assumed === undefined ? undefined : this.denyNaming(entry, entry.credential);
      const why = code === undefined ? naming : denial(code, entry);
      if (why !== undefined) this.leave(entry, { type: 'denied', denial: why });
    }
  }

  #keysOf(name: string): readonly ModelKey[] {
    return this.issued.filter((key) => key.end === undefined && this.#isSame(key.name, name));
  }

  #isSame(one: string, other: string): boolean {
    const policy = this.policy ?? {};
    return personOf(policy, one) === personOf(policy, other);
  }
}
