import { type Denial, ed25519Scheme } from '@lic/core';
import type { Frame, Runtime } from '@lic/interfaces';
import { TokenBucket } from '@lic/overload';
import { type ClientMessage, decodeClientMessage, type WelcomeMessage } from '@lic/protocol';
import {
  decodeServerMessage,
  encodeServerMessage,
  type HelloMessage,
  negotiate,
  type ServerMessage,
  welcomeText,
} from '@lic/protocol/internal';
import type { CustomerServer } from '../customer/customer-server-contract.ts';
import type { HeldConnection } from './held-connection.ts';
import { hostingLimits } from './hosting-limits.ts';

const limits = hostingLimits.endedKeys;

/**
 * Answers the ended personal keys of one customer while its server sleeps, since their programs may ask for ever. It
 * repeats the server's last welcome and the ledger's denial, because clients believe no refusal without a welcome.
 */
export class EndedKeys {
  readonly #runtime: Runtime;
  /** The ended keys that have reached the server, with their denials at the start of its last sleep. */
  readonly #denials = new Map<string, Denial | undefined>();
  /** Hellos and returns have budgets of their own, so that a program which polls the status can't block them. */
  readonly #wakeUps = {
    hello: new TokenBucket(limits.wakeUps),
    return: new TokenBucket(limits.wakeUps),
    other: new TokenBucket(limits.wakeUps),
  };
  #welcome: WelcomeMessage | undefined;
  #sleptAtMs = -Infinity;
  #askedAtMs = -Infinity;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Whether no ended key has asked lately, so that the process may forget this object. */
  get isAtRest(): boolean {
    return !this.#isRecent(this.#askedAtMs);
  }

  /** Notes that the server gets a connection of an ended key. */
  served(connection: HeldConnection, key: string): void {
    this.#askedAtMs = this.#runtime.monotonic();
    this.#denials.set(key, undefined);
    connection.onFirstAnswer((frame) => {
      const answer = decodeServerMessage(String(frame));
      // Clients send no request after a welcome with another state.
      if (answer.t !== 'welcome' || answer.state !== 'in-control') return;
      // A welcome leaves out a license that its client knows.
      const known = this.#welcome?.licenseHash === answer.licenseHash ? this.#welcome.license : undefined;
      this.#welcome = { ...answer, license: answer.license ?? known };
    });
  }

  beforeSleep(server: Pick<CustomerServer, 'denialOf'>): void {
    this.#sleptAtMs = this.#runtime.monotonic();
    for (const key of this.#denials.keys()) this.#denials.set(key, server.denialOf?.(key));
  }

  /** Answers and closes the connection, unless the server has to wake for it. `identityPem` is the server's private key. */
  async answer(connection: HeldConnection, key: string, identityPem: string): Promise<'answered' | 'wake'> {
    const denial = this.#denials.get(key);
    if (denial === undefined || !this.#isRecent(this.#sleptAtMs)) return 'wake';
    this.#askedAtMs = this.#runtime.monotonic();

    const deadline = this.#runtime.setTimer(hostingLimits.helloMsMax, () => connection.close());
    const request = await this.#firstRequest(connection, identityPem);
    deadline.cancel();

    const answer = request && this.#answerTo(request, denial);
    if (answer === 'wake') return 'wake';
    if (answer !== undefined) connection.send(encodeServerMessage(answer));
    connection.close();
    return 'answered';
  }

  /** The message after the hello, or the hello itself if the last welcome does not fit it. */
  async #firstRequest(connection: HeldConnection, identityPem: string): Promise<ClientMessage | undefined> {
    const hello = messageIn(connection.hello);
    if (hello?.t !== 'hello') return undefined;
    const welcome = this.#welcome && adapted(this.#welcome, hello);
    if (welcome === undefined) return hello;
    welcome.certificateSha256 = connection.certificateSha256;
    const signature = await ed25519Scheme.sign(identityPem, Buffer.from(welcomeText(welcome)));
    welcome.signature = Buffer.from(signature).toString('base64url');
    return messageIn(await connection.greet(encodeServerMessage(welcome)));
  }

  #answerTo(request: ClientMessage, denial: Denial): ServerMessage | 'wake' {
    const isForSeats = request.t === 'checkout' || request.t === 'borrow' || request.t === 'consume';
    if (isForSeats && request.opening !== undefined) {
      const { id, seq, feature, count } = request;
      const { code, message, rule } = denial;
      return { t: 'denied', id, seq, epoch: 0, denial: { code, feature, message, requested: count, rule } };
    }
    // A server sleeps only without sessions, and an ended key opens none.
    if (request.t === 'resume')
      return { t: 'error', id: request.id, code: 'ENDED', message: 'The session has ended.', retryable: false };
    if (request.t === 'heartbeat') return { t: 'heartbeatRefused', number: request.number, code: 'ENDED' };
    const cause = request.t === 'hello' || request.t === 'return' ? request.t : 'other';
    if (this.#wakeUps[cause].take(this.#runtime.monotonic())) return 'wake';
    const id = 'id' in request ? request.id : undefined;
    // Clients read the status before a borrow. After a refusal they go on, and so get their denial.
    if (request.t === 'status') return { t: 'error', id, code: 'REFUSED', message: denial.message, retryable: false };
    return { t: 'error', id, code: 'BUSY', message: denial.message, retryable: true };
  }

  #isRecent(atMs: number): boolean {
    return this.#runtime.monotonic() - atMs < limits.rememberMs;
  }
}

/** Adapts a welcome to another hello. Undefined if it lacks a license that the client needs, or no protocol fits. */
function adapted(last: WelcomeMessage, hello: HelloMessage): WelcomeMessage | undefined {
  const welcome = { ...last, nonce: hello.nonce };
  if (hello.licenseHash === welcome.licenseHash) delete welcome.license;
  else if (welcome.license === undefined) return undefined;
  try {
    return { ...welcome, protocol: negotiate(hello.protocol) };
  } catch {
    return undefined;
  }
}

/** Undefined for anything but a valid message. */
function messageIn(frame: Frame | undefined): ClientMessage | undefined {
  try {
    return typeof frame === 'string' ? decodeClientMessage(frame) : undefined;
  } catch {
    return undefined;
  }
}
