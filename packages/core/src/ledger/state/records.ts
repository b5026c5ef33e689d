import type { IndexedHeap } from '@lic/runtime/internal/collections';
import type { Version } from '../../license/feature-versions.ts';
import type { SharingField } from '../../license/sharing.ts';
import type { RequesterAttributes } from '../../policy/document.ts';
import type { RecordTable } from '../collections/record-table.ts';
import type { SortedList } from '../collections/sorted-list.ts';
import type { EndReason } from '../contract/end-reasons.ts';
import type { HolderIdentity } from './holder-identity.ts';
import type { CoveredFeature, NamedTerms, Origin, PoolPart, ReturnLimit, Units } from './pool-terms.ts';
import type { PoolWaiters } from './pool-waiters.ts';
import type { kinds, RecordBase } from './record-kinds.ts';
import type { SeatNames } from './seat-names.ts';
import type { Consumption, DeniedCheckout, EndedSession, LapsedBorrow, Meter } from './standalone-records.ts';

/**
 * A feature by name, with the pools that serve it and its queue. It is derived state, so it is neither hashed nor
 * stored.
 */
export interface Feature {
  readonly name: string;
  /** The feature's own licensed pools, lowest version first. */
  pools: Pool[];
  /** The pools that can serve the feature, in the order of use: its own, then suites, then tokens, each by version. */
  sources: Source[];
  /** The feature's queue, which it shares with all features that have a pool in common with it. */
  queue: Queue;
  /** Number of queued checkouts for this feature. */
  queued: number;
}

/** The queue of a feature, or of several that have pools in common. Derived. */
export interface Queue {
  /** The name of the queue, which is the first of its features' names in sort order. */
  readonly name: string;
  /** The waiting checkouts, ordered by priority and then by arrival. */
  readonly checkouts: SortedList<QueuedCheckout>;
  /** The number of `checkouts` that have waited for a limit. */
  admitted: number;
  /** The checkouts that wait for a limit before they join `checkouts`, ordered by arrival. */
  readonly outside: SortedList<QueuedCheckout>;
  /** All pools that can serve its features. */
  readonly pools: Pool[];
  /** A pool expired or shrank, so there may be checkouts that nothing can serve any more. */
  mayHaveStranded: boolean;
}

/** A pool that can serve a feature. */
export interface Source {
  readonly pool: Pool;
  /** The feature's version and price in a suite or token pool. Undefined if the pool is the feature's own. */
  readonly covered: CoveredFeature | undefined;
  /** The next lower version of the feature that the same pool covers. It may cost fewer seats. */
  readonly lower: Version | undefined;
}

