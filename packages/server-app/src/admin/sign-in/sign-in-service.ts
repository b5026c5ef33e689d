import { sha256Hex } from '@lic/core';
import { adminRoles } from '@lic/core/internal';
import { refusalError } from '@lic/core/internal/ledger';
import { errorCode, errorMessage, isLicError, LicError, type PeerId, type VerifiedToken } from '@lic/interfaces';
import type { SignInRequest } from '@lic/protocol/internal';
import { sleep } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { Propose } from '../../cluster/replica/propose.ts';
import type { SignInOptions } from '../../options/sign-in-options.ts';
import { roleTimeMs } from '../access/roles-in-force.ts';
import { requireSignIns } from '../verbs/administrator-verbs.ts';
import type { AdminOutcome, OutcomeOf } from '../verbs/verbs.ts';
import { personOf } from './person.ts';
import { SignInLimiter } from './sign-in-limiter.ts';

/** How long the leader may take to commit a sign-in, ms. */
const registerMs = 5_000;
/** How long the answer waits until this server has applied the sign-in, and how often it looks, ms. */
const appliedMsMax = 2_000;
const appliedEveryMs = 20;

/** A verified sign-in, as a standby sends it to the leader. */
const registrationSchema = z.strictObject({
  key: z.string(),
  name: z.string(),
  subject: z.string(),
  role: z.enum(adminRoles),
  lifetimeMs: z.number(),
  token: z.string(),
  tokenUntilMs: z.number(),
});
type Registration = z.infer<typeof registrationSchema>;

export interface SignInParts
  extends Pick<
    ServerContext,
    'options' | 'limitKeyOf' | 'runtime' | 'logger' | 'self' | 'ledger' | 'peers' | 'calls' | 'clock' | 'status'
  > {
  /** Undefined until the server has joined its triad. */
  readonly propose: () => Propose | undefined;
}

/**
 * Signs people in. The asked server gets and verifies the provider's token, and the leader registers the client's key
 * in the ledger. From then on the key is like an administrator's, so it needs neither the provider nor this leader.
 */
export class SignInService {
  readonly #parts: SignInParts;
  readonly #limiter: SignInLimiter;

  constructor(parts: SignInParts) {
    this.#parts = parts;
    this.#limiter = new SignInLimiter(parts.runtime);
    parts.calls.handle('admin.signIn', (params) => this.#commit(registrationSchema.parse(params)));
  }

  /** Throws `LicError`s: `BUSY`, `NO_QUORUM`, `SIGN_IN_NOT_CONFIGURED`, `NO_ROLE`, and those of the provider. */
  run(request: SignInRequest, address: string): Promise<AdminOutcome> {
    const { options, ledger, logger, limitKeyOf } = this.#parts;
    return this.#limiter.admit(limitKeyOf(address), async () => {
      const { signIn } = options;
      if (signIn === undefined)
        throw new LicError(
          'SIGN_IN_NOT_CONFIGURED',
          "Sign-in is not configured on this server (the `signIn` setting is missing). Use an administrator's secret instead.",
        );
      // A code works only once, so it is not redeemed unless the sign-in can be registered.
      this.#leader();
      requireSignIns(ledger);
      try {
        return await (request.verb === 'signInStart' ? this.#start(signIn, request) : this.#finish(signIn, request));
      } catch (error) {
        const level = isLicError(error, 'PROVIDER_UNREACHABLE') ? 'warn' : 'info';
        logger[level]('a sign-in failed', { address, code: errorCode(error), reason: errorMessage(error) });
        throw error;
      }
    });
  }

  async #start(
    { provider }: SignInOptions,
    { key, redirect }: Extract<SignInRequest, { verb: 'signInStart' }>,
  ): Promise<OutcomeOf<'signInStart'>> {
    const [binding, message] = [this.#bindingOf(key), `Sign in at ${provider.name}.`];
    if (redirect !== undefined) return { message, result: { url: await provider.startRedirect(binding, redirect) } };
    const { url, ...device } = await provider.startDevice(binding);
    return { message, result: { url, device } };
  }

  async #finish(
    signIn: SignInOptions,
    { key, flow }: Extract<SignInRequest, { verb: 'signInFinish' }>,
  ): Promise<OutcomeOf<'signInFinish'>> {
    const { provider } = signIn;
    const binding = this.#bindingOf(key);
    const token = await ('ticket' in flow
      ? provider.pollDevice(binding, flow.ticket)
      : provider.finishRedirect(binding, flow));
    if (typeof token === 'string')
      return { message: 'The user has not completed the sign-in yet.', result: { wait: token } };
    const { name, role, untilMs } = await this.#register(signIn, key, token);
    await this.#applied(key);
    return {
      message: `${name} is signed in as ${role}.`,
      result: { name, role, until: new Date(untilMs).toISOString() },
    };
  }

  /** Ties a token to this triad and to one key. It is a hash, because providers see it. */
  #bindingOf(key: string): string {
    return sha256Hex(`lic-sign-in-1\n${this.#parts.peers.instance}\n${key}`);
  }

  async #register(signIn: SignInOptions, key: string, token: VerifiedToken) {
    const { self, calls } = this.#parts;
    const person = personOf(token, signIn);
    const { lifetimeMs } = signIn;
    const registration = { ...person, key, lifetimeMs, token: token.id, tokenUntilMs: token.expiresAtMs };
    const leader = this.#leader();
    const answer = await (leader === self
      ? this.#commit(registration)
      : calls.call(leader, 'admin.signIn', registration, registerMs));
    return { ...person, ...z.object({ untilMs: z.number() }).parse(answer) };
  }

  async #commit({ lifetimeMs, tokenUntilMs, ...signIn }: Registration): Promise<{ readonly untilMs: number }> {
    const propose = this.#parts.propose();
    if (propose === undefined) throw noLeader();
    // A sign-in must work while license time is behind, since an operator has to accept the clocks then.
    const untilMs = Math.round(roleTimeMs(this.#parts) + lifetimeMs);
    const { reply } = await propose({ kind: 'signIn', ...signIn, untilMs, tokenUntilMs: Math.ceil(tokenUntilMs) });
    if (reply.kind === 'rejected') throw refusalError(reply);
    return { untilMs };
  }

  /** A standby applies an entry after the leader, and the client's next request comes to this server. */
  async #applied(key: string): Promise<void> {
    const { ledger, runtime } = this.#parts;
    for (let ms = 0; ms < appliedMsMax && ledger.administratorBy(key) === undefined; ms += appliedEveryMs)
      await sleep(runtime, appliedEveryMs, { keepAlive: false });
  }

  #leader(): PeerId {
    const { self, status, ledger } = this.#parts;
    const { state, leader } = status.view();
    if (state === 'in-control') return self;
    if (leader === null || leader === self || ledger.license() === null) throw noLeader();
    return leader;
  }
}

const noLeader = (): LicError =>
  new LicError(
    'NO_QUORUM',
    "Cannot sign in, because no leader is available. Try again, or use an administrator's secret.",
    {
      retryable: true,
    },
  );
