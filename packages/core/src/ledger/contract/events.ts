import type { ActionFields } from './action-fields.ts';
import type { Denial, DeniedRequest } from './denial.ts';
import type { EndReason } from './end-reasons.ts';
import type { ClockStep } from './time-views.ts';
import type { Administrator, ConsumptionView, GrantView, NamedSeatView, QueueView } from './views.ts';

/** A change of state. All servers see the same events in the same order, and the leader notifies clients. */
export type LedgerEvent =
  /** Seats were granted. If the checkout was queued, `place` is the id of its former queue entry. */
  | { readonly kind: 'granted'; readonly grant: GrantView; readonly fromQueue: boolean; readonly place?: string }
  /** A checkout began to wait, in the queue or for a limit. */
  | { readonly kind: 'queued'; readonly entry: QueueView; readonly user: string; readonly host: string }
  /** A checkout that waited for a limit has joined the queue. */
  | { readonly kind: 'admitted'; readonly entry: QueueView }
  /** A request was denied. `times` counts the equal denials since the last such event, which have no `label`. */
  | ({ readonly kind: 'denied'; readonly times: number } & DeniedRequest)
  /** The unused seats of a booking have changed to the grant's `count`. */
  | { readonly kind: 'booked'; readonly grant: GrantView }
  | { readonly kind: 'ending'; readonly grant: GrantView }
  | { readonly kind: 'ended'; readonly grant: GrantView; readonly reason: EndReason; readonly note?: string }
  /**
   * A grant has ended, but seats stay taken until `untilMs` or until their holder retakes them; `lingered` follows. If
   * the holder retakes some of the seats, the event is repeated for the remaining seats.
   */
  | { readonly kind: 'lingering'; readonly grant: GrantView }
  | { readonly kind: 'lingered'; readonly grant: GrantView }
  /**
   * A reload moved seats to another version, or a use joined its user's other named seat; `movedIn` follows.
   * `pool` has the counts of their former pool after the
   * move.
   */
  | {
      readonly kind: 'movedOut';
      readonly grant: GrantView;
      readonly pool: { readonly inUse: number; readonly count: number };
    }
  | { readonly kind: 'movedIn'; readonly grant: GrantView }
  /** A queue entry ended without a grant. `denial`: the reply to a retry of the checkout, if it is a denial. */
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
  | ({
      readonly kind: 'consumed';
      readonly consumption: ConsumptionView;
      readonly user: string;
      readonly host: string;
    } & Partial<RecordedRequest>)
  /** Units were refunded, because their client never got the reply. */
  | {
      readonly kind: 'unconsumed';
      readonly feature: string;
      readonly version: string;
      readonly count: number;
      /** The consumption, if it was made under ledger version 16 or later. */
      readonly of?: RecordedRequest & { readonly user: string; readonly host: string; readonly sinceMs: number };
    }
  | { readonly kind: 'policyChanged' }
  /** Users, by their names after `foldCase`, have joined or left a directory group. */
  | {
      readonly kind: 'members';
      readonly group: string;
      readonly joined: readonly string[];
      readonly left: readonly string[];
    }
  /** The policy no longer names a directory group, so its members are forgotten. */
  | { readonly kind: 'membersDropped'; readonly group: string }
  /** A seat was assigned to a user. `from`: its previous user, if that was another one. */
  | { readonly kind: 'seatNamed'; readonly seat: NamedSeatView; readonly from?: string }
  | { readonly kind: 'seatFreed'; readonly seat: NamedSeatView }
  /** License time has gone on from `fromMs`, while servers ran for `ranMs`. */
  | { readonly kind: 'clock'; readonly fromMs: number; readonly ranMs: number; readonly step?: ClockStep }
  /** License time was set back from `fromMs`. `step`: the number of the first usage record with a wrong time. */
  | { readonly kind: 'timeReset'; readonly fromMs: number; readonly step: number }
  | { readonly kind: 'opened' }
  /** The wait after forming or a recovery has advanced, so some features may have opened. */
  | { readonly kind: 'waited' }
  | { readonly kind: 'yieldChanged' }
  /** Checkouts are closed, and sessions that are not known any more have ended. */
  | { readonly kind: 'recovered' }
  /** A role was granted, or revoked if `role` is absent. */
  | ({ readonly kind: 'administrator'; readonly name: string } & Partial<Omit<Administrator, 'name'>>)
  /**
   * An administrative action. `by`: the administrator's name, or the key if it was removed. `about`: a summary.
   * `doneMs`: its time, if it is recorded afterwards.
   */
  | {
      readonly kind: 'act';
      readonly by: string;
      readonly verb: string;
      readonly about: string;
      readonly fields?: ActionFields;
      readonly doneMs?: number;
    }
  /** A name got the public key `key`, or was removed while it had that key. */
  | {
      readonly kind: 'personalKey';
      readonly change: 'added' | 'replaced' | 'removed';
      readonly name: string;
      readonly key: string;
    }
  | { readonly kind: 'personalKeysRequired'; readonly on: boolean }
  | { readonly kind: 'incident'; readonly code: string; readonly text: string }
  | { readonly kind: 'drainChanged'; readonly server: string; readonly on: boolean }
  /** The usage record is signed up to the record `signed`, by a server's identity key. */
  | {
      readonly kind: 'signed';
      readonly signed: number;
      readonly head: string;
      readonly key: string;
      readonly signature: string;
    };

/** The request behind a consumption, from ledger version 16 on. */
export interface RecordedRequest {
  /** The same for each repeat of the request, also at another instance. It is no secret. */
  readonly request: string;
  readonly project?: string;
  /** See `HolderView`. */
  readonly via?: string;
  readonly label?: string;
}
