import type { BlockedTime } from '@lic/runtime/internal/blocked-time';
import { lookupLimits } from '@lic/runtime/internal/name-lookup';
import type { ServersKind } from '../inputs.ts';
import type { Failure } from '../outputs.ts';
import { busyText, noLeaderFailure, noServerFailure, permanentFailure } from '../servers/failures.ts';
import type { ServerLinks } from '../servers/server-links.ts';
import type { Session } from '../session.ts';
import { busyWaitFactor } from '../timing.ts';
import type { Checkins } from './checkins.ts';
import type { Checkouts } from './checkouts.ts';
import type { Confirmations } from './confirmations.ts';
import type { Request } from './request-queue.ts';
import type { SessionlessRequests } from './sessionless-requests.ts';

/** The pending calls of a client, and its connections. */
export interface CallDeadlinesParts {
  readonly links: ServerLinks;
  readonly checkouts: Checkouts;
  readonly checkins: Checkins;
  readonly confirmations: Confirmations;
  readonly blocked: BlockedTime;
  readonly sessionless: SessionlessRequests;
  readonly controlWaitMs: number;
  kind(): ServersKind;
}

/**
 * Decides how long calls look for a leader, and with which failure they give up (guarantee F4
 * Finding control). Time in which the thread was blocked does not count.
 */
export class CallDeadlines {
  readonly #parts: CallDeadlinesParts;
  /** Whether a server is making progress with a connection of this client. */
  #isAnswering = false;
  /** Whether a dial is waiting for DNS, or a slow lookup ended less than `controlWaitMs` ago. */
  #isResolving = false;
  #unhealthySinceMs: number | null = null;

  constructor(parts: CallDeadlinesParts) {
    this.#parts = parts;
  }

  /** Whether the `controlWaitMs` of a call is running. */
  get isRunning(): boolean {
    const { checkouts, checkins, confirmations, sessionless } = this.#parts;
    const restingCount = this.#unhealthySinceMs === null ? checkouts.queuedCount : 0;
    return checkouts.wantedCount > restingCount || checkins.size + confirmations.size + sessionless.size > 0;
  }

  /** When {@link CallDeadlines.expire} is due, monotonic ms. */
  get nextMs(): number {
    const { checkouts, checkins, confirmations, sessionless } = this.#parts;
    const waitMs = this.#waitMs;
    return Math.min(
      checkouts.nextDeadlineMs,
      this.#isAnswering ? this.#answeringUntilMs : Infinity,
      this.#isResolving ? this.#resolvingUntilMs : Infinity,
      sessionless.nextDeadlineMs(waitMs),
      checkins.nextDeadlineMs(waitMs),
      confirmations.nextDeadlineMs(waitMs),
    );
  }

  /** Fails the calls that have waited too long, and those with a permanent failure. */
  expire(nowMs: number, session: Session): void {
    const { links, checkouts, checkins, confirmations, sessionless } = this.#parts;
    const isAnswering = nowMs < this.#answeringUntilMs;
    const isResolving = nowMs < this.#resolvingUntilMs;
    if ((this.#isAnswering && !isAnswering) || (this.#isResolving && !isResolving)) checkouts.invalidateDeadline();
    this.#isResolving = isResolving;
    this.#isAnswering = isAnswering;
    const waitMs = this.#waitMs;
    const permanent = session.bound === null ? permanentFailure(links) : undefined;
    if (permanent !== undefined) this.failAll(permanent, session);
    const noLeader = (waitedMs: number): Failure => this.#noLeader(waitedMs, nowMs);
    checkouts.expire(
      nowMs,
      waitMs,
      this.#unhealthySinceMs,
      session,
      (request, waitedMs) => this.#busyFailure(request, session) ?? noLeader(waitedMs),
    );
    if (confirmations.size > 0) confirmations.expire(nowMs, waitMs, noLeader);
    if (sessionless.size > 0) sessionless.expire(nowMs, waitMs, noLeader);
    // The requests continue in the background.
    checkins.expire(nowMs, waitMs, noLeader);
  }

  /** Handles a failed dial: it ends the checkouts with `failFast` for which every address has been tried. */
  dialFailed(session: Session): void {
    const { links, checkouts } = this.#parts;
    checkouts.failFast(links.unreachableSinceMs, session, () => noServerFailure(links));
  }

  /** Records whether a leader answers. A queued checkout's `controlWaitMs` runs only while none does. */
  noteHealth(isUnhealthy: boolean, nowMs: number): void {
    if (!isUnhealthy) this.#unhealthySinceMs = null;
    else if (this.#unhealthySinceMs === null) {
      this.#unhealthySinceMs = nowMs;
      this.#parts.checkouts.invalidateDeadline();
    }
  }

  /** Fails all calls but checkins. */
  failAll(failure: Failure, session: Session): void {
    this.#parts.checkouts.failAll(failure, session);
    this.#parts.confirmations.failAll(failure);
    this.#parts.sessionless.failAll(failure);
  }

  /** The failure of a checkin whose session is given up. That takes a lease of real time, blocked or not. */
  abandonedCheckin(waitedMs: number, nowMs: number): Failure {
    const advice = this.#parts.blocked.advice(nowMs - waitedMs, nowMs);
    if (advice === '') return this.#noLeader(waitedMs, nowMs);
    return {
      code: 'NO_SERVER',
      message: `${advice}The checkin is unconfirmed, so the seat is released after the reclaim timeout.`,
    };
  }

  #noLeader(waitedMs: number, nowMs: number): Failure {
    const { links, blocked } = this.#parts;
    const failure = noLeaderFailure(links, waitedMs, this.#parts.kind());
    const busy = links.hasOpen ? links.lastBusy : undefined;
    // The code stays, because it decides whether a call goes on to its other sources.
    if (busy !== undefined && busy.atMs >= nowMs - waitedMs)
      return { ...failure, message: busyText(busy.message), details: { ...failure.details, reason: 'BUSY' } };
    return { ...failure, message: blocked.advice(nowMs - waitedMs, nowMs) + failure.message };
  }

  #busyFailure({ refusal }: Request, session: Session): Failure | undefined {
    if (session.bound === null || refusal?.code !== 'BUSY') return undefined;
    return { code: 'BUSY', message: busyText(refusal.message) };
  }

  get #answeringUntilMs(): number {
    const { links, checkouts, sessionless, controlWaitMs } = this.#parts;
    return checkouts.wantedCount > 0 || sessionless.hasConnect ? links.answeringUntilMs(controlWaitMs) : -Infinity;
  }

  get #resolvingUntilMs(): number {
    const { blocked, links, controlWaitMs } = this.#parts;
    return blocked.shift(links.lookups.delayedUntilMs) + controlWaitMs;
  }

  /** How long a call looks for a leader, ms. */
  get #waitMs(): number {
    return this.#serverWaitMs + (this.#isResolving ? lookupLimits.lookupMsMax : 0);
  }

  get #serverWaitMs(): number {
    return this.#parts.controlWaitMs * (this.#isAnswering ? busyWaitFactor : 1);
  }
}
