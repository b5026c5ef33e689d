import { type Administrator, adminKeyOf, decodeBase64url, mayActAs } from '@lic/core';
import { LicError } from '@lic/interfaces';
import {
  type AdminMessage,
  adminText,
  type LongSender,
  type Notice,
  notice,
  roleFor,
  type StatusMessage,
} from '@lic/protocol';
import type { ClientLink } from '../clients/client-link.ts';
import { wrongToken } from '../clients/refusals.ts';
import { isSameText } from '../clients/same-text.ts';
import type { ServerContext } from '../server-context.ts';
import { FailedAttempts } from './failed-attempts.ts';

type Claim = AdminMessage | StatusMessage;

/** How long senders of the plain token are reported, ms. */
const toldMs = 24 * 60 * 60_000;
/** The number of their addresses that are remembered. */
const sendersMax = 100;

/**
 * Authenticates administrative requests. A signature is valid once, on one connection to one server. `lic` of the first
 * release sends the token itself (docs/protocol.md, Administrators).
 */
export class Administrators {
  readonly #context: Pick<ServerContext, 'options' | 'runtime' | 'self' | 'ledger'>;
  readonly #attempts: FailedAttempts;
  /** The senders of the plain token, with address and monotonic time. */
  readonly #senders = new Map<string, number>();
  /** The newest id that was signed on each connection. */
  readonly #newestId = new WeakMap<ClientLink, number>();
  #own = { token: '', key: '' };

  constructor(context: Pick<ServerContext, 'options' | 'runtime' | 'logger' | 'self' | 'ledger'>) {
    this.#context = context;
    this.#attempts = new FailedAttempts(context);
  }

  /** Whether a long message may be read. It is checked as any other then. */
  mayBeLong(sender: LongSender): boolean {
    if ('token' in sender) return isSameText(sender.token, this.#context.options.adminToken);
    // The key of another token is derived with the next request, which may be this one.
    if (this.#own.token !== this.#context.options.adminToken || this.#own.key === sender.key) return true;
    return this.#context.ledger.administratorBy(sender.key) !== undefined;
  }

  /**
   * Recognises the sender. Throws `UNAUTHORIZED` unless it is an administrator who may send this, and `BUSY` after too many failures.
   *
   * @returns Who it is for the ledger: the public key, or this server's identity key for its own token.
   */
  async check(link: ClientLink, message: Claim): Promise<string> {
    await this.#attempts.turn(link.address);
    const { token, proof } = message;
    const key = proof?.key ?? (await adminKeyOf(token ?? '')).publicKey;
    const sender = await this.#senderWith(key);
    const what = message.t === 'admin' ? message.request.verb : 'status';
    if (sender === undefined || (proof !== undefined && !(await this.#isProved(link, message, proof)))) {
      const unknownKey = sender === undefined ? proof?.key : undefined;
      this.#attempts.add({ address: link.address, what, unknownKey });
      throw new LicError('UNAUTHORIZED', sender === undefined ? wrongToken : wrongProof);
    }
    if (proof === undefined) this.#noteSender(link.address, sender.name);
    if (message.t === 'admin') this.checkRole(sender.key, message.request.verb);
    return sender.key;
  }

  /** Recognises the bearer token of an HTTP request, and throws like {@link Administrators.check}. `isValid`: whether the secret still gives a right. */
  async bearer(address: string, secret: string): Promise<{ readonly by: string; isValid(): boolean }> {
    const { options, self } = this.#context;
    await this.#attempts.turn(address);
    const by = (await this.#senderWith((await adminKeyOf(secret)).publicKey))?.key;
    if (by !== undefined)
      return { by, isValid: () => (by === self ? secret === options.adminToken : this.find(by) !== undefined) };
    this.#attempts.add({ address, what: 'HTTP' });
    throw new LicError('UNAUTHORIZED', wrongToken);
  }

  /** `by`: as {@link Administrators.check} gives it. Undefined if the right has ended. */
  find(by: string): Administrator | undefined {
    const { self, ledger } = this.#context;
    return by === self ? { name: 'admin.token', key: self, role: 'admin' } : ledger.administratorBy(by);
  }

  /** Throws `UNAUTHORIZED` unless this administrator may use the verb. */
  checkRole(by: string | undefined, verb: AdminMessage['request']['verb']): void {
    const [sender, role] = [by === undefined ? undefined : this.find(by), roleFor(verb)];
    if (sender === undefined) throw new LicError('UNAUTHORIZED', wrongToken);
    if (!mayActAs(sender.role, role))
      throw new LicError('UNAUTHORIZED', `${sender.name} has the role ${sender.role}, and "${verb}" needs ${role}.`);
  }

  /** For the administrator. */
  notices(): readonly Notice[] {
    const nowMs = this.#context.runtime.monotonic();
    const senders = [...this.#senders].flatMap(([sender, atMs]) => (nowMs - atMs < toldMs ? [sender] : []));
    const told =
      senders.length === 0
        ? []
        : [notice('SECRET_SENT', `The secret itself was sent with requests of ${senders.join(', ')}.`)];
    return [...this.#attempts.notices(), ...told];
  }

  async #isProved(link: ClientLink, message: Claim, { key, signature }: NonNullable<Claim['proof']>): Promise<boolean> {
    const { options, self } = this.#context;
    const bytes = decodeBase64url(signature);
    if (bytes === null || link.challenge === undefined) return false;
    const text = new TextEncoder().encode(adminText(message, { server: self, challenge: link.challenge }));
    if (!(await options.scheme.verify(key, text, bytes))) return false;
    // Compared after the last wait: of two copies under way, one counts.
    if (message.id <= (this.#newestId.get(link) ?? 0)) return false;
    this.#newestId.set(link, message.id);
    return true;
  }

  /** The token is read from the options each time, since it may change while the server runs. */
  async #senderWith(key: string): Promise<Administrator | undefined> {
    const { options, self, ledger } = this.#context;
    const { adminToken: token } = options;
    if (token !== this.#own.token) this.#own = { token, key: (await adminKeyOf(token)).publicKey };
    return key === this.#own.key ? this.find(self) : ledger.administratorBy(key);
  }

  #noteSender(address: string, name: string): void {
    const sender = `${name} from ${address}`;
    this.#senders.delete(sender);
    this.#senders.set(sender, this.#context.runtime.monotonic());
    if (this.#senders.size > sendersMax) this.#senders.delete(this.#senders.keys().next().value as string);
  }
}

const wrongProof =
  'The signature is not valid for this request here: it may be a copy, or of another connection. Sign each request anew.';
