import type { DirectoryMember } from '@lic/interfaces';
import type { CounterPeriod } from '../../license/period.ts';
import type { SelectorKind } from '../../policy/document.ts';
import type { AdminRole } from './admin-roles.ts';
import type { EndReason } from './end-reasons.ts';

/** States of a grant that counts in its pool (docs/reference/glossary.md). */
export type GrantState = 'active' | 'lingering' | 'ending' | 'borrowed';

/** Seats of a pool. */
export interface SeatsTaken {
  readonly feature: string;
  readonly version: string;
  readonly count: number;
}

/** A held checkout, as the ledger shows it. */
export interface GrantView {
  /** Unique for the lifetime of the triad. */
  readonly id: string;
  /** Empty if no session holds it: *lingering*, *borrowed*. */
  readonly session: string;
  readonly feature: string;
  /** The licensed version of its pool. */
  readonly version: string;
  /** The version that its client was given, if a reload has moved it to another one. */
  readonly grantedVersion?: string;
  readonly count: number;
  /** The seats of a suite, or the tokens, that it takes; absent if it has seats of the feature itself. */
  readonly takes?: SeatsTaken;
  readonly user: string;
  readonly host: string;
  /** License time of the grant, UTC milliseconds. */
  readonly sinceMs: number;
  readonly state: GrantState;
  /** Fixed at checkout. */
  readonly leaseMs: number;
  /** lease × (1 + drift) + margin, fixed at checkout. */
  readonly holdMs: number;
  readonly reclaim: 'lease' | 'disconnect';
  /**
   * License time at which the feature expires, without its grace period. Absent if it is permanent, or if no session
   * holds the grant.
   */
  readonly expiresAtMs?: number;
  /** Taken in the grace period, after the feature expired. */
  readonly inGrace?: true;
  /** This grant took the pool above its licensed count. */
  readonly overdraft?: true;
  /** The vendor's data for the product, from the license. */
  readonly vendorData?: string;
  /** Grants with the same share use the same seats. Its value is the id of the first of them. */
  readonly share?: string;
  /**
   * Set for a booking: all that was booked, as `count` of the feature and as `seats` of the pool. The grant's own
   * `count` and `takes` are the part that no checkout uses, and may be 0.
   */
  readonly booked?: { readonly count: number; readonly seats: number };
  /** Its seats were drawn from a booking. */
  readonly fromBooking?: true;
  /** License time at which it ends, if known: *lingering*, *borrowed*. */
  readonly untilMs?: number;
  /** In the state `ending`: the reason, and the operator's note. */
  readonly ending?: { readonly reason: EndReason; readonly note?: string };
  /** The sequence number of the checkout that took it. */
  readonly checkoutSeq: number;
}

/** A queued checkout, as the ledger shows it. */
export interface QueueView {
  readonly id: string;
  readonly session: string;
  readonly feature: string;
  readonly version?: string;
  readonly count: number;
  readonly checkoutSeq: number;
  /** From 1. */
  readonly position: number;
  /** License time at which the wait ends, UTC milliseconds. */
  readonly untilMs: number;
  /** It is one feature of a booking of several, which are served together. */
  readonly isJoint?: true;
}

/** A queue entry that can be served now. */
export interface AssignableView extends QueueView {
  /** The serial of the pool that can serve it, for `assign`; absent: any. */
  readonly pool?: number;
}

/** Units of a metered feature that were used up. */
export interface ConsumptionView {
  readonly feature: string;
  /** The licensed version of their pool. */
  readonly version: string;
  readonly count: number;
  /** The licensed units that remained afterwards. */
  readonly left: number;
  /** License time at which the counter resets, UTC milliseconds; absent: never. */
  readonly resetsAtMs?: number;
  /** This consumption took the pool above its licensed count. */
  readonly overdraft?: true;
  /** Used in the grace period, after the feature expired. */
  readonly inGrace?: true;
}

