import { AddressRateLimiter } from './address-rate-limiter.ts';
import type { Clock } from './clock.ts';
import { limits } from './limits.ts';
import { MemoryLimit } from './memory-limit.ts';
import { type Rate, TokenBucket } from './token-bucket.ts';

/** Converts a rate of messages to one of denials. */
function inDenials({ perSecond, burst }: Rate): Rate {
  const { denialWeight } = limits.rates;
  return { perSecond: perSecond / denialWeight, burst: burst / denialWeight };
}

/** The connection that a {@link DenialThrottle} belongs to. */
export interface DenialOwner {
  /** Connections with the same key share the limits of one address. */
  readonly limitKey: string;
  sendText(text: string): void;
  /** While this is on, the connection has too many delayed denials, and its requests have to wait. */
  setThrottled(on: boolean): void;
}

/** The limiters that all denial throttles of a server share. */
export class DenialThrottleGroup {
  readonly clock: Clock;
  /** Separate from the limiter of the inboxes, so that denials use up no tokens that heartbeats need. */
  readonly addressRates: AddressRateLimiter;
  readonly memory = new MemoryLimit<DenialThrottle>(limits.denials.allCharsMax, (throttle) => throttle.flush());

  constructor(clock: Clock) {
    this.clock = clock;
    this.addressRates = new AddressRateLimiter(clock, inDenials(limits.rates.address));
  }
}

interface DelayedDenial {
  readonly text: string;
  /** When it is sent despite the rate limits, monotonic ms. */
  readonly deadlineMs: number;
}

/**
 * Rate-limits the denials of one connection by delaying their answers, which slows down callers who retry. Their
 * requests must not wait instead: a session's requests run in order, so its checkins would wait behind them (guarantee
 * D1 First try). Only a client that exceeds `denials.delayedMax`, and so does not await its answers, has to wait.
 */
export class DenialThrottle {
  readonly #owner: DenialOwner;
  readonly #group: DenialThrottleGroup;
  readonly #bucket = new TokenBucket(inDenials(limits.rates.withSession));
  readonly #delayed: DelayedDenial[] = [];
  /** From `delayedMax` until no denial is delayed. Such a client gets no answer ahead of the rate limits. */
  #isPipelining = false;
  /** When the rate limit of the address allows the next denial, monotonic ms. */
  #addressSlotMs = Number.NEGATIVE_INFINITY;
  #lastSentMs = Number.NEGATIVE_INFINITY;
  /** When all delayed denials are due, monotonic ms. */
  #catchUpMs = Number.NEGATIVE_INFINITY;
  #timer: { cancel(): void } | undefined;

  constructor(owner: DenialOwner, group: DenialThrottleGroup) {
    this.#owner = owner;
    this.#group = group;
  }

  /** Sends an encoded denial after the earlier ones, immediately if the rate limits allow it. */
  add(text: string): void {
    const { delayMsMax, catchUpMs, delayedMax } = limits.denials;
    const nowMs = this.#group.clock.monotonic();
    if (this.#delayed.length === 0) this.#catchUpMs = nowMs + catchUpMs;
    this.#delayed.push({ text, deadlineMs: Math.min(nowMs + delayMsMax, this.#catchUpMs) });
    if (this.#delayed.length > delayedMax) {
      this.#isPipelining = true;
      this.#owner.setThrottled(true);
    }
    this.#group.memory.add(this, text.length);
    if (this.#timer === undefined) this.#sendDue();
  }

  /** Sends all delayed denials now. */
  flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#isPipelining = false;
    this.#group.memory.hold(this, 0);
    for (const { text } of this.#delayed.splice(0)) this.#owner.sendText(text);
    this.#owner.setThrottled(false);
  }

  #sendDue(): void {
    const { clock, memory } = this.#group;
    this.#timer = undefined;
    for (let next = this.#delayed[0]; next !== undefined; next = this.#delayed[0]) {
      const waitMs = this.#admit(next, clock.monotonic());
      if (waitMs > 0) {
        this.#timer = clock.setTimer(waitMs, () => this.#sendDue(), { keepAlive: false });
        return;
      }
      this.#delayed.shift();
      this.#lastSentMs = clock.monotonic();
      memory.add(this, -next.text.length);
      if (this.#delayed.length === limits.denials.delayedMax) this.#owner.setThrottled(false);
      this.#owner.sendText(next.text);
    }
    this.#isPipelining = false;
  }

  /** Charges the denial to the rate limits and returns 0 if it may be sent. Otherwise returns when to ask again, ms. */
  #admit(denial: DelayedDenial, nowMs: number): number {
    if (this.#bucket.take(nowMs)) return 0;
    const dueMs = Math.min(this.#addressSlotMs, this.#latestMs(denial));
    if (nowMs < dueMs) return Math.min(dueMs - nowMs, this.#bucket.tokenMs);
    const { addressRates } = this.#group;
    const { limitKey } = this.#owner;
    addressRates.count(limitKey);
    if (nowMs >= this.#addressSlotMs) this.#addressSlotMs = nowMs + addressRates.reserve(limitKey);
    return 0;
  }

  /** When a denial is sent ahead of the rate limits. Answers are spread evenly, so that a freed seat soon has a retry. */
  #latestMs({ deadlineMs }: DelayedDenial): number {
    if (this.#isPipelining) return Number.POSITIVE_INFINITY;
    return Math.min(deadlineMs, this.#lastSentMs + limits.denials.delayMsMax / this.#delayed.length);
  }
}
