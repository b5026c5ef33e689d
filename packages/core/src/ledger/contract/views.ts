import type { DirectoryMember } from '@lic/interfaces';
import type { CounterPeriod } from '../../license/period.ts';
import type { SelectorKind } from '../../policy/document.ts';
import type { AdminRole } from './admin-roles.ts';
import type { EndReason } from './end-reasons.ts';

/** States of a grant that counts in its pool (docs/reference/glossary.md). */
export type GrantState = 'active' | 'lingering' | 'ending' | 'borrowed';

/** The suite seats or tokens that a grant takes in place of seats of its own feature. */
export interface SeatsTaken {
  /** The name of the suite or token pool. */
  readonly feature: string;
  /** The licensed version of the suite or token pool. */
  readonly version: string;
  /** The number of suite seats or tokens. */
  readonly count: number;
}

/** Whom seats or units are for. */
export interface HolderView {
  /** The user that the request named, or else the session's. */
  readonly user: string;
  readonly host: string;
  /** The project that the request named, or else the session's. Absent for lingering and borrowed seats. */
  readonly project?: string;
  /** The session's own user, if the request named another one. */
  readonly via?: string;
  /** The request's free text. It is as private as a name. */
  readonly label?: string;
}

/** A held checkout, as the ledger shows it. */
export interface GrantView extends HolderView {
  /** The id of the grant, which is unique for the lifetime of the triad. */
  readonly id: string;
  /** The id of the session that holds the grant. Empty for *lingering* and *borrowed* seats, which have no session. */
  readonly session: string;
  readonly feature: string;
  /** The licensed version that serves the grant. */
  readonly version: string;
  /** The version that the client was granted. Set only if a reload has since moved the grant to another version. */
  readonly grantedVersion?: string;
  readonly count: number;
  /** The suite seats or tokens that the grant takes. Absent if it takes seats of the feature itself. */
  readonly takes?: SeatsTaken;
  /** License time of the grant, UTC milliseconds. */
  readonly sinceMs: number;
  readonly state: GrantState;
  /** How long the client may use the seats after its last confirmed heartbeat. The lease is fixed at checkout. */
  readonly leaseMs: number;
  /** How long the leader keeps the seats of a silent client: lease × (1 + drift) + margin, fixed at checkout. */
  readonly holdMs: number;
  readonly reclaim: 'lease' | 'disconnect';
  /**
   * License time at which the feature expires, without its grace period. Absent if it is permanent, or if no session
   * holds the grant.
   */
  readonly expiresAtMs?: number;
  /** Set if the seats were taken in the grace period, after the feature expired. */
  readonly inGrace?: true;
  /** This grant took the pool above its licensed count. */
  readonly overdraft?: true;
  /** The vendor's data for the product, from the license. */
  readonly vendorData?: string;
  /**
   * The id of the grant's share, which is the id of the share's first grant. Grants of one share use the same seats.
   */
  readonly share?: string;
  /**
   * The whole size of a booking, as `count` of the feature and as `seats` of the pool. The grant's own `count` and
   * `takes` are the part that no checkout uses, and may be 0.
   */
  readonly booked?: { readonly count: number; readonly seats: number };
  /** Set if the seats were drawn from a booking. */
  readonly fromBooking?: true;
  /** The license time at which a *lingering* or *borrowed* grant ends. */
  readonly untilMs?: number;
  /** Why the grant is *ending*, with the operator's note. Absent in all other states. */
  readonly ending?: { readonly reason: EndReason; readonly note?: string };
  /** The sequence number of the checkout that took it. */
  readonly checkoutSeq: number;
}

/** What becomes of the seats, suite seats or tokens of grants that an administrator ends. Each seat counts once. */
export interface SeatsAtEnd {
  readonly freed: number;
  /** Seats that other grants or borrows still use. */
  readonly shared: number;
  /** Seats of a borrow that linger, because a checkout that shared them was checked in. */
  readonly lingering: number;
  /** Seats that stay assigned to their named user. */
  readonly assigned: number;
}

/** A queued checkout, as the ledger shows it. */
export interface QueueView extends HolderView {
  readonly id: string;
  readonly session: string;
  readonly feature: string;
  readonly version?: string;
  readonly count: number;
  readonly checkoutSeq: number;
  /** The entry's position in its queue, counted from 1. Those that wait for a limit come last. */
  readonly position: number;
  /** License time at which the wait ends, UTC milliseconds. */
  readonly untilMs: number;
  /** Set if the entry is part of a booking of several features, whose entries are served together. */
  readonly isJoint?: true;
  /** Set if a `max` rule made the checkout wait: `waiting` outside the queue, and `admitted` once it has joined it. */
  readonly limit?: 'waiting' | 'admitted';
}

/** A queue entry that can be served now. */
export interface AssignableView extends QueueView {
  /** The serial of the pool that `assign` must take the seats from. If it is absent, any pool may serve the entry. */
  readonly pool?: number;
}