/** The seats or units of a feature. If it is metered, `inUse` is the units used in the period, and `free` the rest. */
export interface PoolView extends PoolOrigin {
  readonly feature: string;
  readonly version: string;
  readonly count: number | 'uncounted';
  readonly inUse: number;
  /** `null` if uncounted; never negative (after a license shrank it is 0). */
  readonly free: number | null;
  /** The period over which units are counted; absent for a pool of seats. */
  readonly metered?: CounterPeriod;
  /** License time at which the counter of a metered pool resets; absent: never. */
  readonly resetsAtMs?: number;
  /** Borrowed seats; absent if 0. */
  readonly borrowed?: number;
  /** Seats of `inUse` that are booked and that no checkout uses; absent if 0. */
  readonly booked?: number;
  /** Seats that the policy keeps free for certain clients: of `free`, and beyond that of the overdraft. Absent if 0. */
  readonly reserved?: number;
  /** For whom seats are `reserved`; at most `reservationsListedMax` entries. */
  readonly reservations?: readonly ReservationView[];
  /** Seats allowed above the count; absent if 0. */
  readonly overdraft?: number;
  /** Overdraft seats in use; absent if 0. */
  readonly overdrawn?: number;
  /**
   * Queued checkouts that this pool could serve. A checkout that fits several versions counts in each of their pools.
   */
  readonly queued: number;
  /** License time at which the feature expires, or null. */
  readonly expiresAtMs: number | null;
  /** License time at which the grace period is over; absent if there is none. */
  readonly graceUntilMs?: number;
  /** The feature has expired, and is in its grace period. */
  readonly inGrace?: true;
  /** For named users: the assigned seats, and the reassignments that remain until `untilMs`. */
  readonly named?: { readonly seats: number; readonly changesLeft: number; readonly untilMs: number };
  /**
   * If the license limits early returns: the borrowed seats that may still be returned early until `untilMs`. Without
   * `untilMs`, early returns are forbidden.
   */
  readonly earlyReturns?: { readonly left: number; readonly untilMs?: number };
}

/** Seats that a `reserve` rule keeps free for its subject. */
export interface ReservationView {
  readonly by: SelectorKind;
  readonly name: string;
  readonly count: number;
}

/** A license that counts although another one has superseded it. */
export interface SupersededLicense {
  readonly id: string;
  /** The id of the license that named it in `supersedes`. */
  readonly by: string;
}

/** The seat of a named user. */
export interface NamedSeatView {
  readonly feature: string;
  readonly version: string;
  /** Its user, or its last user if it is free. */
  readonly user: string;
  /** License time of its assignment, UTC milliseconds. */
  readonly sinceMs: number;
  /** Freed by an administrator. Assigning it to another user counts as a change. */
  readonly isFree?: true;
}

/** An administrator of the servers. */
export interface Administrator {
  readonly name: string;
  /** Public key. */
  readonly key: string;
  readonly role: AdminRole;
  /** License time at which the role expires, UTC milliseconds; absent: never. */
  readonly untilMs?: number;
}

/** A role that a person has through an identity provider, in one browser or on one machine. */
export interface SignIn extends Administrator {
  /** The provider's id of the person. Unlike the name, it is unique and never changes. */
  readonly subject: string;
  readonly untilMs: number;
}

/** The packages, suite and tokens that the license relates to a pool. */
export interface PoolOrigin {
  /** Seats from packages, by package. `count` includes them. */
  readonly packages?: readonly { readonly name: string; readonly count: number | 'uncounted' }[];
  /** Features that a seat of this suite covers. */
  readonly suite?: readonly { readonly name: string; readonly version: string }[];
  /** Features that take tokens of this pool, and how many each seat of them takes. */
  readonly tokens?: readonly { readonly name: string; readonly version: string; readonly tokens: number }[];
}

export interface SessionView {
  readonly id: string;
  readonly epoch: number;
  readonly user: string;
  readonly host: string;
  /** The shortest lease of its grants and queue entries, or the default lease. It sets the heartbeat interval. */
  readonly leaseMsMin: number;
  /** Its longest hold. The session ends after this long without a message. */
  readonly holdMsMax: number;
  /** Its shortest hold. The first grant ends after this long without a message. */
  readonly holdMsMin: number;
}

/** An administrator's statement that a notice is known. */
export interface Acknowledgement {
  /** The id of the notice. */
  readonly id: string;
  /** A hash of the notice as it was then. */
  readonly cause: string;
  /** The administrator's name. */
  readonly by: string;
  /** License time. */
  readonly atMs: number;
  /** May be empty. */
  readonly note: string;
}

/** The stored members of a directory group. It is no copy, so it changes with later commands. */
export interface DirectoryGroupView {
  /** False until its first list is complete. Until then, the group has no members for the policy. */
  readonly isRead: boolean;
  /** By the user's name after `foldCase`. */
  readonly members: ReadonlyMap<string, DirectoryMember>;
}
