import type { IndexedHeap } from '@lic/interfaces';
import type { Version } from '../../license/feature-versions.ts';
import type { SharingField } from '../../license/sharing.ts';
import type { RecordTable } from '../collections/record-table.ts';
import type { EndReason } from '../contract/end-reasons.ts';
import type { CoveredFeature, NamedTerms, Origin, PoolPart, ReturnLimit, Units } from './pool-terms.ts';
import type { kinds, RecordBase } from './record-kinds.ts';
import type { Consumption, DeniedCheckout, EndedSession, Meter } from './standalone-records.ts';

/** A feature by name, with the pools that serve it and its queue. Derived, so not a record. */
export interface Feature {
  readonly name: string;
  /** The licensed pools of its own seats, lowest version first. */
  pools: Pool[];
  /** Its sources in the order of use: its own seats, then suites, then tokens, each by version. */
  sources: Source[];
  /** Shared with all features that the same pool can serve. */
  queue: Queue;
  /** Number of queued checkouts for this feature. */
  queued: number;
}

/** The queue of a feature, or of several that have pools in common. Derived. */
export interface Queue {
  /** The first of its features by name. */
  readonly name: string;
  /** By priority, then serial: first come, first served. */
  readonly checkouts: QueuedCheckout[];
  /** All pools that can serve its features. */
  readonly pools: Pool[];
  /** A pool expired or shrank, so there may be checkouts that nothing can serve any more. */
  mayHaveStranded: boolean;
}

/** A pool that can serve a feature. */
export interface Source {
  readonly pool: Pool;
  /** Undefined if the pool is the feature's own. */
  readonly covered: CoveredFeature | undefined;
  /** The next lower version of the feature that the same pool covers. It may cost fewer seats. */
  readonly lower: Version | undefined;
}

/** The seats of one version of a feature. Everything under "derived" follows from the license and the grants. */
export interface Pool extends RecordBase {
  readonly kind: typeof kinds.pool;
  readonly featureName: string;
  version: Version;
  /** No longer licensed, but some of its grants have not ended. */
  isRemoved: boolean;
  // Derived.
  /** Infinity if uncounted. 0 for a removed pool, and for a metered pool, which has no seats. */
  count: number;
  /** The units of a metered pool. Undefined for a pool with seats. */
  units: Units | undefined;
  /** Seats above the count that may be taken, too. */
  overdraft: number;
  /** The policy's limit for the overdraft. */
  overdraftMax: number;
  /** The licensed seats and periods: one part for each file of a set that names the pool. */
  parts: readonly PoolPart[];
  /** Some part is in force, so seats can be taken. */
  isUsable: boolean;
  /** Some part has expired and none is in force, so grants end. */
  isOver: boolean;
  /** When the last part expires, without its grace period. Infinity: permanent. */
  expiresAtMs: number;
  /** Releases from this time on are not covered. Infinity: all are covered. */
  supportEndMs: number;
  /** The fields that users of one shared seat have in common; empty: seats are not shared. */
  sharedBy: readonly SharingField[];
  /** The maximum number of sharers of a seat; 0: unlimited. */
  sharersMax: number;
  /** How long a seat stays taken after it was given back. */
  lingerMs: number;
  /** The minimum time for which a seat stays taken. */
  minimumMs: number;
  /** The users of the seats, if the license names them. */
  names: NamedSeats;
  /** Holders of shared or lingering seats, and queued checkouts that could use them, by `holderKey`. */
  readonly holders: Map<string, Holder>;
  /** The license's data for the product, if any. */
  vendorData: string | undefined;
  /** The limits for borrowing. Undefined if it is not allowed. */
  borrow: { readonly longestMs: number; readonly countMax: number } | undefined;
  /** Undefined: borrowed seats can be returned at any time. */
  returnLimit: ReturnLimit | undefined;
  /** Borrow records of the pool, and their seats. */
  borrows: number;
  borrowed: number;
  /** Seats that bookings hold and no checkout uses. */
  booked: number;
  /** Lingering records of the pool. */
  lingers: number;
  /** Known times at which seats of the pool will be free, the earliest first. */
  readonly knownEnds: IndexedHeap<KnownEnd>;
  leaseMs: number;
  holdMs: number;
  endsOnDisconnect: boolean;
  inUse: number;
  grants: number;
  /** Number of grants that were taken for another feature, which may be unlicensed by now. */
  coveredGrants: number;
  /** Oldest first. */
  firstGrant: Grant | undefined;
  lastGrant: Grant | undefined;
  /** Its borrows, oldest first. */
  firstBorrow: Borrow | undefined;
  lastBorrow: Borrow | undefined;
  /** The first grant that may be unlicensed and not yet *ending*; undefined: there is none. */
  sweepFrom: Grant | undefined;
  /** The other features that its seats can serve, by `coveredKey`. */
  covered: ReadonlyMap<string, CoveredFeature>;
  /** Its seats are tokens: features take different numbers of them. */
  isOfTokens: boolean;
  /** Number of queued checkouts that it could serve. */
  waiting: number;
  /** Those of them that are parts of a booking of several features, each with the seats that it would take. */
  readonly jointWaiting: Map<QueuedCheckout, number>;
}

