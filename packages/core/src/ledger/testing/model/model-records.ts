import type { RequesterAttributes } from '../../../policy/document.ts';
import type { EndReason } from '../../contract/end-reasons.ts';
import type { HolderFields } from '../../state/holder-identity.ts';
import type { TestFeature } from '../ledger-fixture.ts';
import type { Key, ModelDenial } from './model-replies.ts';

/** What a request has said about its holder. */
export type Named = HolderFields | undefined;

/** Seats that several grants have. */
export interface Share {
  /** The share's first grant. A session that begins again under its old id may reuse this key. */
  readonly first: Key;
  /** The attributes that the sharers have in common. */
  terms: string;
  /** In the order in which they began. */
  readonly serial: number;
}

/** The pool and the feature that seats were taken as, each as `name version`. Noted at the first reload. */
interface Origin {
  readonly pool: string;
  readonly granted: string;
}

/** A grant of the model. */
export interface Held {
  readonly key: Key;
  /** Grants and borrows are numbered in the order in which they began. */
  readonly order: number;
  readonly session: string;
  readonly named: Named;
  readonly seq: number;
  pool: string;
  /** Seats of the pool. For a booking: those that no checkout uses. */
  count: number;
  /** The key of this booking, or of the booking that the seats came from. */
  readonly booking: string | undefined;
  /** For a booking: the seats of the pool that were booked. */
  readonly booked: number | undefined;
  /** The requested feature as `name version`, if it is not the pool's own, and its price in seats of the pool. */
  as: string | null;
  readonly price: number;
  origin?: Origin;
  sinceMs: number;
  readonly leaseMs: number;
  readonly holdMs: number;
  readonly reclaim: 'lease' | 'disconnect';
  readonly isOverdraft: boolean;
  readonly display: string | undefined;
  readonly address: string | undefined;
  /** The same object in all grants that share these seats; null if they are not shared. */
  share: Share | null;
  ending: { readonly reason: EndReason; readonly note?: string } | null;
}

/** Seats that stay taken although they were given back. */
export interface Lingering {
  readonly key: Key;
  pool: string;
  /** The attributes that a checkout must have to reuse the seats. */
  holder: string;
  readonly user: string;
  readonly host: string;
  count: number;
  sinceMs: number;
  untilMs: number;
  /** See `ModelCalendar.deadline`. */
  readonly serial: number;
  readonly booking: string | undefined;
  /** The client whose reservations the seats use. */
  readonly client: RequesterAttributes | undefined;
}

/** A seat of a named user. */
export interface Name {
  pool: string;
  /** The seat's user or, if the seat is free, its last user. Empty for a spare seat. */
  user: string;
  sinceMs: number;
  isFree: boolean;
  /** The pool in which it was first assigned. */
  readonly origin: string;
  /** Which change of its period gave it to this user; 0: none. */
  change: number;
  /** The share that the previous user still had when the seat was reassigned. */
  leaving: Share | null;
}

/** Borrowed seats of the model. */
export interface Borrowed {
  readonly id: string;
  /** See {@link Held.order}. */
  readonly order: number;
  /** The requester, as the policy's rules see it. */
  readonly requester: RequesterAttributes;
  pool: string;
  readonly user: string;
  readonly host: string;
  readonly count: number;
  as: string | null;
  readonly price: number;
  origin?: Origin;
  sinceMs: number;
  untilMs: number;
  /** The borrow margin when it was borrowed. */
  readonly marginMs: number;
  /** The license's terms when it was borrowed. */
  readonly terms: TestFeature['borrow'];
  /** Null if the seats are not shared. */
  share: Share | null;
  /** The seats that would be lingering but for this borrow. */
  owed: { readonly count: number; readonly untilMs: number };
}

/** A waiting booking of several features. */
export interface Joint {
  readonly features: readonly string[];
  keepsFromMs: number;
}

/** A queue entry of the model. */
export interface Waiting {
  readonly key: Key;
  readonly session: string;
  readonly named?: Named;
  readonly seq: number;
  readonly feature: string;
  readonly version?: string | undefined;
  readonly releasedAt?: string | undefined;
  readonly display?: string | undefined;
  readonly shareKey?: string | undefined;
  readonly address?: string | undefined;
  readonly count: number;
  readonly countMin?: number | undefined;
  readonly booking?: string | undefined;
  readonly book?: boolean | undefined;
  /** For a booking of several features: the same object in all their entries. */
  readonly joint?: Joint | undefined;
  /** While it waits for a limit: the position of the one at which it stands. */
  limitAt?: number;
  readonly isAdmitted?: boolean;
  credential?: string | undefined;
  untilMs: number;
  /** See `ModelCalendar.deadline`. */
  readonly serial: number;
  readonly leaseMs: number;
  readonly holdMs: number;
}

/** The outcome of a request that has no grant or queue entry now. */
export type Past =
  | { readonly type: 'done' | 'refused' }
  | { readonly type: 'denied'; readonly denial: ModelDenial }
  | { readonly type: 'borrowed' | 'consumed'; readonly id: string }
  | {
      readonly type: 'ended';
      readonly reason: EndReason;
      readonly isGrant: boolean;
      unreportedSince: 'never reported' | number | null;
    };

/** A session of the model. */
export interface Client {
  readonly id: string;
  readonly secretHash: string;
  readonly user: string;
  readonly host: string;
  readonly project?: string;
  readonly product?: string;
  hasPersonalKey?: boolean;
  epoch: number;
  floor: number;
  openAttempt: number;
  resume: { readonly request: string; attempt: number } | null;
  lastSeq: number;
  awaited: number;
  readonly past: Map<number, Past>;
}
