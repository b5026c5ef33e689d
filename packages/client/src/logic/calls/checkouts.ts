import { type PoolUse, SeatTally } from '@lic/core';
import type { WireDenial } from '@lic/protocol';
import { protocolLimits, type WireConsumption, type WireGrant, type WireQueuePlace } from '@lic/protocol/internal';
import type { BlockedTime } from '@lic/runtime/internal/blocked-time';
import { SmallMap } from '@lic/runtime/internal/collections';
import { type AnswerCheck, checkConsumption, checkOffers, notCoveredFailure } from '../grants/grant-checks.ts';
import type { CallId, Clocks, Wanted, WantedFeature } from '../inputs.ts';
import type { Emit, Failure } from '../outputs.ts';
import type { Session } from '../session.ts';
import { consumptionWaitMsMax, openingPauseMsMin, waitGraceMs } from '../timing.ts';
import { bodyOf } from './request-body.ts';
import { numbersOf, type Request } from './request-queue.ts';

/** A product's call for seats. */
export interface CheckoutCall {
  readonly call: CallId;
  readonly wanted: Wanted;
  /** When the product called, monotonic ms. */
  readonly startedMs: number;
  /** When the checkout first had to wait, monotonic ms. Undefined until then. */
  queuedMs?: number | undefined;
}

/** The sequence number of an answered checkout, and its request unless the checkout was queued. */
export interface Answered {
  readonly seq: number;
  readonly request: Request | undefined;
}

/** A checkout that the product waits for. */
interface Checkout extends CheckoutCall {
  /** When the search for a leader began: at the call, or at the loss of its queue entry. */
  seekingSinceMs: number;
  request: Request;
  /** Whether the checkout waits in the servers' queue, under its request's number. */
  isQueued: boolean;
  /** Whether the product has aborted the checkout. A seat that is granted afterwards is given back. */
  isAbandoned: boolean;
  /** The number of displacements before this request. After a further one, it may be denied for lack of those seats. */
  displacementsBefore: number;
}

/** A client's pending checkouts. They outlive a session, and move to the next one. */
export class Checkouts {
  /** The units that the client has consumed. */
  readonly #units = new SeatTally();
  readonly #emit: Emit;
  readonly #blocked: BlockedTime;
  readonly #byCall = new SmallMap<CallId, Checkout>();
  readonly #queued = new SmallMap<number, Checkout>();
  /**
   * Checkouts that wait for the servers to open, and when each is repeated, monotonic ms. They need no session
   * meanwhile.
   */
  readonly #postponed = new SmallMap<CallId, CheckoutCall & { readonly untilMs: number }>();
  /** A lower bound for the deadlines of all checkouts, monotonic ms. */
  #nextDeadlineMs = Infinity;
  /** A lower bound for the times at which postponed checkouts are due, monotonic ms. */
  #nextDueMs = Infinity;
  #wantedCount = 0;
  /** How often seats were granted that no call took. */
  #displacements = 0;
  #controlWaitMs = 0;
  /** The latest consumption. Its units are given back if the product aborts the call in the step that answers it. */
  #lastConsumed: { readonly call: CallId; readonly use: PoolUse } | undefined;

  constructor(emit: Emit, blocked: BlockedTime) {
    this.#emit = emit;
    this.#blocked = blocked;
  }

  /** The number of pending checkouts that were not aborted. */
  get wantedCount(): number {
    return this.#wantedCount;
  }

  get queuedCount(): number {
    return this.#queued.size;
  }

  get hasPostponed(): boolean {
    return this.#postponed.size > 0;
  }

