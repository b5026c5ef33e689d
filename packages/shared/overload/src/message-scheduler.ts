import type { Clock } from './clock.ts';
import { FairQueue } from './fair-queue.ts';
import { limits } from './limits.ts';

/** A connection with waiting messages, as the {@link MessageScheduler} sees it. */
export interface MessageSource {
  readonly address: string;
  readonly hasSession: boolean;
  /** Whether a message waits that may be handled. */
  readonly isReady: boolean;
  /** Handles the oldest message. */
  handleNext(): void;
}

/**
 * Decides when messages of clients are handled: immediately while the time slice lasts, and otherwise round-robin by
 * address. Messages of other servers, the disk and timers run between two slices, so clients can't delay consensus
 * (guarantee B1 Servers come first).
 */
export class MessageScheduler {
  readonly #clock: Clock;
  readonly #isStormExpected: () => boolean;
  readonly #queue = new FairQueue<MessageSource>();
  /** When each connection was queued, oldest first, monotonic ms. */
  readonly #queuedAtMs = new Map<MessageSource, number>();
  #sessionsQueued = 0;
  #inFlight = 0;
  /** The used part of the time slice. */
  #workedMs = 0;
  /** When `#workedMs` was last updated. */
  #measuredAtMs = 0;
  #isScheduled = false;
  #hasAccepted = false;
  /** Since when a connection was accepted in every event-loop iteration, monotonic ms. */
  #acceptingSinceMs: number | undefined;

  /** `isStormExpected`: whether thousands of clients may be about to reconnect. */
  constructor(clock: Clock, isStormExpected: () => boolean) {
    this.#clock = clock;
    this.#isStormExpected = isStormExpected;
  }

  /** How long the oldest queued connection has waited, ms. */
  get longestWaitMs(): number {
    const [sinceMs] = this.#queuedAtMs.values();
    return sinceMs === undefined ? 0 : this.#clock.monotonic() - sinceMs;
  }

  /** Whether the requests in flight of all clients have reached their limit. */
  get isFull(): boolean {
    return this.#inFlight >= limits.messages.inFlightMax;
  }

  /** Whether a message that has just arrived may skip the queue. Afterwards call {@link MessageScheduler.handled}. */
  mayHandleNow({ hasSession }: Pick<MessageSource, 'hasSession'>): boolean {
    // A client with a session does not wait behind clients without one.
    const isFree = hasSession
      ? this.#sessionsQueued === 0
      : this.#queue.size === 0 && this.#acceptingSinceMs === undefined;
    return isFree && this.#hasCapacity(hasSession);
  }

  /** Whether the time slice allows another message. Time spent on other work refills the slice. */
  hasTime(hasSession: boolean): boolean {
    const { sliceMsMax, longSliceMsMax } = limits.messages;
    const nowMs = this.#clock.monotonic();
    this.#workedMs = Math.max(0, this.#workedMs - (nowMs - this.#measuredAtMs));
    this.#measuredAtMs = nowMs;
    const isLong = hasSession || this.#queue.size >= limits.storm.longSliceQueueMin;
    return this.#workedMs < (isLong ? longSliceMsMax : sliceMsMax);
  }

  /** Counts the time that a message has taken. */
  handled(): void {
    const nowMs = this.#clock.monotonic();
    this.#workedMs += nowMs - this.#measuredAtMs;
    this.#measuredAtMs = nowMs;
  }

  /**
   * A connection was accepted. Node accepts one in each event-loop iteration, and the kernel queues only a few
   * thousand; further clients retry after a second or more. So accepting comes first while a storm is expected.
   */
  accepted(): void {
    if (!this.#isStormExpected()) return;
    this.#hasAccepted = true;
    this.#scheduleSlice();
  }

  /** Counts a request as in flight until {@link MessageScheduler.requestEnded}. */
  requestBegan(): void {
    this.#inFlight++;
  }

  requestEnded(): void {
    this.#inFlight--;
    this.#scheduleIfNeeded();
  }

  /** Queues a connection, unless it is queued already. */
  add(source: MessageSource): void {
    if (this.#queuedAtMs.has(source)) return;
    this.#queuedAtMs.set(source, this.#clock.monotonic());
    if (source.hasSession) this.#sessionsQueued++;
    this.#queue.add(keyOf(source), source);
    this.#scheduleIfNeeded();
  }

  delete(source: MessageSource): void {
    this.#queue.delete(keyOf(source), source);
    this.#forget(source);
  }

  #forget(source: MessageSource): void {
    if (this.#queuedAtMs.delete(source) && source.hasSession) this.#sessionsQueued--;
  }

  /** Whether the time slice and the in-flight limit allow another message. */
  #hasCapacity(hasSession = false): boolean {
    return this.hasTime(hasSession) && !this.isFull;
  }

  /** Whether a connection was accepted in this iteration, and accepting may still come first. */
  #isAccepting(): boolean {
    const nowMs = this.#clock.monotonic();
    if (this.#hasAccepted) {
      this.#hasAccepted = false;
      this.#acceptingSinceMs ??= nowMs;
      if (nowMs - this.#acceptingSinceMs < limits.storm.acceptingMsMax) return true;
    }
    this.#acceptingSinceMs = undefined;
    return false;
  }

  #scheduleIfNeeded(): void {
    if (this.#queue.size > 0 && !this.isFull) this.#scheduleSlice();
  }

  #scheduleSlice(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.setTimer(0, () => this.#runSlice(), { keepAlive: false });
  }

  #runSlice(): void {
    this.#isScheduled = false;
    if (this.#isAccepting()) {
      // The next iteration shows whether more connections have arrived.
      this.#scheduleSlice();
      return;
    }
    this.#workedMs = 0;
    this.#measuredAtMs = this.#clock.monotonic();
    while (this.#hasCapacity()) {
      const source = this.#queue.next();
      if (source === undefined) return;
      this.#forget(source);
      if (!source.isReady) continue;
      source.handleNext();
      this.handled();
      if (source.isReady) this.add(source);
    }
    this.#scheduleIfNeeded();
  }
}

/** Each address has two keys, so that its clients with a session don't wait behind its new connections. */
const keyOf = ({ address, hasSession }: MessageSource): string => (hasSession ? address : `new ${address}`);