/** The bookings and queue entries under the hash of one key, each oldest first. Derived. */
export interface BookingKey {
  readonly grants: Grant[];
  readonly waiting: QueuedCheckout[];
}

/** The named seats of a pool. Derived, except for the seats themselves. */
export interface NamedSeats {
  /** Undefined if the license does not name users. Earlier assignments are still remembered. */
  terms: NamedTerms | undefined;
  readonly seats: RecordTable<NamedSeat>;
  readonly byUser: Map<string, NamedSeat>;
  /** Seats that an administrator has freed and that are not reassigned yet. */
  readonly freed: RecordTable<NamedSeat>;
  /** Shares whose seats were reassigned to other users. Some may have ended since. */
  readonly leaving: Set<number>;
  /** The license time of the latest change, and the number of changes in its period up to and including it. */
  changedMs: number;
  changes: number;
}

/**
 * A seat that belongs to one user. It is deleted only to join another seat of that user, so that neither freeing it nor
 * loading another license evades the limit of changes.
 */
export interface NamedSeat extends RecordBase {
  readonly kind: typeof kinds.namedSeat;
  pool: Pool;
  /** The version of its first pool, while a reload has moved it to another one. */
  origin?: Version | undefined;
  /** The seat's user or, if the seat is free, its last user. */
  user: string;
  /** The license time at which the seat was assigned to this user. */
  sinceMs: number;
  /** The number of the change, within its period, that gave the seat to this user; 0: the seat had no previous user. */
  change: number;
  isFree: boolean;
  /** The serial of the previous user's share, which has to end before this user can use the seat; 0: there was none. */
  leaving: number;
}

/** The shares, lingering seats and queued checkouts under one `holderKey` of a pool. Derived. */
export interface Holder {
  /** Shares that have room, the oldest first. */
  readonly open: IndexedHeap<Share>;
  shares: number;
  /** Oldest first. */
  readonly lingers: Linger[];
  /** The total of the lingering seats. */
  lingering: number;
  /** Queue entries that could use its seats, oldest first. */
  readonly waiting: QueuedCheckout[];
}

/** Seats that several grants use together. Derived from the grants that refer to it. */
export interface Share {
  /** The serial of its first grant. */
  readonly serial: number;
  readonly key: string;
  /** 0: any number. */
  readonly sharersMax: number;
  sharers: number;
  /** The number of sharers for each requested count. There are few distinct counts. */
  readonly counts: { readonly count: number; users: number }[];
  /** The count of its largest sharer. */
  seats: number;
  heapIndex: number;
}

/** A time at which seats will be free, whatever their holder does. */
export interface KnownEnd {
  readonly untilMs: number;
  readonly serial: number;
  heapIndex: number;
}

