import { AddressRateLimiter } from './address-rate-limiter.ts';
import type { Clock } from './clock.ts';
import { limits } from './limits.ts';
import { MemoryLimit } from './memory-limit.ts';
import { MessageScheduler, type MessageSource } from './message-scheduler.ts';
import { TokenBucket } from './token-bucket.ts';

type Message = string | Uint8Array;

/** The connection that an {@link Inbox} belongs to. */
export interface InboxOwner {
  readonly address: string;
  /** Connections with the same key share the limits of one address. Default: the address. */
  readonly limitKey?: string;
  /** False once the server has closed the connection. Its waiting messages are dropped then. */
  readonly isOpen: boolean;
  /** Handles a message. Returns a promise if the message is a request that stays in flight until that settles. */
  handle(message: Message): Promise<void> | undefined;
  /** Whether a message is a heartbeat, which does not wait for the limits of requests in flight. */
  isHeartbeat?(message: Message): boolean;
  /** Applies or releases backpressure. */
  setReading(on: boolean): void;
  /** All inboxes together are too large, and this one was emptied: the owner has to abort the connection. */
  onEvicted(): void;
  /** Called once after {@link Inbox.end}, when the last message was handled or dropped. */
  onEnded(): void;
}

/** What the inboxes need to know about their server. */
export interface InboxPolicy {
  /** Whether thousands of clients may be about to reconnect. */
  isStormExpected(): boolean;
  /** Whether clients can get a session here, which they can't at a standby. */
  servesSessions(): boolean;
  /** The administrator's limit of requests in flight for each connection. */
  requestsPerConnection(): number;
}

/** The scheduler and the limiters that all inboxes of a server share. */
export class InboxGroup {
  readonly clock: Clock;
  readonly policy: InboxPolicy;
  readonly scheduler: MessageScheduler;
  /** Counts the messages that exceed the rate limit of their own connection. */
  readonly addressRates: AddressRateLimiter;
  readonly memory = new MemoryLimit<Inbox>(limits.memory.allInboxCharsMax, (inbox) => inbox.evict());

  constructor(clock: Clock, policy: InboxPolicy) {
    this.clock = clock;
    this.policy = policy;
    this.scheduler = new MessageScheduler(clock, () => policy.isStormExpected());
    this.addressRates = new AddressRateLimiter(clock);
  }
}

/**
 * The received messages of one client connection. It passes each to its owner when the scheduler, the rate limits and
 * the limit of requests in flight allow it (guarantee B2 Fair shares). The queue and the token
 * bucket are allocated on first use, since a server has many thousand idle connections.
 */
export class Inbox implements MessageSource {
  hasSession = false;
  readonly #owner: InboxOwner;
  readonly #group: InboxGroup;
  #waiting: Message[] | undefined;
  #waitingChars = 0;
  #isReading = true;
  #inFlight = 0;
  #isPaused = false;
  #isParked = false;
  #isThrottled = false;
  /** The rate limit of the messages that change no seat. */
  #bucket: TokenBucket | undefined;
  #delay: { cancel(): void } | undefined;
  /**
   * The state of the inbox. While it is `ending`, the connection has ended but its waiting messages are still handled.
   */
  #state: 'open' | 'ending' | 'ended' = 'open';

  constructor(owner: InboxOwner, group: InboxGroup) {
    this.#owner = owner;
    this.#group = group;
  }

  get address(): string {
    return this.#owner.limitKey ?? this.#owner.address;
  }

  get isReady(): boolean {
    return this.#waiting !== undefined && this.#mayHandle;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  get #mayHandle(): boolean {
    const allowed = this.#group.policy.requestsPerConnection();
    const inFlightMax = this.hasSession ? allowed : Math.min(allowed, limits.messages.withoutSessionInFlightMax);
    return !this.#isSuspended && !this.#isThrottled && this.#inFlight < inFlightMax;
  }

