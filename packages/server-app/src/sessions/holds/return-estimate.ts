import type { Ledger } from '@lic/core';
import type { Runtime } from '@lic/interfaces';
import { limits } from '@lic/overload';
import type { WelcomeMessage } from '@lic/protocol';
import type { SessionTable } from '../table/session-table.ts';

/** What clients are told for the loss of their server. A time is left out while the clients are too few to need it. */
export type ReturnTimes = Pick<WelcomeMessage['settings'], 'returnOverMs' | 'spreadOverMs'>;

interface ReturnEstimateParts {
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly ledger: { summary(): Pick<ReturnType<Ledger['summary']>, 'sessions'> };
  readonly table: Pick<SessionTable, 'settled' | 'returnMsWith'>;
  /** The default lease, ms. */
  readonly leaseMs: number;
}

/**
 * Estimates, for one term, how long all clients need to reconnect (guarantee B4 Gradual reconnects). Those that have yet
 * to return from the previous leader count too.
 */
export class ReturnEstimate {
  readonly #parts: ReturnEstimateParts;
  readonly #startedMs: number;
  readonly #inheritedSessions: number;

  constructor(parts: ReturnEstimateParts) {
    this.#parts = parts;
    this.#startedMs = parts.runtime.monotonic();
    this.#inheritedSessions = parts.ledger.summary().sessions;
  }

  get times(): ReturnTimes {
    const { spreadMsMin, spreadFactor, announcedMsMin } = limits.storm;
    const returnMs = Math.round(this.#parts.table.returnMsWith(this.#absentSessions));
    if (returnMs < spreadMsMin) return {};
    const spreadOverMs = spreadFactor * returnMs;
    return returnMs < announcedMsMin ? { spreadOverMs } : { returnOverMs: returnMs, spreadOverMs };
  }

  /** Whether holders may still be delaying their return. That ends in time, since dead clients never return. */
  get isAwaitingHolders(): boolean {
    const { runtime, leaseMs } = this.#parts;
    const { spreadOverMs } = this.times;
    if (spreadOverMs === undefined || this.#absentSessions === 0) return false;
    // A holder notices a frozen leader only after its next heartbeat, and begins its delay then.
    return runtime.monotonic() - this.#startedMs < spreadOverMs + leaseMs / 2;
  }

  /** At most as many as the term began with, so that clients can't raise the estimate by abandoning sessions. */
  get #absentSessions(): number {
    const { ledger, table } = this.#parts;
    return Math.max(0, Math.min(this.#inheritedSessions, ledger.summary().sessions - table.settled));
  }
}
