import type { Ledger, PolicyDocument } from '@lic/core';
import { patternCount } from '@lic/core/internal/policy';
import { LicError, type Runtime } from '@lic/interfaces';
import { TokenBucket } from '@lic/overload';
import type { AdminMessage, ClientMessage } from '@lic/protocol';
import type { ServerHost } from '@lic/server-app';
import { isAdministrative } from '@lic/server-app/internal';
import { type ClientRoom, roomLimits } from './client-room.ts';
import { backupVerbs, whyWithheld } from './customer-verbs.ts';
import type { QueryBudget } from './query-budget.ts';

/** The limits of one customer's server, which keep it from stalling the others in its process. */
export const customerLimits = {
  /**
   * The messages of all connections together. Beyond this rate, each connection waits for its turn. The rate grows in
   * proportion once there are more sessions than the smallest customer may have.
   */
  messages: { perSecond: 300, burst: 2_000 },
  /** The longest wait for that turn, ms. It is far below a lease, so a flood costs the customer no seat. */
  delayMsMax: 10_000,
  /** How many messages a status or an admin request counts as. */
  reportWeight: 10,
  /** What a denied request of a client with a session counts as. The server delays such denials itself. */
  denialWeight: 0.125,
  /** A policy counts as one more message for each so many characters, since it has to be parsed. */
  policyCharsPerMessage: 50,
  /** The rest of a longer policy counts only toward `policyChars`, so that it does not delay the customer's seats. */
  policyCharsWeighedMax: 50_000,
  /** The characters of all policies that are checked or applied. The burst is four of the largest policies. */
  policyChars: { perSecond: 15_000, burst: 20_000_000 },
  /** A checkout may have to try each pattern. */
  policyPatternsMax: 100,
} as const;

type Refusal = ReturnType<ServerHost['refusalOf']>;

interface CustomerRulesParts {
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly ledger: () => Pick<Ledger, 'summary' | 'session' | 'requiresPersonalKeys'>;
  /** Absent for clients to whom the ledger gives no session. */
  readonly room?: Pick<ClientRoom, 'admitsSession' | 'clientsMax'>;
  readonly queries: Pick<QueryBudget, 'isCrowded'>;
  readonly isMovingOut: boolean | undefined;
  readonly isLapsed?: (() => boolean) | undefined;
}

/** Decides what a customer may ask of its server, and how fast. */
export class CustomerRules implements Pick<ServerHost, 'refusalOf' | 'delayAfter' | 'checkPolicy'> {
  readonly #parts: CustomerRulesParts;
  readonly #messages = new TokenBucket(customerLimits.messages);
  /** Counts only the status and admin requests that are served. */
  readonly #reports = new TokenBucket(customerLimits.messages);
  readonly #policyChars = new TokenBucket(customerLimits.policyChars);

  constructor(parts: CustomerRulesParts) {
    this.#parts = parts;
  }

  refusalOf(message: ClientMessage, personalKey?: string): Refusal {
    const { ledger, room, isMovingOut } = this.#parts;
    if (personalKey !== undefined && isAdministrative(message))
      return {
        code: 'UNAUTHORIZED',
        message: 'A personal key can only check out seats. Administration requires the license key.',
      };
    if (isMovingOut === true) return this.#refusalWhileMoving(message);
    if (message.t === 'admin') return refusalOfVerb(message) ?? this.#refusalOfReport(message);
    if (message.t === 'status') return this.#refusalOfReport(message);
    // Any client can say that it is a command, and the file of a revoked sale still has seats.
    if (this.#parts.isLapsed?.() === true)
      return {
        code: 'ACCESS_REFUSED',
        message: 'These hosted seats have ended, because the license has expired or been cancelled.',
      };
    if (room === undefined || !('opening' in message) || message.opening === undefined) return undefined;
    // A repeated first request has its session already.
    if (ledger().session(message.session) !== undefined || room.admitsSession()) return undefined;
    return {
      code: 'BUSY',
      message: `Hosted seats allow at most ${room.clientsMax} clients at a time. Close some clients.`,
    };
  }

  /** No request that this lets through changes a seat or a used unit, so the backup has all that any client was told. */
  #refusalWhileMoving(message: ClientMessage): Refusal {
    if (message.t !== 'admin' || !backupVerbs.includes(message.request.verb))
      return { code: 'NOT_READY', message: "These hosted seats are moving to the customer's own servers." };
    return refusalOfAnonymous(message) ?? this.#refusalOfBackup() ?? this.#refusalOfReport(message);
  }