/** Seats that stay taken for a while after their checkin. */
export interface Linger extends RecordBase {
  readonly kind: typeof kinds.linger;
  pool: Pool;
  /** The serial of the grant that held them. */
  readonly grant: number;
  readonly key: string;
  readonly user: string;
  readonly host: string;
  /** Decreases when the holder takes some of them again. */
  count: number;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The key hash of the booking to which the seats return. */
  booking: string | undefined;
  // Derived.
  heapIndex: number;
  readonly inPool: KnownEnd;
}

/** Seats that are taken until a certain time, without heartbeats. */
export interface Borrow extends RecordBase {
  readonly kind: typeof kinds.borrow;
  pool: Pool;
  /** Set while a reload has moved the seats to another version. */
  origin?: Origin | undefined;
  /** The client's own id, which is never shown to others. */
  readonly id: string;
  /** Copied from the session and the borrow request, for the rules of the policy. */
  readonly user: string;
  readonly host: string;
  readonly project: string;
  readonly product: string;
  readonly display: string;
  readonly address: string;
  /** Seats of the pool. */
  readonly count: number;
  /** The feature that the seats were borrowed as. Undefined for the pool's own feature. */
  covered: CoveredFeature | undefined;
  /** The named user's share. Undefined if the seats are not shared. */
  share: Share | undefined;
  readonly sinceMs: number;
  /** License time at which the borrow expires. */
  readonly untilMs: number;
  /** License time at which its seats are free. */
  readonly freeMs: number;
  /**
   * The pool's limit on early returns at the time of the borrow. It applies while the pool has no limit, so that a
   * reload can't lift it.
   */
  readonly returnLimit: ReturnLimit | undefined;
  // Derived; neighbours in the pool.
  heapIndex: number;
  readonly inPool: KnownEnd;
  previous: Borrow | undefined;
  next: Borrow | undefined;
}

/** One client instance. */
export interface Session extends RecordBase {
  readonly kind: typeof kinds.session;
  readonly id: string;
  readonly secretHash: string;
  readonly user: string;
  readonly host: string;
  /** The project and the product that the client reports; '' if it reports none. */
  readonly project: string;
  readonly product: string;
  /** The epoch of the newest connection. */
  epoch: number;
  /** The lowest epoch that any attempt of the last epoch-raising request received. */
  epochFloor: number;
  /** The attempt of sequence 1 that was answered last. */
  openAttempt: number;
  /** The newest accepted resume; '' before the first. */
  resumeRequest: string;
  resumeAttempt: number;
  lastSeq: number;
  awaited: number;
  /** The latest resume has reported the ends up to this serial. */
  reportedSerial: number;
  // Derived.
  /** The outcome of each remembered sequence number. */
  readonly outcomes: Outcomes;
  grants: number;
  queued: number;
  results: number;
  /** Number of results that have not been reported to the client yet. */
  unreported: number;
  firstResult: Result | undefined;
  lastResult: Result | undefined;
  leases: LeaseUse[];
}

/**
 * The number of a session's grants and queued checkouts with this lease and hold. There are few distinct values, so
 * minima are cheap.
 */
export interface LeaseUse {
  readonly leaseMs: number;
  readonly holdMs: number;
  users: number;
}

/**
 * A held checkout. Optional fields are absent in most grants, because a server may hold a million and every field costs
 * memory and time to restore.
 */
