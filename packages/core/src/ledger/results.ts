import type { CounterPeriod } from '../license/period.ts';
import type { AddedLine } from '../usage/chain.ts';
import type { AdminRole } from './admin-roles.ts';
import type { LedgerSettings } from './commands.ts';
import type { DenialCode, DenialCodeEntry } from './denial-codes.ts';
import type { EndReason } from './end-reasons.ts';

/** States of a grant that counts in its pool (docs/guarantees.md, Words). */
export type GrantState = 'active' | 'lingering' | 'ending' | 'borrowed';

export type { EndReason } from './end-reasons.ts';

/** Seats of a pool. */
export interface SeatsTaken {
  readonly feature: string;
  readonly version: string;
  readonly count: number;
}

/** A held checkout, as the ledger shows it. */
export interface GrantView {
  /** Unique in the triad's life. */
  readonly id: string;
  /** '' where no session holds it: *lingering*, *borrowed*. */
  readonly session: string;
  readonly feature: string;
  /** The licensed version that it is of. */
  readonly version: string;
  readonly count: number;
  /** The seats of a suite, or the tokens, that it takes; absent where it has seats of the feature itself. */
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
  /** License time at which the licensed period is over, without days of grace. Absent: never, or no session holds it. */
  readonly expiresAtMs?: number;
  /** Taken after the licensed period was over, in its days of grace. */
  readonly inGrace?: true;
  /** With it more seats were taken than are licensed. */
  readonly overdraft?: true;
  /** What the license has for the product. */
  readonly vendorData?: string;
  /** Grants that name the same share have the same seats; it is the id of the first that did. */
  readonly share?: string;
  /** License time at which it ends, where that is known: *lingering*, *borrowed*. */
  readonly untilMs?: number;
  /** Where it is `ending`: why, and the operator's words if any. */
  readonly ending?: { readonly reason: EndReason; readonly note?: string };
  /** The sequence number of the checkout that took it. */
  readonly checkoutSeq: number;
}

/** A place in a queue. */
export interface QueueView {
  readonly id: string;
  readonly session: string;
  readonly feature: string;
  readonly version?: string;
  readonly count: number;
  readonly checkoutSeq: number;
  /** From 1. */
  readonly position: number;
  /** License time at which it gives up, UTC milliseconds. */
  readonly untilMs: number;
}

/** A queue place that can be served now. */
export interface AssignableView extends QueueView {
  /** The serial of the pool that can, for `assign`; absent: any. */
  readonly pool?: number;
}

/** Units of a metered feature that were used up. */
export interface ConsumptionView {
  readonly feature: string;
  /** The licensed version of the pool that they are of. */
  readonly version: string;
  readonly count: number;
  /** What was left of the pool then, within its count. */
  readonly left: number;
  /** License time at which the counter begins anew, UTC milliseconds; absent: never. */
  readonly resetsAtMs?: number;
  /** With it more units were used than are licensed. */
  readonly overdraft?: true;
  /** Used after the licensed period was over, in its days of grace. */
  readonly inGrace?: true;
}

/** The seats of a feature, or its units: of a metered one `inUse` says how many were used in the period, and `free` how many are left. */
export interface PoolView extends PoolOrigin {
  readonly feature: string;
  readonly version: string;
  readonly count: number | 'uncounted';
  readonly inUse: number;
  /** `null` where uncounted; never negative (after a license shrank it is 0). */
  readonly free: number | null;
  /** Over what its units are counted; absent where it has seats. */
  readonly metered?: CounterPeriod;
  /** License time at which a metered one begins anew; absent: never. */
  readonly resetsAtMs?: number;
  /** Seats that are borrowed; absent where none is. */
  readonly borrowed?: number;
  /** Seats above the count that may be taken, too; absent where none may. */
  readonly overdraft?: number;
  /** How many of them are taken; absent where none is. */
  readonly overdrawn?: number;
  /** Waiting entries that this pool could serve: with several versions of a feature they count in each that would do. */
  readonly queued: number;
  /** License time at which the licensed period is over, or null. */
  readonly expiresAtMs: number | null;
  /** License time at which the days of grace are over, too; absent where there are none. */
  readonly graceUntilMs?: number;
  /** The licensed period is over, and the days of grace are not. */
  readonly inGrace?: true;
  /** Where each seat is one user's: how many have a user, and how many may go to another one before when. */
  readonly named?: { readonly seats: number; readonly changesLeft: number; readonly untilMs: number };
}

/** A seat that is one user's. */
export interface NamedSeatView {
  readonly feature: string;
  readonly version: string;
  /** Whose it is or, where it is free, whose it was last. */
  readonly user: string;
  /** License time since when, UTC milliseconds. */
  readonly sinceMs: number;
  /** Freed by an administrator: another user may have it, as a change. */
  readonly isFree?: true;
}