  /** Keys may have become required after the office's last check. It signs nothing without a backup, and calls the move off. */
  #refusalOfBackup(): Refusal {
    if (this.#parts.ledger().requiresPersonalKeys?.() !== true) return undefined;
    return { code: 'NOT_READY', message: "Hosted seats can't move while personal keys are required." };
  }

  delayAfter(message: ClientMessage): number {
    const nowMs = this.#parts.runtime.monotonic();
    this.#messages.charge(nowMs, weightOf(message) / this.#growth, nowMs + customerLimits.delayMsMax);
    return Math.max(0, this.#messages.repaidAtMs - nowMs);
  }

  /** Refunds most of a denied request, so that the retries of a saturated service leave room for its checkins. */
  onDenied(): void {
    this.#messages.refund((1 - customerLimits.denialWeight) / this.#growth);
  }

  /** The factor by which the customer's rate exceeds `customerLimits.messages`. */
  get #growth(): number {
    return Math.max(1, this.#parts.ledger().summary().sessions / roomLimits.clientsMin);
  }

  checkPolicy(document: PolicyDocument): void {
    const problem = problemOfPolicy(document);
    if (problem !== undefined) throw new LicError('POLICY_INVALID', `A policy for hosted seats ${problem}.`);
  }

  /** Delays alone don't limit costly requests: a delay has a maximum, and a new connection's first request has none. */
  #refusalOfReport(message: ClientMessage): Refusal {
    const { runtime, queries } = this.#parts;
    const nowMs = runtime.monotonic();
    // All status requests share one report, and a borrow needs it.
    const isCrowdedOut = message.t === 'admin' && queries.isCrowded;
    if (isCrowdedOut || this.#reports.repaidAtMs > nowMs + customerLimits.delayMsMax)
      return { code: 'BUSY', message: 'Too many status and admin requests for these hosted seats. Try again later.' };
    const policyChars = message.t === 'admin' ? policyCharsOf(message.request) : 0;
    if (policyChars > 0 && !this.#policyChars.take(nowMs, policyChars))
      return { code: 'BUSY', message: 'Too many large policies were sent for these hosted seats. Try again later.' };
    this.#reports.charge(nowMs, weightOf(message), Number.POSITIVE_INFINITY);
    return undefined;
  }
}

/** A server of one's own answers some queries for everybody. */
function refusalOfAnonymous({ request, proof }: AdminMessage): Refusal {
  if (proof !== undefined) return undefined;
  return { code: 'UNAUTHORIZED', message: `For hosted seats, "${request.verb}" requires an administrator's secret.` };
}

function refusalOfVerb(admin: AdminMessage): Refusal {
  const { request } = admin;
  const why = whyWithheld(request.verb);
  if (why !== undefined) return { code: 'ADMIN_FAILED', message: why, details: { reason: 'NOT_FOR_HOSTED_SEATS' } };
  return refusalOfAnonymous(admin);
}

function problemOfPolicy(document: PolicyDocument): string | undefined {
  const { policyPatternsMax } = customerLimits;
  if (Object.keys(document.directoryGroups ?? {}).length > 0) return "can't use groups from a directory";
  if (patternCount(document) > policyPatternsMax) return `may have at most ${policyPatternsMax} different patterns`;
  return undefined;
}

function weightOf(message: ClientMessage): number {
  const { reportWeight, policyCharsPerMessage, policyCharsWeighedMax } = customerLimits;
  if (message.t === 'status') return reportWeight;
  if (message.t !== 'admin') return 1;
  return reportWeight + Math.min(policyCharsOf(message.request), policyCharsWeighedMax) / policyCharsPerMessage;
}

function policyCharsOf(request: AdminMessage['request']): number {
  return request.verb === 'policyCheck' || request.verb === 'policyApply' ? request.text.length : 0;
}
