import type { CheckoutMessage, SessionMessage } from '@lic/protocol/internal';
import type { CallId } from '../inputs.ts';
import { requestsInFlightMax } from '../timing.ts';

type WithoutEnvelope<Message> = Message extends SessionMessage
  ? Omit<Message, 'id' | 'session' | 'seq' | 'awaited' | 'attempt' | 'epoch' | 'opening'>
  : never;

/** A request without the fields that make it safe to repeat. */
export type RequestBody = WithoutEnvelope<SessionMessage>;

/** A command of the session, until a quorum has answered it. */
export interface Request {
  /** It never changes once the request is numbered. */
  body: RequestBody;
  /** The call that waits for it, if any. */
  readonly call: CallId | null;
  /**
   * The request's sequence number, or 0 until it is first sent. Numbers must not be skipped (I5), so a request is
   * numbered only when it is certain to be sent.
   */
  seq: number;
  /** The copies sent so far, oldest first. */
  readonly copies: Copy[];
  /** Whether a copy was sent on the bound connection and is unanswered. */
  isOut: boolean;
  /** When the request may be sent again, monotonic ms. */
  notBeforeMs: number;
  /** When the request left the backlog behind `requestsInFlightMax` others, monotonic ms. */
  turnMs: number;
  /** The number of consecutive `BUSY` answers. */
  busyCount: number;
  /** Whether the servers have executed it, and withhold the answer. Then later requests skip no number. */
  isWithheld: boolean;
  /** The last refusal of a server. */
  refusal: { readonly code: string; readonly message: string } | null;
}

/** A sent copy of a request. */
export interface Copy {
  /** The message's id, which the answer repeats. */
  readonly id: number;
  /** When the copy was sent, monotonic ms. */
  readonly sentMs: number;
}

/** The common fields of a session's messages. */
export interface Envelope {
  readonly session: string;
  readonly epoch: number;
  /** The booking key that checkouts send on this connection. */
  readonly booking?: string | undefined;
  /** Whether the server honors `user`, `project` and `label`. */
  readonly hasHolderFields: boolean;
  /** Returns the secret and identity that the session's first request carries. */
  opening(): NonNullable<CheckoutMessage['opening']>;
}

/**
 * The requests of a session in the order of their numbers, each repeated until it is answered
 * (guarantee I5 Exactly once). Unanswered requests are sent again, with the same number, before new
 * ones.
 */
export class RequestQueue {
  readonly #fresh: Request[] = [];
  /**
   * The sent requests that await an answer, by sequence number. Answers arrive in nearly the same order, so searches
   * end near the front.
   */
  readonly #unanswered: Request[] = [];
  #nextSeq = 1;
  #outCount = 0;
  #hasBacklog = false;
  #lastTurnMs = -Infinity;

  /** Whether no request is pending. */
  get isEmpty(): boolean {
    return this.#unanswered.length === 0 && this.#fresh.length === 0;
  }

  /** Whether a request must be sent or repeated. */
  get hasUnsent(): boolean {
    return this.#fresh.length > 0 || this.#outCount < this.#unanswered.length;
  }

  /** Whether no request was ever sent, so that the servers don't know the session. */
  get isUnused(): boolean {
    return this.#nextSeq === 1;
  }

  /** The sequence number that the next new request gets. */
  get nextSeq(): number {
    return this.#nextSeq;
  }

  /** Whether the session's first request is unanswered. */
  get isOpening(): boolean {
    return this.#unanswered[0]?.seq === 1;
  }