/** Somebody who may administer the servers. */
export interface Administrator {
  readonly name: string;
  /** Public key. */
  readonly key: string;
  readonly role: AdminRole;
  /** License time at which the right ends, UTC milliseconds; absent: it has no end. */
  readonly untilMs?: number;
}

/** What the license says of a pool besides its own seats. */
export interface PoolOrigin {
  /** Seats that packages bring, by package; those of each are in `count`. */
  readonly packages?: readonly { readonly name: string; readonly count: number | 'uncounted' }[];
  /** Features that a seat of this suite is good for. */
  readonly suite?: readonly { readonly name: string; readonly version: string }[];
  /** Features that take tokens of this pool, and how many each seat of them takes. */
  readonly tokens?: readonly { readonly name: string; readonly version: string; readonly tokens: number }[];
}

export interface SessionView {
  readonly id: string;
  readonly epoch: number;
  readonly user: string;
  readonly host: string;
  /** Of its grants and queue places, else of the default lease: the shortest lease sets the heartbeat's pace. */
  readonly leaseMsMin: number;
  /** Its longest hold: silence this long ends the session. */
  readonly holdMsMax: number;
  /** Its shortest hold: silence this long ends the first grant. */
  readonly holdMsMin: number;
}

/** What decided: a field of the license, a line of the policy, or a limit or state of the servers. */
export interface DenialRule {
  readonly source: DenialCodeEntry['source'];
  /** `features[compare].count`; `line 12`; the limit's name. */
  readonly where: string;
  /** What stands there. */
  readonly text: string;
}

/** A checkout that was not granted: a value, never an exception. */
export interface Denial {
  readonly code: DenialCode;
  readonly feature: string;
  /** One sentence for people: what, why, what can be done. */
  readonly message: string;
  readonly requested: number;
  /** The rule that decided; absent in the words of servers that do not know it yet. */
  readonly rule?: DenialRule;
  /** License time from which on more seats are known to be free or usable, UTC milliseconds: an end of lingering or of a borrow, a beginning. */
  readonly earliestMs?: number;
  /** The pool's seats, where there is a pool. */
  readonly count?: number;
  /** Seats above the count that may be taken, too. */
  readonly overdraft?: number;
  readonly inUse?: number;
  readonly queued?: number;
  /** Who holds the seats: at most `denialHoldersMax`, longest first. Named users (`NOT_NAMED`) have theirs on any host: it is ''. */
  readonly holders?: readonly {
    readonly user: string;
    readonly host: string;
    readonly count: number;
    readonly sinceMs: number;
  }[];
  /** Milliseconds until checkouts open (`NOT_OPEN_YET`). */
  readonly leftMs?: number;
  /** The versions that are licensed (`VERSION_NOT_LICENSED`). */
  readonly versions?: readonly string[];
  /** First moment of releases that no maintenance covers, UTC milliseconds (`RELEASE_NOT_COVERED`). */
  readonly supportedUntilMs?: number;
}

/** Why a request of a session was refused as a whole. */
export type RefusalCode =
  /** What it obtained, or its session, has ended: `reason` says why. Final. */
  | 'ENDED'
  /** A newer connection of the session exists. */
  | 'SUPERSEDED'
  /** The session is not known, and this is not its first request: never run. */
  | 'UNKNOWN_SESSION'
  /** Unknown grant, wrong secret, a sequence number that was dropped or skips one; a cancelled checkout; malformed. */
  | 'REFUSED';

/** What `apply` answers to the one who proposed. */
export type LedgerReply =
  /** `more`: of a checkout of several features; a repeat has those that still stand. */
  | {
      readonly kind: 'granted';
      readonly epoch: number;
      readonly grant: GrantView;
      readonly more?: readonly GrantView[];
    }
  | { readonly kind: 'queued'; readonly epoch: number; readonly entry: QueueView }
  | { readonly kind: 'denied'; readonly epoch: number; readonly denial: Denial }
  /** checkin, acknowledge, cancel, goodbye: done, or done before. */
  | { readonly kind: 'done'; readonly epoch: number }
  | {
      readonly kind: 'resumed';
      readonly epoch: number;
      /** All that still stands; what is not in it has ended. */
      readonly grants: readonly GrantView[];
      readonly queue: readonly QueueView[];
      /** Ended grants whose end the client may not know yet, as far as remembered. */
      readonly ended: readonly { readonly grant: string; readonly reason: EndReason }[];
    }
  | {
      readonly kind: 'refused';
      readonly code: RefusalCode;
      readonly message: string;
      readonly reason?: EndReason;
      readonly epoch?: number;
    }
  | { readonly kind: 'borrowed'; readonly epoch: number; readonly borrow: GrantView }
  | { readonly kind: 'consumed'; readonly epoch: number; readonly consumption: ConsumptionView }
  /** Administrative and internal commands: took effect, or why not. */
  | { readonly kind: 'ok' }
  | { readonly kind: 'rejected'; readonly code: string; readonly message: string };

