import { type HeapItem, IndexedHeap } from '@lic/runtime/internal/collections';
import { isJoint, partsOf } from '../bookings/joint-bookings.ts';
import { isOwnReserved } from '../checkout/seat-search.ts';
import { seatsForAll, unofferedSeats } from '../checkout/serve-queue.ts';
import { usableSeatsVersion } from '../contract/ledger-versions.ts';
import { openSourcesFor } from '../policy/access.ts';
import type { Part } from '../pools/claims.ts';
import { hasRoom } from '../pools/free-seats.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { compareQueued, type Pool, type Queue, type QueuedCheckout, type Source } from '../state/records.ts';
import { isEarlier, type Lane, type Lanes } from './lanes.ts';
import type { Assignment, PendingAssignments } from './pending-assignments.ts';

export interface AssignmentSearchParts {
  readonly state: LedgerState;
  readonly lanes: Lanes;
  readonly pending: PendingAssignments;
  /** Whether nothing may pass this session's entries, although they can't be served yet. */
  readonly isAwaited: (session: string) => boolean;
  /** Whether the pools or the rules may change before an assignment that is proposed now is applied. */
  readonly areTermsChanging: boolean;
}

/** The first entry of a lane. */
interface Head extends HeapItem {
  readonly entry: QueuedCheckout;
  readonly lane: Lane;
}

/**
 * One walk through the queues in their order, which finds the entries that free seats can serve (guarantee Q3 Queue
 * order). An entry that needs more seats blocks all later entries that could take them, so that a large request does not
 * starve. Entries that need other pools pass it.
 *
 * The ledger does not check the order when it applies an `assign`, and any one of them may fail. So each assignment
 * counts only on seats that the earlier ones leave, and the seats of a failed one stay free for its entry.
 */
export class AssignmentSearch {
  readonly #parts: AssignmentSearchParts;
  readonly #heads = new IndexedHeap<Head>(isEarlier);
  /** Pools that an earlier entry waits for. Later entries may take only their own reserved seats from them. */
  readonly #kept = new Set<Pool>();
  /** Queues in which no further entry may be served. */
  readonly #stopped = new Set<Queue>();

  constructor(parts: AssignmentSearchParts) {
    this.#parts = parts;
  }

  /** Finds up to `countMax` assignments, and makes them pending. */
  run(countMax: number): readonly Assignment[] {
    const { state, lanes, pending } = this.#parts;
    return pending.whileApplied(() => {
      for (const queue of state.queued)
        if (this.#mayServe(queue)) for (const lane of lanes.of(queue)) this.#addHead(lane);
      const found: Assignment[] = [];
      for (let head = this.#heads.first(); head !== undefined && found.length < countMax; head = this.#heads.first()) {
        this.#heads.delete(head);
        const assignment = this.#mayServe(head.lane.queue) ? this.#examine(head) : undefined;
        if (assignment !== undefined) found.push(assignment);
      }
      return found;
    });
  }

  #addHead(lane: Lane): void {
    const entry = this.#parts.lanes.firstOf(lane);
    if (entry !== undefined) this.#heads.add({ entry, lane, heapIndex: -1 });
  }