/** The seats of one version of a feature. Everything under "derived" follows from the license and the grants. */
export interface Pool extends RecordBase {
  readonly kind: typeof kinds.pool;
  readonly featureName: string;
  version: Version;
  /** Whether the license no longer has this pool. A removed pool stays while it has taken seats or named seats. */
  isRemoved: boolean;
  // Derived.
  /**
   * The number of licensed seats; Infinity if they are uncounted. It is 0 for a removed pool and for a metered pool.
   */
  count: number;
  /** The units of a metered pool. Undefined for a pool with seats. */
  units: Units | undefined;
  /** Seats above the count that may be taken, too. */
  overdraft: number;
  /** The policy's limit for the overdraft. */
  overdraftMax: number;
  /** The licensed seats and periods: one part for each file of a set that names the pool. */
  parts: readonly PoolPart[];
  /** Whether at least one of `parts` is active, so that seats can be taken. */
  isUsable: boolean;
  /** Whether one of `parts` has expired and none is active, so that the pool's grants end. */
  isOver: boolean;
  /** When the last part expires, without its grace period. Infinity: permanent. */
  expiresAtMs: number;
  /** The end of maintenance: product releases from this time on are not covered. Infinity if all releases are. */
  supportEndMs: number;
  /** The fields that users of one shared seat have in common; empty: seats are not shared. */
  sharedBy: readonly SharingField[];
  /** Which spellings of a name are one user of its named and shared seats. */
  seatNames: SeatNames;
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
  /** The license's limit on early returns. Undefined if borrowed seats can be returned at any time. */
  returnLimit: ReturnLimit | undefined;
  /** The number of the pool's borrows. `borrowed` is the number of their seats. */
  borrows: number;
  borrowed: number;
  /** Seats that bookings hold and no checkout uses. */
  booked: number;
  /** The number of the pool's `Linger` records. */
  lingers: number;
  /** Known times at which seats of the pool will be free, the earliest first. */
  readonly knownEnds: IndexedHeap<KnownEnd>;
  /** The lease that the license sets. Undefined if the pool has the default lease. */
  leaseSeconds: number | undefined;
  leaseMs: number;
  holdMs: number;
  endsOnDisconnect: boolean;
  /** Whether the license says `reclaim: "lease"` explicitly. No command depends on it. */
  awaitsLease: boolean;
  inUse: number;
  grants: number;
  /** Number of grants that were taken for another feature, which may be unlicensed by now. */
  coveredGrants: number;
  /** The head of the linked list of the pool's grants, which is ordered oldest first. */
  firstGrant: Grant | undefined;
  lastGrant: Grant | undefined;
  /** The head of the linked list of the pool's borrows, which is ordered oldest first. */
  firstBorrow: Borrow | undefined;
  lastBorrow: Borrow | undefined;
  /** The first grant that may be unlicensed and not yet *ending*; undefined: there is none. */
  sweepFrom: Grant | undefined;
  /** The other features that its seats can serve, by `coveredKey`. */
  covered: ReadonlyMap<string, CoveredFeature>;
  /** Whether the pool's seats are tokens, of which each feature takes its own number. */
  isOfTokens: boolean;
  /** The number of queued checkouts that the pool could serve. */
  waiting: number;
  /** The number of checkouts that the pool could serve once their limits allow it. */
  atLimit: number;
  /** The `waiting` checkouts of one feature that later requests must not overtake in this pool. */
  readonly awaitedBy: PoolWaiters<QueuedCheckout>;
  /** The `waiting` parts of bookings of several features that keep seats of this pool, each with their number. */
  readonly jointWaiting: Map<QueuedCheckout, number>;
}

/** The bookings and queue entries under the hash of one key, each oldest first. Derived. */
export interface BookingKey {
  readonly grants: Grant[];
  readonly waiting: QueuedCheckout[];
}

/** The named seats of a pool. Derived, except for the seats themselves. */
export interface NamedSeats {
  /** The license's terms for named users. Undefined if it has none; earlier assignments are then still remembered. */
  terms: NamedTerms | undefined;
  readonly seats: RecordTable<NamedSeat>;
  /** The seats that have or had a user, by `userKey`. */
  readonly byUser: Map<string, NamedSeat>;
  /** The free seats without a last user. A merge of two spellings of a name has left them. */
  readonly spare: RecordTable<NamedSeat>;
  /** Seats that an administrator has freed and that are not reassigned yet. */
  readonly freed: RecordTable<NamedSeat>;
  /** Shares whose seats were reassigned to other users. Some may have ended since. */
  readonly leaving: Set<number>;
  /** The license time of the latest change, and the number of changes in its period up to and including it. */
  changedMs: number;
  changes: number;
}

/**
 * A seat that belongs to one user. It is deleted only when it is merged with another seat of that user, so that neither
 * freeing it nor loading another license evades the limit of changes.
 */
export interface NamedSeat extends RecordBase {
  readonly kind: typeof kinds.namedSeat;
  pool: Pool;
  /** The version of the seat's original pool. Set only while a reload has moved the seat to another pool. */
  origin?: Version | undefined;
  /** The seat's user or, if the seat is free, its last user; '' for a spare seat. */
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
  /** The holder's lingering seats, oldest first. */
  readonly lingers: Linger[];
  /** The total of the lingering seats. */
  lingering: number;
  /** Queue entries that could use its seats, in queue order. */
  waiting: SortedList<QueuedCheckout>;
}