/** Who was denied what, and why. `version`: the one asked for. */
export interface DeniedRequest {
  readonly code: DenialCode;
  readonly feature: string;
  readonly version?: string;
  readonly count: number;
  readonly user: string;
  readonly host: string;
}

/** @deprecated Use `DeniedRequest`. */
export type DeniedWish = DeniedRequest;

/** What changed, in order. Every server sees the same; the one in control tells clients. */
export type LedgerEvent =
  /** `place`: the queue place that it was. */
  | { readonly kind: 'granted'; readonly grant: GrantView; readonly fromQueue: boolean; readonly place?: string }
  | { readonly kind: 'queued'; readonly entry: QueueView; readonly user: string; readonly host: string }
  /** From ledger version 5 on. `times`: so many denials alike since this was said last. */
  | ({ readonly kind: 'denied'; readonly times: number } & DeniedRequest)
  | { readonly kind: 'ending'; readonly grant: GrantView }
  | { readonly kind: 'ended'; readonly grant: GrantView; readonly reason: EndReason; readonly note?: string }
  /** A grant has ended, but its seats, or some of them, stay taken until `untilMs`; then, or when their holder takes them again, `lingered`. Said again with what is left where the holder takes some. */
  | { readonly kind: 'lingering'; readonly grant: GrantView }
  | { readonly kind: 'lingered'; readonly grant: GrantView }
  /** A queue place ended without a grant. `denial`: what a repeat of the checkout hears, where that is a denial. */
  | {
      readonly kind: 'unqueued';
      readonly entry: QueueView;
      readonly why: 'cancelled' | 'waitOver' | EndReason;
      readonly denial?: Denial;
    }
  | { readonly kind: 'sessionBegan'; readonly session: string }
  | { readonly kind: 'sessionEnded'; readonly session: string; readonly reason: EndReason }
  | { readonly kind: 'licenseInstalled'; readonly licenseHash: string }
  | { readonly kind: 'borrowed'; readonly grant: GrantView }
  | { readonly kind: 'borrowEnded'; readonly grant: GrantView; readonly reason: 'returned' | 'expired' }
  | {
      readonly kind: 'consumed';
      readonly consumption: ConsumptionView;
      readonly user: string;
      readonly host: string;
    }
  /** Units were given back that their client never heard of. */
  | { readonly kind: 'unconsumed'; readonly feature: string; readonly version: string; readonly count: number }
  | { readonly kind: 'policyChanged' }
  /** A seat is this user's from now on. `from`: whose it was before; absent: it was nobody's, or this user's. */
  | { readonly kind: 'seatNamed'; readonly seat: NamedSeatView; readonly from?: string }
  | { readonly kind: 'seatFreed'; readonly seat: NamedSeatView }
  | { readonly kind: 'opened' }
  /** Checkouts are closed, and sessions that are not known any more have ended. */
  | { readonly kind: 'recovered' }
  /** A right was given, or taken where there is no `role`. */
  | ({ readonly kind: 'administrator'; readonly name: string } & Partial<Omit<Administrator, 'name'>>)
  /** An administrator acts. `by`: the name, or the key where nobody has it any more. `about`: the request in short. `doneMs`: it was carried out before, then. */
  | {
      readonly kind: 'act';
      readonly by: string;
      readonly verb: string;
      readonly about: string;
      readonly doneMs?: number;
    }
  | { readonly kind: 'drainChanged'; readonly server: string; readonly on: boolean }
  /** The usage record is signed up to a record of it, by a server's identity key. */
  | {
      readonly kind: 'signed';
      readonly signed: number;
      readonly head: string;
      readonly key: string;
      readonly signature: string;
    };

/** What `apply` gives. */
export interface LedgerResult {
  readonly reply: LedgerReply;
  readonly events: readonly LedgerEvent[];
  /** What the command adds to the usage record; nothing before ledger version 5. */
  readonly lines: readonly AddedLine[];
}

/** The state as a whole, for status and for the server's own decisions. */
export interface LedgerSummary {
  readonly licenseTimeMs: number;
  readonly licenseHash: string | null;
  readonly settings: LedgerSettings | null;
  /** False until checkouts are open (docs/guarantees.md, M1 Forming and M5 Recovery). */
  readonly isOpen: boolean;
  readonly ledgerVersion: number;
  /** License time of the newest `recover`, or null. */
  readonly recoveredAtMs: number | null;
  readonly drained: readonly string[];
  readonly sessions: number;
  readonly grants: number;
  readonly queued: number;
}