  /** When the session's first request was first sent, monotonic ms, if it is unanswered. */
  get openingSinceMs(): number {
    return this.isOpening ? (this.#unanswered[0]?.copies[0]?.sentMs ?? Infinity) : Infinity;
  }

  /** When the oldest request in flight was last sent, monotonic ms; Infinity if there is none. */
  oldestOutMs(): number {
    return this.#unanswered.find(({ isOut }) => isOut)?.copies.at(-1)?.sentMs ?? Infinity;
  }

  /** When a request has last moved up in the client's own queue. Its timeout counts from then. */
  movedUpMs(request: Request): number {
    return request.seq === 0 ? this.#lastTurnMs : request.turnMs;
  }

  add(body: RequestBody, call: CallId | null): Request {
    const request = newRequest(body, call, 0);
    // A checkin frees a seat, so it does not wait behind a backlog of checkouts that are denied without it.
    if (this.#hasBacklog && body.t === 'checkin') this.#fresh.unshift(request);
    else this.#fresh.push(request);
    return request;
  }

  /** Removes a request that was never sent. */
  drop(request: Request): void {
    const at = this.#fresh.indexOf(request);
    if (at >= 0) this.#fresh.splice(at, 1);
  }

  /** The unanswered request of the message with this id. */
  byId(id: number): Request | undefined {
    return this.#unanswered.find(({ copies }) => copies.some((copy) => copy.id === id));
  }

  unanswered(seq: number): Request | undefined {
    return this.#unanswered.find((request) => request.seq === seq);
  }

  /** The unanswered request that includes this sequence number. Checkouts of several features have several numbers. */
  carrying(seq: number): Request | undefined {
    return this.#unanswered.find(({ seq: first, body }) => first <= seq && seq < first + numbersOf(body));
  }

  /** Removes a request that a quorum has answered. */
  answered(request: Request): void {
    const at = this.#unanswered.indexOf(request);
    if (at < 0) return;
    this.#unanswered.splice(at, 1);
    this.#setOut(request, false);
  }

  /** Uses up the numbers of a request that was refused before the log, since later requests can't skip them (I5). */
  fillGap({ seq, body }: Request): void {
    for (let offset = 0; offset < numbersOf(body); offset++)
      this.#unanswered.push(newRequest({ t: 'acknowledge', grants: ['none'] }, null, seq + offset));
    this.#unanswered.sort((one, other) => one.seq - other.seq);
  }

  /** Schedules a failed or unconfirmed request to be repeated at `notBeforeMs`, or after the next binding. */
  repeat(request: Request, notBeforeMs: number): void {
    this.#setOut(request, false);
    request.notBeforeMs = notBeforeMs;
  }

  /** Marks all unanswered requests to be repeated after the next binding. */
  repeatAll(): void {
    for (const request of this.#unanswered) this.repeat(request, 0);
  }

  /** Whether an earlier request is unanswered. Then a refusal only means that this number came too early. */
  hasEarlier(request: Request): boolean {
    return this.#awaited() < request.seq;
  }

  /** All pending requests, in order. */
  all(): Request[] {
    return [...this.#unanswered, ...this.#fresh];
  }

  /**
   * Sends what may be sent now, in the order of numbers. A postponed request delays those after it, unless only its
   * answer is withheld. The session's first request delays all others, since its answer has the epoch.
   *
   * Returns the requests that were dropped without a number, because the server would not honor their user or project.
   */
  flush(nowMs: number, envelope: Envelope, nextId: () => number, send: (message: SessionMessage) => void): Request[] {
    const unsupported: Request[] = [];
    if (this.#outCount < this.#unanswered.length) {
      for (const request of this.#unanswered) {
        if (request.isOut) continue;
        if (request.notBeforeMs <= nowMs) this.#send(request, nowMs, envelope, nextId(), send);
        else if (!request.isWithheld) return unsupported;
      }
    }
    while (this.#fresh.length > 0 && !this.isOpening && this.#unanswered.length < requestsInFlightMax) {
      const request = this.#fresh.shift() as Request;
      const { body } = request;
      if (!envelope.hasHolderFields && (body.t === 'checkout' || body.t === 'consume')) {
        if (body.user !== undefined || body.project !== undefined) {
          unsupported.push(request);
          continue;
        }
        request.body = { ...body, label: undefined };
      }
      request.seq = this.#nextSeq;
      this.#nextSeq += numbersOf(request.body);
      this.#unanswered.push(request);
      if (this.#hasBacklog) this.#lastTurnMs = nowMs;
      request.turnMs = this.#lastTurnMs;
      this.#send(request, nowMs, envelope, nextId(), send);
    }
    this.#hasBacklog = this.#fresh.length > 0 && !this.isOpening;
    return unsupported;
  }

  /** When a postponed request may be repeated, monotonic ms. */
  nextRepeatMs(): number {
    if (this.#outCount === this.#unanswered.length) return Infinity;
    let nextMs = Infinity;
    for (const { isOut, isWithheld, notBeforeMs } of this.#unanswered) {
      if (isOut) continue;
      nextMs = Math.min(nextMs, notBeforeMs);
      if (!isWithheld) break;
    }
    return nextMs;
  }

  /** The lowest sequence number that is unanswered, or the next unused one if all are answered. */
  #awaited(): number {
    return this.#unanswered[0]?.seq ?? this.#nextSeq;
  }

  #send(
    request: Request,
    nowMs: number,
    envelope: Envelope,
    id: number,
    send: (message: SessionMessage) => void,
  ): void {
    request.copies.push({ id, sentMs: nowMs });
    this.#setOut(request, true);
    send(compose(request, id, this.#awaited(), envelope));
  }

  #setOut(request: Request, isOut: boolean): void {
    if (request.isOut === isOut) return;
    request.isOut = isOut;
    this.#outCount += isOut ? 1 : -1;
  }
}

function newRequest(body: RequestBody, call: CallId | null, seq: number): Request {
  return {
    body,
    call,
    seq,
    copies: [],
    isOut: false,
    notBeforeMs: 0,
    turnMs: -Infinity,
    busyCount: 0,
    isWithheld: false,
    refusal: null,
  };
}

/** How many sequence numbers a request takes: a checkout takes one for each feature. */
export function numbersOf(body: RequestBody): number {
  return body.t === 'checkout' ? 1 + (body.more?.length ?? 0) : 1;
}

/**
 * Builds a request's message. Each field is written out: spreading an object and adding fields takes several times as
 * long.
 */
function compose({ body, seq, copies }: Request, id: number, awaited: number, envelope: Envelope): SessionMessage {
  const { session, epoch } = envelope;
  const attempt = copies.length;
  switch (body.t) {
    case 'checkout': {
      const { t, feature, version, releasedAt, display, shareKey, count, countMin, more, waitMs, book } = body;
      const opening = seq === 1 ? envelope.opening() : undefined;
      return {
        t,
        id,
        session,
        seq,
        awaited,
        attempt,
        epoch,
        opening,
        feature,
        version,
        releasedAt,
        display,
        shareKey,
        user: body.user,
        project: body.project,
        label: body.label,
        count,
        countMin,
        more,
        waitMs,
        booking: book === undefined ? envelope.booking : undefined,
        book,
      };
    }
    case 'borrow': {
      const { t, borrow, feature, version, releasedAt, display, count, ends } = body;
      const opening = seq === 1 ? envelope.opening() : undefined;
      return {
        t,
        id,
        session,
        seq,
        awaited,
        attempt,
        epoch,
        opening,
        borrow,
        feature,
        version,
        releasedAt,
        display,
        count,
        ends,
      };
    }
    case 'consume': {
      const { t, consumption, feature, version, releasedAt, count, countMin, user, project, label } = body;
      const opening = seq === 1 ? envelope.opening() : undefined;
      const request = { t, id, session, seq, awaited, attempt, epoch, opening };
      return { ...request, consumption, feature, version, releasedAt, count, countMin, user, project, label };
    }
    case 'cancel':
      return { t: body.t, id, session, seq, awaited, attempt, epoch, checkoutSeq: body.checkoutSeq };
    case 'checkin':
      return { t: body.t, id, session, seq, awaited, attempt, epoch, grant: body.grant };
    case 'acknowledge':
      return { t: body.t, id, session, seq, awaited, attempt, epoch, grants: body.grants };
    case 'goodbye':
      return { t: body.t, id, session, seq, awaited, attempt, epoch };
  }
}