/** Seats that several grants use together. Derived from the grants that refer to it. */
export interface Share {
  /** The serial of its first grant. */
  readonly serial: number;
  readonly key: string;
  /** The maximum number of sharers; 0 if there is no limit. */
  readonly sharersMax: number;
  sharers: number;
  /** The number of sharers for each requested count. There are few distinct counts. */
  readonly counts: { readonly count: number; users: number }[];
  /** The number of seats that the share takes, which is the largest count among its sharers. */
  seats: number;
  /** The number of its grants that are *ending*. */
  endingGrants: number;
  /** The only borrow of seats that are shared by user and host. Undefined for named users, who may have several. */
  borrow: Borrow | undefined;
  heapIndex: number;
}

/** A time at which seats will be free or a queue entry will end, whatever their holder does. */
export interface KnownEnd {
  readonly untilMs: number;
  readonly serial: number;
  heapIndex: number;
}

/** Seats that stay taken for a while after their checkin. */
export interface Linger extends RecordBase {
  readonly kind: typeof kinds.linger;
  pool: Pool;
  /** The serial of the grant that held the seats. */
  readonly grant: number;
  key: string;
  readonly user: string;
  readonly host: string;
  /** The number of lingering seats. It decreases when the holder takes some of them again. */
  count: number;
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The key hash of the booking to which the seats return. */
  booking: string | undefined;
  /** The client whose reservations the seats use. Undefined if they began to linger before `usableSeatsVersion`. */
  readonly requester: RequesterAttributes | undefined;
  // Derived.
  heapIndex: number;
  readonly inPool: KnownEnd;
}

/** A number of seats, and the license time until which they have to linger. */
export interface DeferredLinger {
  readonly count: number;
  readonly untilMs: number;
}

/** Seats that are taken until a certain time, without heartbeats. */
export interface Borrow extends RecordBase {
  readonly kind: typeof kinds.borrow;
  pool: Pool;
  /** The versions at the time of the borrow. Set only while a reload has moved the seats to another version. */
  origin?: Origin | undefined;
  /** The client's own id, which is never shown to others. */
  readonly id: string;
  /** The borrower's attributes, which rules of the policy match. They are copied from the session and the request. */
  readonly user: string;
  readonly host: string;
  readonly project: string;
  readonly product: string;
  readonly display: string;
  readonly address: string;
  /** The number of seats taken from the pool. For a token pool, this is the number of tokens. */
  readonly count: number;
  /** The feature that the seats were borrowed as. Undefined for the pool's own feature. */
  covered: CoveredFeature | undefined;
  /** The share whose seats the borrow uses. Undefined if they are not shared. */
  share: Share | undefined;
  /** The seats that would be lingering but for this borrow. They linger after it, so that borrowing evades no term. */
  deferredLinger: DeferredLinger | undefined;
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
  // Derived: the borrow's positions in the heaps and in its pool's linked list.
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
  /**
   * The lowest epoch from which a resume is accepted. Each attempt of a request may raise the epoch and lose its
   * answer, so the client may know any epoch from this one to `epoch`.
   */
  epochFloor: number;
  /** The attempt of sequence 1 that was answered last. */
  openAttempt: number;
  /** The id of the newest accepted resume; '' before the first. */
  resumeRequest: string;
  resumeAttempt: number;
  /** The highest sequence number that was run. A request with this number or a lower one is never run again. */
  lastSeq: number;
  /** The lowest sequence number whose answer the client still awaits. It never decreases. */
  awaited: number;
  /** The serial up to which the latest resume has reported ended grants. 0 if no report awaits confirmation. */
  reportedSerial: number;
  /** Set once a request of the session came with a valid personal key, whose name is `user`. */
  hasPersonalKey: true | undefined;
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
  /** The number of seats taken from the pool. It changes only in a booking, where it counts the unused seats. */
  count: number;
  readonly sinceMs: number;
  readonly leaseMs: number;
  readonly holdMs: number;
  /** The display and address of the checkout, which rules of the policy match. */
  readonly display: string;
  readonly address: string;
  // Derived: neighbours in the pool.
  previous: Grant | undefined;
  next: Grant | undefined;
  /** Whom the seats are for, if the checkout said so. Read the names with `identityOf`. */
  readonly holder?: HolderIdentity | undefined;
  /** The feature that the seats were checked out as. Undefined for the pool's own feature. */
  covered?: CoveredFeature | undefined;
  /** The versions at the time of the checkout. Set only while a reload has moved the seats to another version. */
  origin?: Origin | undefined;
  /** The share whose seats the grant uses. Undefined if its seats are not shared. */
  share?: Share | undefined;
  readonly endsOnDisconnect?: boolean | undefined;
  /** This grant took the pool above its licensed count. */
  readonly isOverdraft?: boolean | undefined;
  /** The key hash of this booking, or of the booking that the seats were drawn from. */
  booking?: string | undefined;
  /** Set for a booking: the seats of the pool that were booked. */
  readonly booked?: number | undefined;
  /** Why the grant is *ending*. Undefined while it is *active*. */
  endingReason?: EndReason | undefined;
  /** The note for the client of an *ending* grant. Undefined and '' both mean that there is none. */
  endingNote?: string | undefined;
}

