import type { AssignableView, Ledger, LedgerEvent } from '@lic/core';
import type { AssignmentPlanner, Presence, QueueViews } from '@lic/core/internal/ledger';
import { errorCode, type Timer } from '@lic/interfaces';
import { limits } from '@lic/overload';
import type { SignerGuard } from '../../cluster/license/signer-guard.ts';
import type { MemberContext } from '../../cluster/replica/context.ts';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import type { SessionTable } from '../table/session-table.ts';

export interface SeatAssignerParts
  extends Pick<MemberContext, 'runtime' | 'logger' | 'propose' | 'isHalted' | 'isOverloaded' | 'ruleChanges'> {
  readonly ledger: Pick<Ledger, 'queueNameOf' | 'summary'> & QueueViews;
  readonly clock: Pick<MemberContext['clock'], 'stampMs'>;
  readonly signerGuard: Pick<SignerGuard, 'admits'>;
  readonly table: SessionTable;
}

/**
 * How long a new leader waits for the head of a queue to resume before it serves the next entry, ms
 * (guarantee Q3 Queue order).
 */
const headResumeMs = 1_000;
const retryMs = 100;

/** The resumes of a session that are in flight. */
interface Resumes {
  count: number;
  /** The entries whose seats are kept until the resumes are over, since only then is the session's epoch known. */
  readonly deferred: string[];
}

/** The assignments of a session that are in flight. */
interface Assignments {
  readonly count: number;
  /** The session's connection when the newest was proposed. Assignments for an earlier one are rejected. */
  readonly link: ClientLink | undefined;
}

/**
 * Assigns freed seats to queued checkouts, with one command each, and without waiting for earlier ones to commit. The
 * ledger checks again whether the checkout can be granted.
 */
export class SeatAssigner {
  readonly #parts: SeatAssignerParts;
  readonly #planner: AssignmentPlanner;
  /** By session. */
  readonly #assigning = new Map<string, Assignments>();
  /** By session. */
  readonly #resuming = new Map<string, Resumes>();
  /** For each feature, the number of checkouts in flight that may wait. A later checkout must not overtake them. */
  readonly #entering = new Map<string, number>();
  #inFlight = 0;
  #awaitingRetry = 0;
  #timer: Timer | undefined;
  #haltedTimer: Timer | undefined;
  #isHeadAwaited = true;
  #isStopped = false;

  constructor(parts: SeatAssignerParts) {
    this.#parts = parts;
    this.#planner = parts.ledger.planAssignments((session) => this.#presenceOf(session));
    this.#awaitHead(limits.storm.graceMsMax);
  }

  /**
   * Gives the head of each queue time to resume. The wait is extended while the server is overloaded, since that
   * client's resume may be among the unread messages.
   */
  #awaitHead(leftMs: number): void {
    const check = (): void => {
      this.#isHeadAwaited = leftMs > headResumeMs && this.#parts.isOverloaded();
      if (this.#isHeadAwaited) this.#awaitHead(leftMs - headResumeMs);
      else this.#serve();
    };
    this.#timer = this.#parts.runtime.setTimer(headResumeMs, check, { keepAlive: false });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#haltedTimer?.cancel();
  }