export interface Grant extends RecordBase {
  readonly kind: typeof kinds.grant;
  readonly session: Session;
  pool: Pool;
  readonly checkoutSeq: number;
  /** Seats of the pool. It changes only in a booking, where it is the seats that no checkout uses. */
  count: number;
  readonly sinceMs: number;
  readonly leaseMs: number;
  readonly holdMs: number;
  /** Copied from the checkout, for the rules of the policy. */
  readonly display: string;
  readonly address: string;
  // Derived: neighbours in the pool.
  previous: Grant | undefined;
  next: Grant | undefined;
  /** The feature that the seats were checked out as. Undefined for the pool's own feature. */
  covered?: CoveredFeature | undefined;
  /** Set while a reload has moved the seats to another version. */
  origin?: Origin | undefined;
  /** Undefined if its seats are not shared. */
  share?: Share | undefined;
  readonly endsOnDisconnect?: boolean | undefined;
  /** This grant took the pool above its licensed count. */
  readonly isOverdraft?: boolean | undefined;
  /** The key hash of this booking, or of the booking that the seats were drawn from. */
  booking?: string | undefined;
  /** Set for a booking: the seats of the pool that were booked. */
  readonly booked?: number | undefined;
  /** Undefined while *active*. */
  endingReason?: EndReason | undefined;
  /** Undefined and '' are the same. */
  endingNote?: string | undefined;
}

/** A checkout that waits for seats. */
export interface QueuedCheckout extends RecordBase {
  readonly kind: typeof kinds.queued;
  readonly session: Session;
  readonly feature: Feature;
  /** Undefined: any. */
  readonly version: Version | undefined;
  /** As the product reported it; '' if it did not. */
  readonly releasedAt: string;
  readonly display: string;
  readonly shareKey: string;
  readonly address: string;
  readonly count: number;
  /** The fewest seats that will do: at most `count`. */
  readonly countMin: number;
  readonly checkoutSeq: number;
  readonly untilMs: number;
  readonly leaseMs: number;
  readonly holdMs: number;
  /** The hash of the key that the checkout shows, or books under. */
  booking: string | undefined;
  /** For a booking: all its features, in order. Otherwise empty. */
  readonly books: readonly string[];
  /** For a booking of several features: the license time from which free seats are kept for it. */
  readonly keepsFromMs: number;
  // Derived.
  readonly isBooking: boolean;
  readonly releasedAtMs: number | undefined;
  /** From the policy. A higher priority comes first. */
  priority: number;
  heapIndex: number;
}

/**
 * The result of a request that has left neither a grant nor a queued checkout. Kept as long as the client awaits it
 * (I5).
 */
export interface Result extends RecordBase {
  readonly kind: typeof kinds.result;
  readonly session: Session;
  readonly seq: number;
  readonly type: 'done' | 'denied' | 'ended' | 'refused' | 'borrowed' | 'consumed';
  /** For `ended`: the reason. */
  readonly reason: EndReason | undefined;
  /** For `ended`: the grant's serial. 0 for a queue entry and for other results. */
  readonly grant: number;
  /**
   * For `ended`: the client did not request the end. The result is kept beyond `awaited`, until a resume has reported
   * it.
   */
  isUnreported: boolean;
  /**
   * `denied`: the denial in JSON. `refused`: the message. `borrowed`, `consumed`: the client's id of the borrow or
   * consumption.
   */
  readonly text: string;
  // Derived: neighbours in the session, oldest first.
  previous: Result | undefined;
  next: Result | undefined;
}

export type Outcome = Grant | QueuedCheckout | Result;

/** The outcomes of a session's requests by sequence number, the lowest first. */
export interface Outcomes {
  get(seq: number): Outcome | undefined;
  /** Replaces the former outcome of the same number. */
  set(outcome: Outcome): void;
  delete(seq: number): void;
  values(): readonly Outcome[];
}

export type LedgerRecord =
  | Pool
  | EndedSession
  | Session
  | Outcome
  | Linger
  | Borrow
  | Meter
  | NamedSeat
  | Consumption
  | DeniedCheckout;

/** Converts `count` from seats of the pool to whole seats of the requested feature. */
export function seatsAsked({ count, covered }: Pick<Grant, 'count' | 'covered'>): number {
  return covered === undefined ? count : Math.floor(count / covered.price);
}

/** The order of a queue: priority, then arrival. Negative: `a` comes first. */
export function compareQueued(a: QueuedCheckout, b: QueuedCheckout): number {
  return b.priority - a.priority || a.serial - b.serial;
}
