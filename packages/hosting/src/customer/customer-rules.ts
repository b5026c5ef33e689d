import type { Ledger, PolicyDocument } from '@lic/core';
import { patternCount } from '@lic/core/internal';
import { LicError, type Runtime } from '@lic/interfaces';
import { TokenBucket } from '@lic/overload';
import type { AdminMessage, ClientMessage } from '@lic/protocol';
import type { ServerHost } from '@lic/server-app';
import { backupVerbs, whyWithheld } from './customer-verbs.ts';

/** The limits of one customer's server, which keep it from stalling the others in its process. */
export const customerLimits = {
  /** The messages of all connections together. Beyond this rate, each connection waits for its turn. */
  messages: { perSecond: 300, burst: 2_000 },
  /** The longest wait for that turn, ms. It is far below a lease, so a flood costs the customer no seat. */
  delayMsMax: 10_000,
  /** How many messages a status or an admin request counts as. */
  reportWeight: 10,
  /** A policy counts as one more message for each so many characters, since it has to be parsed. */
  policyCharsPerMessage: 50,
  sessionsMax: 2_000,
  policyCharsMax: 50_000,
  policyRulesMax: 1_000,
  /** A checkout may have to try each pattern. */
  policyPatternsMax: 100,
} as const;

type Refusal = ReturnType<ServerHost['refusalOf']>;

/** Decides what a customer may ask of its server, and how fast. */
export class CustomerRules implements Pick<ServerHost, 'refusalOf' | 'delayAfter' | 'checkPolicy'> {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #ledger: () => Pick<Ledger, 'summary' | 'session'>;
  readonly #isMovingOut: boolean;
  readonly #messages = new TokenBucket(customerLimits.messages);
  /** Counts only the status and admin requests that are served. */
  readonly #reports = new TokenBucket(customerLimits.messages);

  constructor(
    runtime: Pick<Runtime, 'monotonic'>,
    ledger: () => Pick<Ledger, 'summary' | 'session'>,
    isMovingOut = false,
  ) {
    this.#isMovingOut = isMovingOut;
    this.#runtime = runtime;
    this.#ledger = ledger;
  }

  refusalOf(message: ClientMessage): Refusal {
    if (this.#isMovingOut) return this.#refusalWhileMoving(message);
    if (message.t === 'admin') return refusalOfVerb(message) ?? this.#refusalOfReport(message);
    if (message.t === 'status') return this.#refusalOfReport(message);
    if (!('opening' in message) || message.opening === undefined) return undefined;
    const ledger = this.#ledger();
    const { sessionsMax } = customerLimits;
    // A repeated first request has its session already.
    if (ledger.summary().sessions < sessionsMax || ledger.session(message.session) !== undefined) return undefined;
    return { code: 'BUSY', message: `Hosted seats serve at most ${sessionsMax} clients at a time. Close some.` };
  }

  /** No request that this lets through changes a seat or a used unit, so the backup has all that any client was told. */
  #refusalWhileMoving(message: ClientMessage): Refusal {
    if (message.t !== 'admin' || !backupVerbs.includes(message.request.verb))
      return { code: 'NOT_READY', message: "These hosted seats are moving to the customer's own servers." };
    return refusalOfAnonymous(message) ?? this.#refusalOfReport(message);
  }

  delayAfter(message: ClientMessage): number {
    const nowMs = this.#runtime.monotonic();
    this.#messages.charge(nowMs, weightOf(message), nowMs + customerLimits.delayMsMax);
    return Math.max(0, this.#messages.repaidAtMs - nowMs);
  }

  checkPolicy(document: PolicyDocument): void {
    const problem = problemOfPolicy(document);
    if (problem !== undefined) throw new LicError('POLICY_INVALID', `A policy for hosted seats ${problem}.`);
  }

  /** Delays alone don't limit costly requests: a delay has a maximum, and a new connection's first request has none. */
  #refusalOfReport(message: ClientMessage): Refusal {
    const nowMs = this.#runtime.monotonic();
    if (this.#reports.repaidAtMs > nowMs + customerLimits.delayMsMax)
      return { code: 'BUSY', message: 'These hosted seats get too many status and admin requests. Try again later.' };
    this.#reports.charge(nowMs, weightOf(message), Number.POSITIVE_INFINITY);
    return undefined;
  }
}

/** A server of one's own answers some queries for everybody. */
function refusalOfAnonymous({ request, token, proof }: AdminMessage): Refusal {
  if ((token ?? proof) !== undefined) return undefined;
  return { code: 'UNAUTHORIZED', message: `For hosted seats, "${request.verb}" needs an administrator's secret.` };
}

function refusalOfVerb(admin: AdminMessage): Refusal {
  const { request } = admin;
  const why = whyWithheld(request.verb);
  if (why !== undefined) return { code: 'ADMIN_FAILED', message: why, details: { reason: 'NOT_FOR_HOSTED_SEATS' } };
  const anonymous = refusalOfAnonymous(admin);
  if (anonymous !== undefined) return anonymous;
  const { policyCharsMax } = customerLimits;
  if (policyCharsOf(request) <= policyCharsMax) return undefined;
  const message = `A policy for hosted seats may have at most ${policyCharsMax} characters.`;
  return { code: 'ADMIN_FAILED', message, details: { reason: 'POLICY_INVALID' } };
}

function problemOfPolicy(document: PolicyDocument): string | undefined {
  const { policyRulesMax, policyPatternsMax } = customerLimits;
  if (Object.keys(document.directoryGroups ?? {}).length > 0) return "can't take groups from a directory";
  if (document.rules.length > policyRulesMax) return `may have at most ${policyRulesMax} rules`;
  if (patternCount(document) > policyPatternsMax) return `may have at most ${policyPatternsMax} different patterns`;
  return undefined;
}

function weightOf(message: ClientMessage): number {
  const { reportWeight, policyCharsPerMessage } = customerLimits;
  if (message.t === 'status') return reportWeight;
  if (message.t !== 'admin') return 1;
  return reportWeight + policyCharsOf(message.request) / policyCharsPerMessage;
}

function policyCharsOf(request: AdminMessage['request']): number {
  return request.verb === 'policyCheck' || request.verb === 'policyApply' ? request.text.length : 0;
}