  #mayServe(queue: Queue): boolean {
    const { state, pending } = this.#parts;
    if (this.#stopped.has(queue) || pending.hasExclusiveIn(queue)) return false;
    return hasRoom(queue.pools.filter((pool) => !this.#kept.has(pool) || hasUnusedReservation(state, pool)));
  }

  /** If the entry has to wait, the rest of its lane is not examined. */
  #examine({ entry, lane }: Head): Assignment | undefined {
    const { state, lanes, pending, isAwaited } = this.#parts;
    if (isAwaited(entry.session.id)) {
      this.#stopped.add(lane.queue);
      return undefined;
    }
    // A part of a booking is pending once its first part is.
    const needsNoSeat =
      pending.has(entry) ||
      state.isDue(entry.untilMs, entry.serial) ||
      pending.addSharer(entry, openSourcesFor(state, entry));
    if (needsNoSeat) {
      lanes.delete(entry.serial);
      this.#addHead(lane);
      return undefined;
    }
    const parts = isJoint(entry) ? this.#seatsForBooking(entry) : this.#seatsForCheckout(entry);
    const assignment = parts && this.#assign(partsOf(entry), parts);
    if (assignment !== undefined) this.#addHead(lane);
    return assignment;
  }

  /** An exclusive assignment waits until the earlier ones are over, and nothing passes it meanwhile. */
  #assign(entries: readonly QueuedCheckout[], parts: readonly Part[]): Assignment | undefined {
    const { state, lanes, pending, areTermsChanging } = this.#parts;
    const isExclusive = areTermsChanging || mayTakeOtherSeats(state, entries, parts);
    const queues = entries.map(({ feature }) => feature.queue);
    if (queues.some((queue) => (isExclusive ? pending.hasAnyIn(queue) : pending.hasExclusiveIn(queue)))) {
      for (const queue of queues) this.#stopped.add(queue);
      return undefined;
    }
    const assignment = { entries, parts, isExclusive };
    for (const { serial } of entries) lanes.delete(serial);
    pending.add(assignment);
    return assignment;
  }

  #seatsForCheckout(entry: QueuedCheckout): readonly Part[] | undefined {
    const { state } = this.#parts;
    const sources = openSourcesFor(state, entry);
    const unkept = sources.filter(({ pool }) => !this.#kept.has(pool));
    const part = unofferedSeats(state, unkept, entry) ?? reservedSeats(state, sources, entry);
    if (part !== undefined) return [part];
    for (const { pool } of unkept) if (pool.awaitedBy.has(entry)) this.#kept.add(pool);
    return undefined;
  }

  /**
   * Seats for all parts of a booking, if this is its first part and none would pass a checkout that waits for its pools.
   * Earlier bookings of several features are protected by the seats that they keep.
   */
  #seatsForBooking(entry: QueuedCheckout): readonly Part[] | undefined {
    if (entry.featuresToBook[0] !== entry.feature.name) return undefined;
    const entries = partsOf(entry);
    return entries.some((part) => this.#hasRival(part)) ? undefined : seatsForAll(this.#parts.state, entries);
  }

  #hasRival(part: QueuedCheckout): boolean {
    const { state, lanes } = this.#parts;
    const pools = openSourcesFor(state, part).map(({ pool }) => pool);
    return [...lanes.of(part.feature.queue)].some((lane) => {
      const other = lanes.firstOf(lane);
      if (other === undefined || compareQueued(other, part) >= 0) return false;
      return openSourcesFor(state, other).some(({ pool }) => pools.includes(pool) && pool.awaitedBy.has(other));
    });
  }
}

/** Whether `assign` has to name the entry's pool, since seats of another one may be kept for an earlier entry. */
export function namesPool({ version }: LedgerState, { feature: { sources } }: QueuedCheckout): boolean {
  return sources.some(({ covered }) => covered !== undefined) || (sources.length > 1 && version >= usableSeatsVersion);
}

/**
 * Whether the command would take other seats if more were free when it is applied. An entry that gets a part of its
 * count takes as many as it finds, and the ledger chooses the pool unless the command names it.
 */
function mayTakeOtherSeats(state: LedgerState, entries: readonly QueuedCheckout[], parts: readonly Part[]): boolean {
  return entries.some((entry, at) => {
    const isPoolFixed = (at === 0 && namesPool(state, entry)) || openSourcesFor(state, entry).length === 1;
    return parts[at]!.count < entry.count || !isPoolFixed;
  });
}

/** Seats that are reserved for the entry, so that no earlier entry waits for them. */
function reservedSeats(state: LedgerState, sources: readonly Source[], entry: QueuedCheckout): Part | undefined {
  for (const source of sources) {
    const part = hasUnusedReservation(state, source.pool) ? unofferedSeats(state, [source], entry) : undefined;
    if (part !== undefined && isOwnReserved(state, part, entry)) return part;
  }
  return undefined;
}

function hasUnusedReservation({ policy }: LedgerState, { featureName }: Pool): boolean {
  return policy !== undefined && policy.of(featureName).reservations.kept > 0;
}
