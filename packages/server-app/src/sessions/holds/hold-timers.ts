import type { GrantView } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { errorCode, type Timer } from '@lic/interfaces';
import { type HeapItem, IndexedHeap } from '@lic/runtime/internal/collections';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { ActiveClock } from './active-clock.ts';
import type { EndingAges } from './ending-ages.ts';

export interface HoldTimersParts extends Pick<MemberContext, 'runtime' | 'logger' | 'ledger' | 'propose'> {
  readonly activeClock: ActiveClock;
  readonly endingAges: Pick<EndingAges, 'ageMs'>;
  /**
   * Called before a reclaim of the session is proposed. Until the outcome is known, none of the session's heartbeats
   * may be answered, not even one that is being confirmed (guarantee L2 Confirmed heartbeats).
   */
  readonly onReclaiming: (session: string) => void;
}

/** These limits ensure that many unresponsive sessions neither block the event loop nor delay requests. */
const holdLimits = {
  /** The maximum number of sessions that one run of the timer checks. */
  checksMax: 1_000,
  /** The maximum number of reclaims in flight. It is low because all their results are handled together. */
  reclaimsMax: 32,
  /** The pause before a failed reclaim is repeated, ms. */
  retryMs: 200,
  /** The shortest pause between two checks, ms, so that thousands of sessions are checked together. */
  pollMsMin: 200,
} as const;

/** How the log names a session, by the cause of its reclaim. */
const reclaimedSessions = {
  unresponsive: 'an unresponsive session',
  crashed: 'the session of an exited process',
} as const;

interface Due extends HeapItem {
  /** When the timer is due, in active time. */
  atMs: number;
}

/** The timer of a session, which is due when its shortest hold may have passed. */
interface Watch extends Due {
  readonly session: string;
  /** When the last message of its client arrived, in active time. */
  lastMessageMs: number;
  /** Whether a reclaim of the session is in flight. The timer is not in the heap meanwhile. */
  isReclaiming: boolean;
}

interface EndingWatch extends Due {
  readonly grant: string;
}

/**
 * Measures, for one term, how long each session has sent no message, and reclaims the session once its hold has passed
 * (guarantee L3 Hold). The holds of all sessions begin with the term. *Ending* grants are settled when their own
 * hold has passed, which may have begun in an earlier term.
 */
export class HoldTimers {
  readonly #parts: HoldTimersParts;
  readonly #startedMs: number;
  readonly #watches = new Map<string, Watch>();
  readonly #due = new IndexedHeap<Watch>(isDueBefore);
  readonly #endingDue = new IndexedHeap<EndingWatch>(isDueBefore);
  readonly #endings = new Map<string, EndingWatch>();
  /**
   * The sessions from before this term. They get their timers only when the shortest hold has passed, so that a
   * failover with many sessions is quick.
   */
  #inherited: IterableIterator<string> | undefined;
  readonly #inheritedDueMs: number;
  #reclaims = 0;
  #timer: Timer | undefined;
  #timerAtMs = Infinity;
  #isStopped = false;

  constructor(parts: HoldTimersParts) {
    const { activeClock, ledger } = parts;
    this.#parts = parts;
    this.#startedMs = activeClock.now();
    this.#inherited = ledger.summary().sessions > 0 ? ledger.sessionIds() : undefined;
    this.#inheritedDueMs = this.#startedMs + ledger.shortestHoldMs();
    for (const grant of ledger.endingGrants()) this.continueEnding(grant);
    this.#arm();
  }

  /** Notes that a message of the session has arrived. Does nothing for an unknown session. */
  received(session: string): void {
    const watch = this.#watches.get(session);
    if (watch === undefined) this.#begin(session, this.#parts.activeClock.now());
    else watch.lastMessageMs = this.#parts.activeClock.now();
  }

  /**
   * Whether a reclaim of the session is in flight. Until its outcome is known nothing may extend the session's lease.
   */
  isReclaiming(session: string): boolean {
    return this.#watches.get(session)?.isReclaiming === true;
  }

