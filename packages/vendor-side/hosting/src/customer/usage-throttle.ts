import { type Rate, TokenBucket } from '@lic/overload';

/** How requests for seats are slowed beyond the daily limit of the usage record. */
export const throttleLimits = {
  /** A user on a host is *occasional* within this rate. Occasional users share a budget that no single loop uses up. */
  occasional: { perSecond: 1 / 60, burst: 20 },
  /** The bursts of that budget and of everybody's, in seconds of their rate. Both are full again after a sleep. */
  burstSeconds: { occasional: 60, everybody: 10 },
  /** A session that holds seats may send this many postponed requests after this time, whatever the budgets say. */
  holder: { requests: 32, afterMs: 1_500 },
  /** How many users, and how many sessions, are remembered. Beyond it, the oldest is forgotten. */
  rememberedMax: 5_000,
} as const;

/** A checkout, a borrow or a consumption. */
export interface ThrottledRequest {
  /** The user and the host. */
  readonly requester: string;
  readonly session: string;
  readonly seq: number;
  /** The number of features, each of which gets its own records. */
  readonly features: number;
  readonly holdsSeats: boolean;
}

/** The requests of one session that were postponed together. */
interface Postponed {
  readonly dueAtMs: number;
  readonly firstSeq: number;
  lastSeq: number;
}

/** Decides which requests for seats are served now, and which their clients have to repeat. Times are monotonic. */
export class UsageThrottle {
  readonly perSecond: number;
  readonly #occasional: TokenBucket;
  readonly #everybody: TokenBucket;
  readonly #requesters = new Map<string, TokenBucket>();
  readonly #postponed = new Map<string, Postponed>();

  constructor(perSecond: number) {
    const rateOf = (burstSeconds: number): Rate => ({ perSecond, burst: perSecond * burstSeconds });
    this.perSecond = perSecond;
    this.#occasional = new TokenBucket(rateOf(throttleLimits.burstSeconds.occasional));
    this.#everybody = new TokenBucket(rateOf(throttleLimits.burstSeconds.everybody));
  }

  admits(request: ThrottledRequest, nowMs: number): boolean {
    if (this.#isOverdue(request, nowMs)) return true;
    if (this.#isOccasional(request, nowMs) && spend(this.#occasional, request, nowMs)) return true;
    if (spend(this.#everybody, request, nowMs)) return true;
    this.#postpone(request, nowMs);
    return false;
  }

  /** A session's requests take effect in order, so a holder's checkin waits behind its postponed checkouts. */
  #isOverdue({ session, seq, holdsSeats }: ThrottledRequest, nowMs: number): boolean {
    const postponed = this.#postponed.get(session);
    return holdsSeats && postponed !== undefined && nowMs >= postponed.dueAtMs && seq <= postponed.lastSeq;
  }

  #isOccasional({ requester }: ThrottledRequest, nowMs: number): boolean {
    const bucket = this.#requesters.get(requester) ?? new TokenBucket(throttleLimits.occasional);
    remember(this.#requesters, requester, bucket);
    return bucket.take(nowMs);
  }

  #postpone({ session, seq }: ThrottledRequest, nowMs: number): void {
    const { requests, afterMs } = throttleLimits.holder;
    const earlier = this.#postponed.get(session);
    if (earlier !== undefined && seq <= earlier.lastSeq) return;
    if (earlier === undefined || nowMs >= earlier.dueAtMs)
      remember(this.#postponed, session, { dueAtMs: nowMs + afterMs, firstSeq: seq, lastSeq: seq });
    else if (seq < earlier.firstSeq + requests) earlier.lastSeq = seq;
  }
}

/** The budget may go into debt, since a request may have more features than the burst has tokens. */
function spend(budget: TokenBucket, { features }: ThrottledRequest, nowMs: number): boolean {
  if (budget.repaidAtMs >= nowMs) return false;
  budget.charge(nowMs, features, Number.POSITIVE_INFINITY);
  return true;
}

function remember<Value>(map: Map<string, Value>, key: string, value: Value): void {
  map.delete(key);
  map.set(key, value);
  const [oldest] = map.keys();
  if (oldest !== undefined && map.size > throttleLimits.rememberedMax) map.delete(oldest);
}