/** Units of a metered feature that were used up. */
export interface ConsumptionView {
  readonly feature: string;
  /** The licensed version of the pool that supplied the units. */
  readonly version: string;
  readonly count: number;
  /** The licensed units that remained afterwards. */
  readonly left: number;
  /** License time at which the counter resets, UTC milliseconds; absent: never. */
  readonly resetsAtMs?: number;
  /** This consumption took the pool above its licensed count. */
  readonly overdraft?: true;
  /** Set if the units were used in the grace period, after the feature expired. */
  readonly inGrace?: true;
}

/** The seats or units of a feature. If it is metered, `inUse` is the units used in the period, and `free` the rest. */
export interface PoolView extends PoolOrigin {
  readonly feature: string;
  readonly version: string;
  readonly count: number | 'uncounted';
  readonly inUse: number;
  /**
   * The number of free seats, or `null` if the pool is uncounted. It is never negative, even after a license shrank.
   */
  readonly free: number | null;
  /** The period over which units are counted; absent for a pool of seats. */
  readonly metered?: CounterPeriod;
  /** License time at which the counter of a metered pool resets; absent: never. */
  readonly resetsAtMs?: number;
  /** Borrowed seats; absent if 0. */
  readonly borrowed?: number;
  /** Seats of `inUse` that are booked and that no checkout uses; absent if 0. */
  readonly booked?: number;
  /**
   * The number of seats that the policy reserves for certain clients; absent if 0. They are part of `free`, and any
   * excess is part of the overdraft.
   */
  readonly reserved?: number;
  /** Set with `reserved` if the reservations, used or not, cover every seat of the count. */
  readonly isFullyReserved?: true;
  /** Seats allowed above the count; absent if 0. */
  readonly overdraft?: number;
  /** Overdraft seats in use; absent if 0. */
  readonly overdrawn?: number;
  /**
   * Queued checkouts that this pool could serve. A checkout that fits several versions counts in each of their pools.
   */
  readonly queued: number;
  /** The same for checkouts that wait for a `max` rule. Absent if there are none. */
  readonly atLimit?: number;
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

/** A pool that has more seats in use than its license allows, as after a reduction. */
export interface SurplusView extends Pick<PoolView, 'feature' | 'version' | 'inUse'> {
  /** The license's count plus its overdraft. */
  readonly allowed: number;
}

/** A feature of which the policy reserves more seats than are licensed now. */
export interface OverReservedView {
  readonly feature: string;
  /** The sum of its `reserve` rules. */
  readonly reserved: number;
  /** The floating seats of all its versions, including the overdraft. */
  readonly seats: number;
  /** Whether earlier rules are served first. Before ledger version 14, the reservations block each other. */
  readonly isOrdered: boolean;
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
  /** The user who owns the seat, or its last owner if it is free. */
  readonly user: string;
  /** License time of its assignment, UTC milliseconds. */
  readonly sinceMs: number;
  /** Set if an administrator has freed the seat. Assigning it to another user counts as a change. */
  readonly isFree?: true;
}

/** An administrator of the servers. */
export interface Administrator {
  readonly name: string;
  /** The public key that verifies the administrator's requests. */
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
  /** The sequence number of the session's latest request. */
  readonly lastSeq: number;
  readonly user: string;
  readonly host: string;
  /**
   * The shortest lease of the session's grants and queue entries, or the default lease. It sets the heartbeat interval.
   */
  readonly leaseMsMin: number;
  /** The session's longest hold. The session ends after this long without a message. */
  readonly holdMsMax: number;
  /** The session's shortest hold. The first grant ends after this long without a message. */
  readonly holdMsMin: number;
}

/** An administrator's statement that a notice is known. */
export interface Acknowledgement {
  /** The id of the notice. */
  readonly id: string;
  /** A hash of the notice at the time of the acknowledgement. */
  readonly cause: string;
  /** The administrator's name. */
  readonly by: string;
  /** The license time of the acknowledgement. */
  readonly atMs: number;
  /** The administrator's comment, which may be empty. */
  readonly note: string;
}

/** The stored members of a directory group. This view is not a copy, so it changes with later commands. */
export interface DirectoryGroupView {
  /** Whether a complete list of the members has been stored. Until then, the policy treats the group as empty. */
  readonly isRead: boolean;
  /** The members, keyed by user name after `foldCase`. */
  readonly members: ReadonlyMap<string, DirectoryMember>;
}

/** A server of an instance that the ledger yields to (guarantee M9 One instance grants). */
export interface RivalServer {
  /** Its identity key. */
  readonly server: string;
  readonly instance: string;
  /** Whether it has since left that instance for this one, by `lic repair --join`. */
  readonly hasRejoined: boolean;
  /** The largest lease extension that its instance has reported. */
  readonly leaseExtensionMs: number;
  /** The longest hold of its instance, if its licenses had other leases than this ledger's. Otherwise 0. */
  readonly waitMsMin: number;
}