/** A checkout that waits for seats, or for a `max` rule to allow it. */
export interface QueuedCheckout extends RecordBase {
  readonly kind: typeof kinds.queued;
  readonly session: Session;
  /** See {@link Grant.holder}. */
  readonly holder: HolderIdentity | undefined;
  readonly feature: Feature;
  /** The minimum version. Undefined if any version will do. */
  readonly version: Version | undefined;
  /** The release date that the product reported; '' if it reported none. */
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
  /** The hash of the booking key: a booking is made under it, and an ordinary checkout draws from that booking. */
  booking: string | undefined;
  /** The names of all features of the booking, in order. Empty if the checkout is not a booking. */
  readonly featuresToBook: readonly string[];
  /** For a booking of several features: the license time from which free seats are kept for it. */
  readonly keepsFromMs: number;
  /** The public key of the personal key with which the checkout was made. */
  personalKey: string | undefined;
  /**
   * Set while the checkout waits for a limit, outside the queue: the position, among the limits that apply to it, of the
   * one at which it stands. See `LimitWaiters`.
   */
  readonly limitAt: number | undefined;
  /** Its order in the queue: its serial or, if it has waited for a limit, a serial from the time of its admission. */
  readonly turn: number;
  // Derived.
  /** When that key expires, with the serial of this entry. */
  keyExpiry: KnownEnd | undefined;
  readonly isBooking: boolean;
  readonly releasedAtMs: number | undefined;
  /** The priority that the policy gives the checkout. A higher priority is served first. */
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
  /** Why the grant or queue entry ended. Set only for the type `ended`. */
  readonly reason: EndReason | undefined;
  /** The serial of the grant that ended. It is 0 for a queue entry, and for all other types of result. */
  readonly grant: number;
  /**
   * Whether a grant ended without the client's request. Such a result is kept beyond `awaited`, until a resume has
   * reported it.
   */
  isUnreported: boolean;
  /**
   * The data for answering a repeat: the denial in JSON for `denied`, the message for `refused`, and the client's id
   * for `borrowed` and `consumed`.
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
  /** Stores an outcome, and replaces any earlier one with the same sequence number. */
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
  | DeniedCheckout
  | LapsedBorrow;

/** Converts `count` from seats of the pool to whole seats of the requested feature. */
export function seatsAsked({ count, covered }: Pick<Grant, 'count' | 'covered'>): number {
  return covered === undefined ? count : Math.floor(count / covered.price);
}

/** The order of a queue: priority, then arrival in the queue. Negative: `a` comes first. */
export function compareQueued(a: QueuedCheckout, b: QueuedCheckout): number {
  return b.priority - a.priority || a.turn - b.turn;
}

/** Whether the entry is in the queue after a wait for a limit. */
export function isAdmitted({ turn, serial }: QueuedCheckout): boolean {
  return turn !== serial;
}
