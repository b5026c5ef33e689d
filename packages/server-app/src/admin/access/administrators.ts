import type { Administrator } from '@lic/core';
import { decodeBase64url } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import type { AdminMessage, Notice } from '@lic/protocol';
import { adminText, type LongSender, maySend, roleFor, type StatusMessage } from '@lic/protocol/internal';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { wrongToken } from '../../edge/clients/refusals.ts';
import { isSameText } from '../../edge/clients/same-text.ts';
import type { LocalActions } from '../audit/local-actions.ts';
import { BearerKeys } from './bearer-keys.ts';
import { type FailedAttempt, FailedAttempts } from './failed-attempts.ts';
import { RolesInForce } from './roles-in-force.ts';
import { ServerTokens } from './server-tokens.ts';

type Claim = AdminMessage | StatusMessage;

type AdministratorsParts = Pick<
  ServerContext,
  | 'options'
  | 'adminHooks'
  | 'limitKeyOf'
  | 'runtime'
  | 'logger'
  | 'self'
  | 'ledger'
  | 'roster'
  | 'peers'
  | 'calls'
  | 'clock'
  | 'status'
> & { readonly localActions: Pick<LocalActions, 'addForbidden'> };

/**
 * Authenticates administrative requests. A signature is valid once, on one connection to one server
 * (docs/reference/administration-requests.md, Administrators).
 */
export class Administrators {
  readonly #context: AdministratorsParts;
  readonly #attempts: FailedAttempts;
  readonly #tokens: ServerTokens;
  readonly #roles: RolesInForce;
  readonly #bearerKeys: BearerKeys;
  /** The newest id that was signed on each connection. */
  readonly #newestId = new WeakMap<ClientLink, number>();

  constructor(context: AdministratorsParts) {
    this.#context = context;
    this.#attempts = new FailedAttempts(context, context.limitKeyOf);
    this.#tokens = new ServerTokens(context);
    this.#roles = new RolesInForce(context);
    this.#bearerKeys = new BearerKeys(context.runtime, (key) => this.#roles.find(key) !== undefined);
  }

  /** Whether a long message may be read. The message is then authenticated like any other. */
  mayBeLong(sender: LongSender): boolean {
    return this.#tokens.mayBeOwn(sender.key) || this.#roles.find(sender.key) !== undefined;
  }

  /**
   * Authenticates the sender. Throws `UNAUTHORIZED` unless it is an administrator who may send this. Only failures are
   * delayed, or refused with `BUSY` if there are too many.
   *
   * @returns The sender's id in the ledger: the public key, or this server's identity key for its own token.
   */
  async check(link: ClientLink, message: Claim): Promise<string> {
    const { proof } = message;
    if (proof === undefined) throw new LicError('UNAUTHORIZED', missingProof);
    const { key } = proof;
    let sender = await this.#senderWith(key);
    const { beforeUnknownKey } = this.#context.adminHooks;
    if (sender === undefined && beforeUnknownKey !== undefined) {
      await beforeUnknownKey();
      sender = await this.#senderWith(key);
    }
    const what = message.t === 'admin' ? message.request.verb : 'status';
    if (sender === undefined) throw await this.#refusal(key, { address: link.address, what, unknownKey: key });
    if (!(await this.#isProved(link, message, proof))) {
      await this.#attempts.fail({ address: link.address, what });
      throw new LicError('UNAUTHORIZED', wrongProof);
    }
    if (message.t === 'admin') this.checkRole(sender.key, message.request.verb);
    return sender.key;
  }

  /**
   * Authenticates the bearer token of an HTTP request, and throws like {@link Administrators.check}. `isValid`: whether
   * the secret still has a role.
   */
  async bearer(address: string, secret: string): Promise<{ readonly by: string; isValid(): boolean }> {
    const { options, self } = this.#context;
    const isOwnToken = (): boolean => isSameText(secret, options.adminToken);
    if (isOwnToken()) return { by: self, isValid: isOwnToken };
    const key = await this.#bearerKeys.keyOf(secret, this.#context.limitKeyOf(address));
    const isValid = (): boolean => this.#roles.find(key) !== undefined;
    if (!isValid()) throw await this.#refusal(key, { address, what: 'HTTP' });
    return { by: key, isValid };
  }

  /** `by`: as {@link Administrators.check} gives it. Undefined if the role has ended. */
  find(by: string): Administrator | undefined {
    const { self } = this.#context;
    return by === self ? { name: 'admin.token', key: self, role: 'admin' } : this.#roles.find(by);
  }

  /** Throws `UNAUTHORIZED` unless this administrator may use the verb. */
  checkRole(by: string | undefined, verb: AdminMessage['request']['verb']): void {
    const sender = by === undefined ? undefined : this.find(by);
    if (sender === undefined) throw new LicError('UNAUTHORIZED', wrongToken);
    if (maySend(sender.role, verb)) return;
    this.noteForbidden(sender.key, verb);
    throw new LicError(
      'UNAUTHORIZED',
      `${sender.name} has the role ${sender.role}, and "${verb}" needs ${roleFor(verb)}.`,
    );
  }

  /** Records that this administrator's role does not allow the verb. The refusal does not wait for the record. */
  noteForbidden(by: string, verb: AdminMessage['request']['verb']): void {
    const sender = this.find(by);
    if (sender !== undefined) this.#context.localActions.addForbidden(sender, verb);
  }

  /** Notices about wrong secrets. */
  notices(): readonly Notice[] {
    return this.#attempts.notices();
  }

  async #isProved(link: ClientLink, message: Claim, { key, signature }: NonNullable<Claim['proof']>): Promise<boolean> {
    const { options, self } = this.#context;
    const bytes = decodeBase64url(signature);
    if (bytes === null || link.challenge === undefined) return false;
    const text = new TextEncoder().encode(adminText(message, { server: self, challenge: link.challenge }));
    if (!(await options.scheme.verify(key, text, bytes))) return false;
    // Compared after the last `await`, so that only one of two concurrent copies is accepted.
    if (message.id <= (this.#newestId.get(link) ?? 0)) return false;
    this.#newestId.set(link, message.id);
    return true;
  }

  async #senderWith(key: string): Promise<Administrator | undefined> {
    return key === (await this.#tokens.ownKey()) ? this.find(this.#context.self) : this.#roles.find(key);
  }

  /**
   * The error for a key without a role here. It counts as a failed attempt, unless the role is in doubt or the key is
   * of another server's token.
   */
  async #refusal(key: string, attempt: FailedAttempt): Promise<LicError> {
    if (this.#roles.isInDoubt(key)) return new LicError('UNAUTHORIZED', roleInDoubt);
    // Requests of a flood must not pile up while a peer does not respond.
    if (!this.#attempts.isLimited(attempt.address)) await this.#tokens.askPeers();
    const peer = this.#tokens.peerWith(key);
    if (peer === undefined) {
      await this.#attempts.fail(attempt);
      return new LicError('UNAUTHORIZED', wrongToken);
    }
    return new LicError(
      'UNAUTHORIZED',
      `This token is from the admin.token file on ${this.#context.roster.nameOf(peer)}, and is valid only on that server. Connect to that server, or use an administrator's secret.`,
    );
  }
}

const missingProof = "This request must be signed with an administrator's secret, or with this server's admin.token.";

const roleInDoubt =
  "This server can't verify that your secret is still valid, because part of its log is unreadable. Try another server, or use the admin.token file in this server's data directory.";

const wrongProof =
  'The signature is not valid for this request. The signature may have been reused from an earlier request or from another connection. Sign each request separately.';
