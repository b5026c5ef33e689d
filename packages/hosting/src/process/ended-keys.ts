import { type Denial, ed25519Scheme } from '@lic/core';
import type { Frame, Runtime } from '@lic/interfaces';
import { TokenBucket } from '@lic/overload';
import {
  type ClientMessage,
  decodeClientMessage,
  decodeServerMessage,
  encodeServerMessage,
  type HelloMessage,
  type ServerMessage,
  type WelcomeMessage,
  welcomeText,
} from '@lic/protocol';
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
  /** Returns have a budget of their own, so that a program which polls the status can't block them. */
  readonly #wakeUps = { returns: new TokenBucket(limits.wakeUps), others: new TokenBucket(limits.wakeUps) };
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
      if (answer.t !== 'welcome') return;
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
    if (hello?.t !== 'hello' || this.#welcome === undefined || !fits(this.#welcome, hello)) return hello;
    const welcome = { ...this.#welcome, nonce: hello.nonce, certificateSha256: connection.certificateSha256 };
    if (hello.licenseHash === welcome.licenseHash) delete welcome.license;
    const signature = await ed25519Scheme.sign(identityPem, Buffer.from(welcomeText(welcome)));
    welcome.signature = Buffer.from(signature).toString('base64url');
    return messageIn(await connection.greet(encodeServerMessage(welcome)));
  }

  #answerTo(request: ClientMessage, denial: Denial): ServerMessage | 'wake' {
    const isForSeats = request.t === 'checkout' || request.t === 'borrow' || request.t === 'consume';
    if (isForSeats && request.opening !== undefined) {
      const { id, seq, feature, count } = request;
      return { t: 'denied', id, seq, epoch: 0, denial: { ...denial, feature, requested: count } };
    }
    const budget = request.t === 'return' ? this.#wakeUps.returns : this.#wakeUps.others;
    if (budget.take(this.#runtime.monotonic())) return 'wake';
    const id = 'id' in request ? request.id : undefined;
    return { t: 'error', id, code: 'BUSY', message: denial.message, retryable: true };
  }

  #isRecent(atMs: number): boolean {
    return this.#runtime.monotonic() - atMs < limits.rememberMs;
  }
}

function fits(welcome: WelcomeMessage, { protocol, licenseHash }: HelloMessage): boolean {
  const isLicenseKnown = welcome.license !== undefined || welcome.licenseHash === licenseHash;
  return isLicenseKnown && protocol.min <= welcome.protocol && welcome.protocol <= protocol.max;
}

/** Undefined for anything but a valid message. */
function messageIn(frame: Frame | undefined): ClientMessage | undefined {
  try {
    return typeof frame === 'string' ? decodeClientMessage(frame) : undefined;
  } catch {
    return undefined;
  }
}
