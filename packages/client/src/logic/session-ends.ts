import type { EndReason } from '@lic/core';
import type { HandlerContext } from './handler-context.ts';
import { isSessionWanted } from './needs.ts';
import { idleSessionFraction } from './timing.ts';

/** Decides when a client leaves its session for a new one, and what becomes of that session's grants and calls. */
export class SessionEnds {
  readonly #context: HandlerContext;
  readonly #replaceSession: () => void;
  /** Since when the session has had only requests that it can't deliver, monotonic ms. */
  #leftoverSinceMs: number | null = null;

  /** `replaceSession` puts a new session into the context. */
  constructor(context: HandlerContext, replaceSession: () => void) {
    this.#context = context;
    this.#replaceSession = replaceSession;
  }

  /** Called after every input. */
  noteLeftover(): void {
    const { session, clocks } = this.#context;
    const isLeftover = !isSessionWanted(this.#context) && !session.requests.isEmpty && session.bound === null;
    this.#leftoverSinceMs = isLeftover ? (this.#leftoverSinceMs ?? clocks.monotonicMs) : null;
  }

  /**
   * When to abandon a session whose requests can't be delivered, monotonic ms. The servers may have ended and forgotten
   * it by then, and a repeated request must not open it a second time (guarantee Q1 Session).
   */
  deadlineMs(defaultLeaseMs: number): number {
    return Math.min(this.#leftoverSinceMs ?? Infinity, this.#context.session.requests.openingSinceMs) + defaultLeaseMs;
  }

  /** Replaces a session without grants that the servers may have ended. Opening a new one is cheaper than a resume. */
  leaveIdle(defaultLeaseMs: number): void {
    const { session, clocks } = this.#context;
    if (isSessionWanted(this.#context) || !session.requests.isEmpty || session.requests.isUnused) return;
    const idleMs = clocks.monotonicMs - session.holdings.confirmedMs;
    if (session.bound === null || idleMs > idleSessionFraction * defaultLeaseMs) this.#replaceSession();
  }

  /** Ends the session's grants and checkins, and moves its checkouts to a new session. */
  end(reason: EndReason): void {
    const { session, checkouts, checkins, sessionless, clocks } = this.#context;
    for (const holding of session.holdings.all()) session.holdings.end(holding, reason);
    for (const { body, call } of session.requests.all()) {
      if (body.t !== 'checkin' || call === null) continue;
      if (reason === 'superseded') checkins.unknown(call);
      else checkins.done(call);
    }
    this.#replaceSession();
    for (const borrow of checkouts.moveTo(this.#context.session, clocks.monotonicMs))
      sessionless.sendAndForget({ t: 'return', borrow }, clocks.monotonicMs);
  }
}