  /** Whether all messages wait, even heartbeats. */
  get #isSuspended(): boolean {
    return this.#isPaused || this.#isParked || this.#delay !== undefined;
  }

  /** Handles a received message immediately if the limits allow it, and queues it otherwise. */
  add(message: Message): void {
    const { scheduler } = this.#group;
    const isNext = this.#waiting === undefined && this.#mayHandle && scheduler.mayHandleNow(this);
    if (isNext || this.#mayOvertake(message)) {
      this.#handle(message);
      scheduler.handled();
      return;
    }
    this.#waiting ??= [];
    this.#waiting.push(message);
    this.#scheduleIfReady();
    this.#countWaiting(message.length + limits.memory.messageOverheadChars);
  }

  handleNext(): void {
    const message = this.#waiting?.shift();
    if (message === undefined) return;
    if (this.#waiting?.length === 0) this.#waiting = undefined;
    this.#countWaiting(-message.length - limits.memory.messageOverheadChars);
    if (this.#owner.isOpen) this.#handle(message);
    else this.clear();
    this.#endIfDone();
  }

  /** A session was bound to the connection, which gets the higher limits from here on. */
  beginSession(): void {
    this.#group.scheduler.delete(this);
    this.hasSession = true;
    this.#bucket = undefined;
    this.#delay?.cancel();
    this.#delay = undefined;
    this.#scheduleIfReady();
  }

  /** Counts a message that changes no seat. Beyond the connection's rate limit, that of its address applies. */
  charge(weight = 1): void {
    const { clock, addressRates, policy } = this.#group;
    const { withSession, withoutSession } = limits.rates;
    // A client at a standby has no session there, but may be relayed, or wait for an election.
    this.#bucket ??= new TokenBucket(this.hasSession || !policy.servesSessions() ? withSession : withoutSession);
    if (this.#bucket.take(clock.monotonic(), weight)) return;
    addressRates.count(this.address, weight);
    if (this.#delay === undefined) this.delay(addressRates.reserve(this.address));
  }

  /** Undoes the charge for one message. */
  refund(): void {
    this.#bucket?.refund();
  }

  /** Suspends the handling of messages for `delayMs`. */
  delay(delayMs: number): void {
    if (delayMs === 0) return;
    const onOver = (): void => {
      this.#delay = undefined;
      this.#scheduleIfReady();
    };
    this.#delay = this.#group.clock.setTimer(delayMs, onOver, { keepAlive: false });
  }

  /** Handles no message until {@link Inbox.resume}. */
  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#scheduleIfReady();
  }

  /**
   * Takes back the message that the owner was asked to handle. It waits for {@link Inbox.unpark}, and so do all later
   * messages and the end of the connection.
   */
  park(message: Message): void {
    this.#isParked = true;
    this.#waiting ??= [];
    this.#waiting.unshift(message);
    this.#countWaiting(message.length + limits.memory.messageOverheadChars);
  }

  /** Lets the scheduler pass the parked messages to the owner, in the order of their arrival. */
  unpark(): void {
    this.#isParked = false;
    this.#scheduleIfReady();
  }

  /** While this is on, only heartbeats are handled. */
  setThrottled(on: boolean): void {
    this.#isThrottled = on;
    this.#scheduleIfReady();
  }

  /** Drops the waiting messages. */
  clear(): void {
    this.#waiting = undefined;
    this.#countWaiting(-this.#waitingChars);
  }

  /** Drops the waiting messages because all inboxes together are too large. */
  evict(): void {
    this.clear();
    this.#owner.onEvicted();
    this.#endIfDone();
  }

  /** The connection has ended. Messages that arrived before are still handled. */
  end(): void {
    this.#state = 'ending';
    this.#endIfDone();
  }

  /**
   * Requests stay in flight until the log has committed them. A heartbeat needs no commit, and its lease would run out
   * behind them if the disks are slow, or if they are throttled. The rate limits and the time slice still apply to it.
   */
  #mayOvertake(message: Message): boolean {
    if (!this.hasSession || this.#isSuspended) return false;
    const { scheduler, policy } = this.#group;
    const requestsWait = this.#isThrottled || scheduler.isFull || this.#inFlight >= policy.requestsPerConnection();
    return requestsWait && scheduler.hasTime(this.hasSession) && this.#owner.isHeartbeat?.(message) === true;
  }

  #endIfDone(): void {
    if (this.#state !== 'ending') return;
    // The backlog of a flood is dropped, or it would use up the rate limit of its address for minutes.
    const isFlooding = this.#delay !== undefined && !this.hasSession;
    if (this.#waiting !== undefined && !isFlooding) return;
    this.#state = 'ended';
    this.clear();
    this.#group.scheduler.delete(this);
    this.#owner.onEnded();
  }

  #handle(message: Message): void {
    const answered = this.#owner.handle(message);
    if (answered === undefined) return;
    this.#inFlight++;
    this.#group.scheduler.requestBegan();
    const onAnswered = (): void => {
      this.#inFlight--;
      this.#group.scheduler.requestEnded();
      this.#scheduleIfReady();
    };
    answered.then(onAnswered, onAnswered);
  }

  #scheduleIfReady(): void {
    if (this.isReady) this.#group.scheduler.add(this);
  }

  #countWaiting(change: number): void {
    const { inboxCharsMax, smallInboxCharsMax } = limits.memory;
    const wasLarge = this.#waitingChars > smallInboxCharsMax;
    this.#waitingChars += change;
    this.#setReading(this.#waitingChars <= (this.hasSession ? inboxCharsMax : smallInboxCharsMax));
    if (this.#waitingChars > smallInboxCharsMax) this.#group.memory.hold(this, this.#waitingChars);
    else if (wasLarge) this.#group.memory.hold(this, 0);
  }

  #setReading(on: boolean): void {
    if (on === this.#isReading) return;
    this.#isReading = on;
    this.#owner.setReading(on);
  }
}