  /** Calls `propose` for a checkout that may join the queue of this feature. */
  whileEntering<Result>(feature: string, propose: () => Promise<Result>): Promise<Result> {
    this.#entering.set(feature, (this.#entering.get(feature) ?? 0) + 1);
    return propose().finally(() => {
      const left = (this.#entering.get(feature) ?? 0) - 1;
      if (left > 0) this.#entering.set(feature, left);
      else this.#entering.delete(feature);
    });
  }

  /** Calls `resume`, which may bind the session. Its entries are not overtaken meanwhile. */
  async whileResuming(session: string, resume: () => Promise<void>): Promise<void> {
    const resumes = this.#resuming.get(session) ?? { count: 0, deferred: [] };
    resumes.count++;
    this.#resuming.set(session, resumes);
    this.#planner.returned(session);
    try {
      await resume();
    } finally {
      resumes.count--;
      if (resumes.count === 0) this.#resuming.delete(session);
      for (const entry of resumes.deferred.splice(0)) this.#planner.release(entry);
      this.#serve();
    }
  }

  /** Called when a session was bound. */
  bound(session: string): void {
    this.#planner.returned(session);
    this.#serve();
  }

  /** Called with the events of each command. One without events may free seats too, such as a raise of the version. */
  applied(events: readonly LedgerEvent[]): void {
    for (const event of events) {
      if (event.kind === 'unqueued') this.#planner.release(event.entry.id);
      else if (event.kind === 'granted' && event.place !== undefined) this.#planner.release(event.place);
    }
    this.#serve();
  }

  /** Whether a new checkout may overtake the queue of the feature, because no queued checkout can be served now. */
  mayPass(feature: string): boolean {
    const { ledger } = this.#parts;
    if (this.#isHeadAwaited || ledger.summary().queued === 0 || !this.#planner.isAbandoned(feature)) return false;
    // Features that share pools have one queue.
    const name = ledger.queueNameOf(feature);
    for (const other of this.#entering.keys()) if (ledger.queueNameOf(other) === name) return false;
    return true;
  }

  /** The connection for which a seat is being assigned to this session. It may have ended meanwhile. */
  linkBeingServed(session: string): ClientLink | undefined {
    return this.#assigning.get(session)?.link;
  }

  /** Whether free seats may have to wait for more than the commit of their assignment. For checks of invariants. */
  get isDelayed(): boolean {
    const isWaiting = this.#isHeadAwaited || this.#resuming.size > 0 || this.#awaitingRetry > 0;
    return isWaiting || this.#parts.isHalted() || this.#areTermsChanging();
  }

  #serve(): void {
    const { ledger, isHalted } = this.#parts;
    if (this.#isStopped || ledger.summary().queued === 0) return;
    if (isHalted()) {
      this.#serveAfterHalt();
      return;
    }
    const countMax = limits.messages.assignmentsInFlightMax - this.#inFlight - this.#awaitingRetry;
    const entries = this.#planner.next({ countMax, areTermsChanging: this.#areTermsChanging() });
    for (const entry of entries) {
      const resumes = this.#resuming.get(entry.session);
      if (resumes === undefined) void this.#assign(entry);
      else resumes.deferred.push(entry.id);
    }
  }

  #areTermsChanging(): boolean {
    const { ruleChanges, clock } = this.#parts;
    return ruleChanges.areInFlight || this.#planner.isPoolChangeNear(clock.stampMs());
  }

  #serveAfterHalt(): void {
    const check = (): void => {
      this.#haltedTimer = undefined;
      this.#serve();
    };
    this.#haltedTimer ??= this.#parts.runtime.setTimer(headResumeMs, check, { keepAlive: false });
  }

  #presenceOf(session: string): Presence {
    const binding = this.#parts.table.bindingOf(session);
    if (binding !== undefined && this.#parts.signerGuard.admits(binding.link)) return 'present';
    if (this.#isHeadAwaited) return 'awaited';
    return this.#resuming.has(session) ? 'present' : 'absent';
  }

  async #assign(entry: AssignableView): Promise<void> {
    const { propose, table, logger } = this.#parts;
    const binding = table.bindingOf(entry.session);
    const epoch = binding?.epoch ?? 0;
    const from = entry.pool === undefined ? {} : { pool: entry.pool };
    this.#countAssignment(entry.session, 1, binding?.link);
    try {
      await propose({ kind: 'assign', entry: entry.id, epoch, ...from });
    } catch (error) {
      logger.debug('a freed seat could not be assigned', { entry: entry.id, code: errorCode(error) });
      this.#retryLater(entry.id);
      return;
    } finally {
      this.#countAssignment(entry.session, -1, this.linkBeingServed(entry.session));
    }
    this.#planner.release(entry.id);
    this.#serve();
  }

  /** The entry's seats are kept for it until the next attempt. */
  #retryLater(entry: string): void {
    const retry = (): void => {
      this.#awaitingRetry--;
      this.#planner.release(entry);
      this.#serve();
    };
    this.#awaitingRetry++;
    this.#parts.runtime.setTimer(retryMs, retry, { keepAlive: false });
  }

  #countAssignment(session: string, change: 1 | -1, link: ClientLink | undefined): void {
    this.#inFlight += change;
    const count = (this.#assigning.get(session)?.count ?? 0) + change;
    if (count === 0) this.#assigning.delete(session);
    else this.#assigning.set(session, { count, link });
  }
}