  /** How long the session has sent no message in this term, ms. */
  silentMs(session: string): number {
    return this.#parts.activeClock.now() - (this.#watches.get(session)?.lastMessageMs ?? this.#startedMs);
  }

  /** Starts the timer of a new session. */
  began(session: string): void {
    this.#begin(session, this.#parts.activeClock.now());
  }

  /** Called when the session's grants or queue entries have changed, since its shortest hold may be shorter now. */
  changed(session: string): void {
    const watch = this.#watches.get(session);
    if (watch === undefined) this.#begin(session, this.#startedMs);
    else this.#hasten(watch);
  }

  /** Removes the timer of a session that has ended. */
  ended(session: string): void {
    const watch = this.#watches.get(session);
    if (watch === undefined) return;
    this.#watches.delete(session);
    this.#due.delete(watch);
  }

  /**
   * Proposes, before it returns, to end what the session has with a hold of at most `holdMs`, although that hold has not
   * passed. Only for a session whose process has ended (guarantee L11 Crashed processes).
   */
  reclaimEarly(session: string, holdMs: number): void {
    this.changed(session);
    const watch = this.#watches.get(session);
    if (this.#isStopped || watch === undefined || watch.isReclaiming) return;
    this.#due.delete(watch);
    void this.#reclaim(watch, holdMs, 'crashed');
  }

  /**
   * Starts the reclaim timeout of an *ending* grant, which occupies its seats until it is acknowledged or the reclaim
   * timeout has passed.
   */
  watchEnding(grant: string, holdMs: number): void {
    const watch = this.#endings.get(grant) ?? { grant, atMs: 0, heapIndex: -1 };
    this.#endings.set(grant, watch);
    schedule(this.#endingDue, watch, this.#parts.activeClock.now() + holdMs);
    this.#arm();
  }

  /** Sets the timer of a grant that has been *ending* for a while to the rest of its hold. */
  continueEnding(grant: GrantView): void {
    const { ledger, endingAges } = this.#parts;
    this.watchEnding(grant.id, ledger.endingHoldMs(grant) - endingAges.ageMs(grant.id));
  }

  /** The rest of an *ending* grant's hold, ms. */
  endingLeftMs(grant: string): number {
    return Math.max(0, (this.#endings.get(grant)?.atMs ?? 0) - this.#parts.activeClock.now());
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #begin(session: string, lastMessageMs: number): void {
    const view = this.#parts.ledger.session(session);
    if (view === undefined) return;
    const watch: Watch = { session, lastMessageMs, isReclaiming: false, atMs: 0, heapIndex: -1 };
    this.#watches.set(session, watch);
    schedule(this.#due, watch, lastMessageMs + view.holdMsMin);
    this.#arm();
  }

  #hasten(watch: Watch): void {
    // The timer is set again when the reclaim is over.
    if (watch.isReclaiming) return;
    const view = this.#parts.ledger.session(watch.session);
    if (view === undefined) return;
    const dueMs = watch.lastMessageMs + view.holdMsMin;
    if (dueMs >= watch.atMs) return;
    schedule(this.#due, watch, dueMs);
    this.#arm();
  }

  #nextMs(): number {
    const endingMs = this.#endingDue.first()?.atMs ?? Infinity;
    // The timer is set again when one of the reclaims ends.
    if (this.#reclaims >= holdLimits.reclaimsMax) return endingMs;
    const inheritedMs = this.#inherited === undefined ? Infinity : this.#inheritedDueMs;
    return Math.min(this.#due.first()?.atMs ?? Infinity, inheritedMs, endingMs);
  }

  #arm(): void {
    if (this.#isStopped) return;
    const nextMs = this.#nextMs();
    if (nextMs >= this.#timerAtMs || nextMs === Infinity) return;
    this.#timer?.cancel();
    this.#timerAtMs = nextMs;
    const waitMs = Math.max(holdLimits.pollMsMin, nextMs - this.#parts.activeClock.now());
    this.#timer = this.#parts.runtime.setTimer(waitMs, () => this.#check(), { keepAlive: false });
  }

  #check(): void {
    this.#timerAtMs = Infinity;
    const nowMs = this.#parts.activeClock.now();
    this.#settleDue(nowMs);
    for (let checks = 0; checks < holdLimits.checksMax && this.#reclaims < holdLimits.reclaimsMax; checks++) {
      const watch = popDue(this.#due, nowMs);
      if (watch !== undefined) this.#checkSession(watch, nowMs);
      else if (!this.#takeInherited(nowMs)) break;
    }
    this.#arm();
  }

  #checkSession(watch: Watch, nowMs: number): void {
    const view = this.#parts.ledger.session(watch.session);
    if (view === undefined) {
      this.#watches.delete(watch.session);
      return;
    }
    const silentMs = nowMs - watch.lastMessageMs;
    if (silentMs < view.holdMsMin) schedule(this.#due, watch, watch.lastMessageMs + view.holdMsMin);
    else void this.#reclaim(watch, Math.floor(silentMs), 'unresponsive');
  }

  /**
   * Begins the timer of the next session from before the term that has sent no message since. Returns false if there is
   * none.
   */
  #takeInherited(nowMs: number): boolean {
    if (this.#inherited === undefined || nowMs < this.#inheritedDueMs) return false;
    const next = this.#inherited.next();
    if (next.done === true) this.#inherited = undefined;
    else if (!this.#watches.has(next.value)) this.#begin(next.value, this.#startedMs);
    return next.done !== true;
  }

  async #reclaim(watch: Watch, silentMs: number, cause: keyof typeof reclaimedSessions): Promise<void> {
    const { propose, logger, ledger, activeClock } = this.#parts;
    const { session } = watch;
    watch.isReclaiming = true;
    this.#reclaims++;
    this.#parts.onReclaiming(session);
    let notBeforeMs = activeClock.now() + holdLimits.pollMsMin;
    try {
      await propose({ kind: 'reclaim', session, silentMs });
      logger.info(`${reclaimedSessions[cause]} was reclaimed`, {
        session,
        ...(cause === 'unresponsive' && { silentMs }),
      });
    } catch (error) {
      logger.warn(`${reclaimedSessions[cause]} could not be reclaimed`, { session, code: errorCode(error) });
      notBeforeMs = activeClock.now() + holdLimits.retryMs;
    }
    this.#reclaims--;
    watch.isReclaiming = false;
    const view = ledger.session(session);
    if (view === undefined) this.#watches.delete(session);
    else schedule(this.#due, watch, Math.max(watch.lastMessageMs + view.holdMsMin, notBeforeMs));
    this.#arm();
  }

  #settleDue(nowMs: number): void {
    const grants: string[] = [];
    for (let watch = popDue(this.#endingDue, nowMs); watch !== undefined; watch = popDue(this.#endingDue, nowMs)) {
      this.#endings.delete(watch.grant);
      if (this.#parts.ledger.grant(watch.grant)?.state === 'ending') grants.push(watch.grant);
      if (grants.length === ledgerLimits.grantsPerCommandMax) break;
    }
    if (grants.length > 0) void this.#settle(grants);
  }

  async #settle(grants: readonly string[]): Promise<void> {
    try {
      await this.#parts.propose({ kind: 'settle', grants });
    } catch (error) {
      this.#parts.logger.warn('could not finalize ending grants', { grants: grants.length, code: errorCode(error) });
      for (const grant of grants) this.watchEnding(grant, holdLimits.retryMs);
    }
  }
}

function isDueBefore(a: Due, b: Due): boolean {
  return a.atMs < b.atMs;
}

/** Adds a timer to the heap, or moves it. */
function schedule<T extends Due>(heap: IndexedHeap<T>, timer: T, atMs: number): void {
  timer.atMs = atMs;
  heap.add(timer);
}

/** Removes and returns the earliest timer if it is due. */
function popDue<T extends Due>(heap: IndexedHeap<T>, nowMs: number): T | undefined {
  const first = heap.first();
  if (first === undefined || first.atMs > nowMs) return undefined;
  heap.delete(first);
  return first;
}