  get nextDeadlineMs(): number {
    return this.hasPostponed ? Math.min(this.#nextDeadlineMs, this.#nextDueMs) : this.#nextDeadlineMs;
  }

  /** Removes the postponed checkouts that are due. The caller begins them again. */
  takeDue(nowMs: number): CheckoutCall[] {
    if (nowMs < this.#nextDueMs) return [];
    const due: CheckoutCall[] = [];
    this.#nextDueMs = Infinity;
    for (const checkout of this.#postponed.values()) {
      if (checkout.untilMs <= nowMs) due.push(checkout);
      else this.#nextDueMs = Math.min(this.#nextDueMs, checkout.untilMs);
    }
    for (const { call } of due) this.#postponed.delete(call);
    return due;
  }

  begin(
    { call, wanted, startedMs, queuedMs }: CheckoutCall,
    session: Session,
    nowMs: number,
    controlWaitMs: number,
  ): void {
    const request = session.requests.add(bodyOf(wanted, wanted.waitMs - Math.floor(nowMs - startedMs)), call);
    this.#put({
      call,
      wanted,
      startedMs,
      queuedMs,
      seekingSinceMs: nowMs,
      request,
      isQueued: false,
      isAbandoned: false,
      displacementsBefore: this.#displacements,
    });
    this.#controlWaitMs = controlWaitMs;
    this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, nowMs + Math.min(controlWaitMs, seekMsMax(wanted)));
  }

  /**
   * Gives up a checkout that the product has aborted. A request that was sent is still completed, since its number must
   * not be skipped and its seat must be given back.
   */
  abandon(call: CallId, session: Session): void {
    this.#postponed.delete(call);
    if (this.#lastConsumed?.call === call) this.#units.remove(this.#lastConsumed.use);
    const checkout = this.#byCall.get(call);
    if (checkout === undefined || checkout.isAbandoned) return;
    checkout.isAbandoned = true;
    this.#wantedCount -= 1;
    if (checkout.request.seq === 0) {
      session.requests.drop(checkout.request);
      this.#remove(checkout);
    } else if (checkout.isQueued) this.#cancel(checkout, session);
  }

  /** The request of a queued booking of several features that includes this sequence number. */
  queuedWith(seq: number): Request | undefined {
    for (let first = seq; first >= seq - protocolLimits.moreFeaturesMax; first--) {
      const request = this.#queued.get(first)?.request;
      if (request === undefined) continue;
      const numbers = numbersOf(request.body);
      return numbers > 1 && seq < first + numbers ? request : undefined;
    }
    return undefined;
  }

  /**
   * Completes a checkout with its grants, one for each feature. Returns whether a call took them. The call fails if the
   * license does not cover them all.
   */
  granted(
    { seq, request }: Answered,
    grants: readonly WireGrant[],
    { holdings }: Session,
    check: AnswerCheck & Clocks,
  ): boolean {
    const checkout = this.#take(seq, request);
    if (checkout === undefined || checkout.isAbandoned) return false;
    const { call, wanted } = checkout;
    const offers = grants.map((grant, at) => ({ grant, request: featureAt(wanted, at) }));
    const covered = checkOffers(offers, holdings, check);
    if ('reason' in covered) {
      this.#fail(checkout, notCoveredFailure(covered, wanted.feature));
      return false;
    }
    const held = offers.map((offer, at) => holdings.add(offer, covered[at]));
    const { queuedMs = check.monotonicMs } = checkout;
    for (const one of held) one.waitedMs = Math.ceil(check.monotonicMs - queuedMs);
    const [holding] = held;
    const isSingle = holding !== undefined && wanted.more === undefined;
    this.#emit(isSingle ? { kind: 'granted', call, holding } : { kind: 'grantedAll', call, holdings: held });
    return true;
  }

  /** Notes that seats which no call takes were granted ahead of all checkouts that are not queued. */
  displace(): void {
    this.#displacements += 1;
  }

  /** Completes a borrow. Returns whether a call took the token. */
  borrowed(request: Request, token: string): boolean {
    const checkout = this.#take(request.seq, request);
    if (checkout === undefined || checkout.isAbandoned) return false;
    this.#emit({ kind: 'borrowed', call: checkout.call, token });
    return true;
  }

  /**
   * Completes a consumption, or fails it if the license does not cover the units. Returns whether a call took the
   * result.
   */
  consumed(request: Request, id: string, consumption: WireConsumption, check: AnswerCheck): boolean {
    const checkout = this.#take(request.seq, request);
    if (checkout === undefined || checkout.isAbandoned) return false;
    const { call, wanted } = checkout;
    const verdict = checkConsumption(wanted, consumption, this.#units, check);
    if (verdict !== undefined && 'reason' in verdict) {
      this.#fail(checkout, notCoveredFailure(verdict, wanted.feature));
      return false;
    }
    if (verdict !== undefined) {
      this.#units.add(verdict.coverage.use);
      this.#lastConsumed = { call, use: verdict.coverage.use };
    }
    this.#emit({ kind: 'consumed', call, id, consumption });
    return true;
  }

  queued(seq: number, request: Request | undefined, place: WireQueuePlace, session: Session, nowMs: number): void {
    const checkout = this.#find(seq, request);
    if (checkout === undefined) return;
    if (!checkout.isQueued) {
      checkout.isQueued = true;
      checkout.queuedMs ??= nowMs;
      this.#queued.set(seq, checkout);
      this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, Math.max(nowMs, waitEndMs(checkout)));
      session.heartbeats.askForLease();
    }
    const status = { position: place.position, ...(place.isAtLimit && { isAtLimit: true }) };
    if (checkout.isAbandoned) this.#cancel(checkout, session);
    else this.#emit({ kind: 'queued', call: checkout.call, status });
  }

  /**
   * Fails a denied checkout. After `NOT_OPEN_YET`, a checkout that may wait long enough is postponed instead, because
   * the servers have no queue before they open. A displaced checkout is repeated, behind the checkin of those seats.
   */
  denied({ seq, request }: Answered, denial: WireDenial, session: Session, nowMs: number): void {
    const checkout = this.#take(seq, request);
    if (checkout === undefined || checkout.isAbandoned) return;
    if (!checkout.isQueued && checkout.displacementsBefore < this.#displacements) {
      this.#ask(checkout, session, nowMs);
      return;
    }
    const { call, wanted, startedMs, queuedMs = nowMs } = checkout;
    const opensInMs = Math.max(denial.leftMs ?? 0, openingPauseMsMin);
    if (denial.code === 'NOT_OPEN_YET' && nowMs + opensInMs < startedMs + wanted.waitMs) {
      this.#postponed.set(call, { call, wanted, startedMs, queuedMs, untilMs: nowMs + opensInMs });
      this.#nextDueMs = Math.min(this.#nextDueMs, nowMs + opensInMs);
      this.#emit({ kind: 'queued', call, status: { position: 1, opensInMs } });
    } else this.#fail(checkout, { code: 'DENIED', denial });
  }

  /** Fails a checkout that the servers refused permanently, or that they don't support. */
  refused(request: Request, failure: Failure): void {
    const checkout = this.#take(request.seq, request);
    if (checkout !== undefined) this.#fail(checkout, failure);
  }

  /**
   * Repeats a request whose result ended before the answer arrived. Returns the id of a borrow or consumption that was
   * aborted but may exist.
   */
  again(seq: number, request: Request | undefined, session: Session, nowMs: number): string | undefined {
    const checkout = this.#take(seq, request);
    if (checkout === undefined) return undefined;
    this.#ask(checkout, session, nowMs);
    return abandonedId(checkout);
  }

  /** Queues checkouts again, for the rest of their wait, if a resume shows that their queue entries are gone. */
  requeueMissing(existing: ReadonlySet<number>, session: Session, nowMs: number): void {
    for (const [seq, checkout] of [...this.#queued.entries()]) {
      if (existing.has(seq)) continue;
      this.#remove(checkout);
      this.#ask(checkout, session, nowMs);
    }
  }

  /**
   * Repeats the pending checkouts in a new session, after the old one has ended. Returns the ids of borrows and
   * consumptions that were aborted but may exist.
   */
  moveTo(session: Session, nowMs: number): string[] {
    const abandoned: string[] = [];
    for (const checkout of [...this.#byCall.values()]) {
      const id = abandonedId(checkout);
      if (id !== undefined) abandoned.push(id);
      this.#remove(checkout);
      this.#ask(checkout, session, nowMs);
    }
    return abandoned;
  }

  /** Fails calls that have waited too long. `unhealthySinceMs`: when the last leader stopped answering, or null. */
  expire(
    nowMs: number,
    controlWaitMs: number,
    unhealthySinceMs: number | null,
    session: Session,
    failureOf: (request: Request, waitedMs: number) => Failure,
  ): void {
    if (nowMs < this.#nextDeadlineMs) return;
    let nextMs = Infinity;
    for (const checkout of this.#byCall.values()) {
      if (checkout.isAbandoned) continue;
      const seekStartMs = checkout.isQueued ? (unhealthySinceMs ?? Infinity) : checkout.seekingSinceMs;
      const countedFromMs = Math.max(seekStartMs, session.requests.movedUpMs(checkout.request));
      const seekEndMs = Math.min(
        this.#blocked.shift(countedFromMs) + controlWaitMs,
        countedFromMs + seekMsMax(checkout.wanted),
      );
      const waitMs = checkout.isQueued ? waitEndMs(checkout) : Infinity;
      if (nowMs < seekEndMs && nowMs < waitMs) {
        nextMs = Math.min(nextMs, seekEndMs, waitMs);
        continue;
      }
      const sinceMs = checkout.isQueued ? (unhealthySinceMs ?? nowMs) : checkout.seekingSinceMs;
      const failure = nowMs >= waitMs ? waitOver(checkout.wanted) : failureOf(checkout.request, nowMs - sinceMs);
      this.#emit({ kind: 'failed', call: checkout.call, failure });
      this.abandon(checkout.call, session);
    }
    this.#nextDeadlineMs = nextMs;
  }

  /** Fails the checkouts with `failFast` that began by `untilMs`. A queued checkout keeps waiting for its servers. */
  failFast(untilMs: number, session: Session, failure: () => Failure): void {
    for (const checkout of this.#byCall.values()) {
      if (checkout.wanted.failFast !== true || checkout.isQueued || checkout.startedMs > untilMs) continue;
      this.#fail(checkout, failure());
      this.abandon(checkout.call, session);
    }
  }

  /** Forces the deadlines to be recomputed. */
  invalidateDeadline(): void {
    if (this.#byCall.size > 0) this.#nextDeadlineMs = -Infinity;
  }

  failAll(failure: Failure, session: Session): void {
    for (const { call } of this.takeDue(Infinity)) this.#emit({ kind: 'failed', call, failure });
    for (const checkout of [...this.#byCall.values()]) {
      if (checkout.isAbandoned) continue;
      this.#emit({ kind: 'failed', call: checkout.call, failure });
      this.abandon(checkout.call, session);
    }
  }

  #ask(checkout: Checkout, session: Session, nowMs: number): void {
    if (checkout.isAbandoned) return;
    const leftMs = Math.max(0, checkout.startedMs + checkout.wanted.waitMs - nowMs);
    if (checkout.wanted.waitMs > 0 && leftMs === 0) {
      this.#fail(checkout, waitOver(checkout.wanted));
      return;
    }
    // A queued checkout looks for a server from now on; any other checkout keeps the start time of its call.
    if (checkout.isQueued) checkout.seekingSinceMs = nowMs;
    checkout.isQueued = false;
    checkout.displacementsBefore = this.#displacements;
    checkout.request = session.requests.add(bodyOf(checkout.wanted, leftMs), checkout.call);
    this.#put(checkout);
    const seekEndMs = checkout.seekingSinceMs + Math.min(this.#controlWaitMs, seekMsMax(checkout.wanted));
    this.#nextDeadlineMs = Math.min(this.#nextDeadlineMs, seekEndMs);
  }

  #find(seq: number, request: Request | undefined): Checkout | undefined {
    if (request === undefined) return this.#queued.get(seq);
    return request.call === null ? undefined : this.#byCall.get(request.call);
  }

  #take(seq: number, request: Request | undefined): Checkout | undefined {
    const checkout = this.#find(seq, request);
    if (checkout !== undefined) this.#remove(checkout);
    return checkout;
  }

  #put(checkout: Checkout): void {
    this.#byCall.set(checkout.call, checkout);
    this.#wantedCount += 1;
  }

  #remove(checkout: Checkout): void {
    this.#byCall.delete(checkout.call);
    if (checkout.isQueued) this.#queued.delete(checkout.request.seq);
    if (!checkout.isAbandoned) this.#wantedCount -= 1;
  }

  #fail(checkout: Checkout, failure: Failure): void {
    if (!checkout.isAbandoned) this.#emit({ kind: 'failed', call: checkout.call, failure });
  }

  #cancel(checkout: Checkout, session: Session): void {
    session.requests.add({ t: 'cancel', checkoutSeq: checkout.request.seq }, null);
    this.#remove(checkout);
  }
}

const waitEndMs = ({ startedMs, wanted }: Checkout): number => startedMs + wanted.waitMs + waitGraceMs;

/** The request that a checkout's grant with this index answers. */
function featureAt(wanted: Wanted, at: number): WantedFeature {
  const further = at === 0 ? undefined : wanted.more?.[at - 1];
  return further === undefined ? wanted : { ...further, user: wanted.user };
}

/** The id of an aborted borrow or consumption, which may outlast the session. */
function abandonedId({ wanted, isAbandoned }: Checkout): string | undefined {
  return isAbandoned ? (wanted.borrow?.borrow ?? wanted.consumption) : undefined;
}

/** The limit in real time for a request's search for a leader, ms. */
function seekMsMax({ consumption }: Wanted): number {
  return consumption === undefined ? Infinity : consumptionWaitMsMax;
}

function waitOver({ feature, count, waitMs }: Wanted): Failure {
  const message =
    `No seat of "${feature}" became free within ${waitMs / 1000} s. ` +
    'Retry later, or wait longer. Run `lic status` to see who holds seats.';
  return { code: 'DENIED', denial: { code: 'WAIT_OVER', feature, message, requested: count } };
}
