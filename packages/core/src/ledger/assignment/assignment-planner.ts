import { partsOf } from '../bookings/joint-bookings.ts';
import { serialOf } from '../contract/public-ids.ts';
import type { AssignableView, QueueView } from '../contract/views.ts';
import { isAllClosed } from '../pools/closed-pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { viewQueuedCheckout } from '../state/record-views.ts';
import { isAdmitted } from '../state/records.ts';
import { AssignmentSearch, namesPool } from './assignment-search.ts';
import { Lanes } from './lanes.ts';
import { type Assignment, PendingAssignments } from './pending-assignments.ts';

/**
 * How a session's queue entries are treated. `present`: they are served. `awaited`: they are not served, and nothing
 * passes them. `absent`: they keep their positions, and are skipped until {@link AssignmentPlanner.returned}.
 */
export type Presence = 'present' | 'awaited' | 'absent';

/** What only the leader knows about the commands that it would propose now. */
export interface PlanOptions {
  /** The most assignments to return. */
  readonly countMax: number;
  /** Whether free seats may be gone when these commands are applied, as after a new license or policy. */
  readonly areTermsChanging: boolean;
}

/** The ledger's views for the servers that serve and list the queues. */
export interface QueueViews {
  planAssignments(presenceOf: (session: string) => Presence): AssignmentPlanner;
  /** Iterates lazily, by arrival, over the entries of all queues whose ids have a higher number. */
  queuedAbove(number: number): IterableIterator<QueueView>;
}

/** A command may get its time later than it is chosen, if proposals are held back. */
const poolChangeMarginMs = 1_000;

/**
 * Chooses the queue entries that a leader serves, and remembers the assignments in flight. It changes nothing in the
 * ledger. A call costs O(log n) for each entry that has arrived or is returned, and looks at the first entry of each
 * lane that could get a free seat. Only a change of the license or the policy makes it read all entries again.
 */
export class AssignmentPlanner {
  readonly #currentState: () => LedgerState;
  readonly #presenceOf: (session: string) => Presence;
  #index: Index | undefined;

  /** @param currentState A restored snapshot replaces the state. */
  constructor(currentState: () => LedgerState, presenceOf: (session: string) => Presence) {
    this.#currentState = currentState;
    this.#presenceOf = presenceOf;
  }

  /**
   * The entries that can be served besides those that were returned earlier, in the order in which they must be
   * proposed. Their seats count as taken until {@link AssignmentPlanner.release}.
   */
  next({ countMax, areTermsChanging }: PlanOptions): readonly AssignableView[] {
    const { state, lanes, pending } = this.#updatedIndex();
    if (isAllClosed(state)) return [];
    const search = new AssignmentSearch({
      state,
      lanes,
      pending,
      isAwaited: (session) => this.#presenceOf(session) === 'awaited',
      areTermsChanging,
    });
    return search.run(countMax).map((assignment) => viewAssignment(state, assignment));
  }

  /**
   * Must be called when an entry has left its queue, before any other call, and when its assignment has failed. In the
   * second case, the entry waits at its position again.
   */
  release(entry: string): void {
    const serial = serialOf('q', entry);
    const { state, lanes, pending } = this.#updatedIndex();
    if (state.queuedCheckouts.get(serial) === undefined) lanes.delete(serial);
    for (const one of pending.delete(serial)) if (one.isLive) lanes.add(one);
  }

  /** Must be called when a session is not absent any more. */
  returned(session: string): void {
    this.#index?.lanes.returned(session);
  }

  /** Whether the feature's queue has entries, but only of absent sessions, and none that is being served. */
  isAbandoned(feature: string): boolean {
    const { state, lanes, pending } = this.#updatedIndex();
    const queue = state.features.get(feature)?.queue;
    if (queue === undefined || queue.checkouts.length === 0 || pending.hasAnyIn(queue)) return false;
    for (const lane of lanes.of(queue)) if (lanes.firstOf(lane) !== undefined) return false;
    return true;
  }

  /** Whether a pool may begin or expire before a command of this license time is applied. */
  isPoolChangeNear(nowMs: number): boolean {
    return nowMs + poolChangeMarginMs >= this.#currentState().nextPoolChangeMs;
  }

  #updatedIndex(): Index {
    const state = this.#currentState();
    if (this.#index?.state !== state || this.#index.revision !== state.queueRevision)
      this.#index = this.#emptyIndex(state);
    const index = this.#index;
    if (index.serial === state.serial) return index;
    const entries = state.queuedCheckouts;
    for (let entry = entries.after(index.serial); entry !== undefined; entry = entries.after(entry.serial))
      if (entry.limitAt === undefined && !isAdmitted(entry) && !index.pending.has(entry)) index.lanes.add(entry);
    for (const entry of state.admitted.lastWhile(({ turn }) => turn > index.serial))
      if (!index.pending.has(entry)) index.lanes.add(entry);
    index.serial = state.serial;
    return index;
  }

  /** The seats of assignments that were chosen under other terms are unknown, so these become exclusive. */
  #emptyIndex(state: LedgerState): Index {
    const pending = new PendingAssignments(state);
    for (const serial of this.#index?.pending.serials() ?? []) {
      const entry = state.queuedCheckouts.get(serial);
      if (entry !== undefined) pending.add({ entries: partsOf(entry), parts: [], isExclusive: true });
    }
    const lanes = new Lanes(state, (session) => this.#presenceOf(session) === 'absent');
    return { state, revision: state.queueRevision, serial: 0, lanes, pending };
  }
}

/** The queue entries under one license and policy. */
interface Index {
  readonly state: LedgerState;
  readonly revision: number;
  /** The entries up to this serial were added. */
  serial: number;
  readonly lanes: Lanes;
  readonly pending: PendingAssignments;
}

function viewAssignment(state: LedgerState, { entries, parts }: Assignment): AssignableView {
  const entry = entries[0]!;
  const view = viewQueuedCheckout(entry);
  return namesPool(state, entry) ? { ...view, pool: parts[0]!.source.pool.serial } : view;
}
