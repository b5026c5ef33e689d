import type { AdminRole } from '../ledger/contract/admin-roles.ts';
import type { DeniedRequest } from '../ledger/contract/denial.ts';
import type { DenialCode } from '../ledger/contract/denial-codes.ts';
import type { EndReason } from '../ledger/contract/end-reasons.ts';
import type { ClockStep } from '../ledger/contract/time-views.ts';
import type { SeatsTaken } from '../ledger/contract/views.ts';

/** Where a request came from, if it said whom it is for. From ledger version 16 on. */
export interface RecordedOrigin {
  /** The user of the client that asked for `user`, such as a service's account. */
  readonly via?: string;
  /** The request's free text. */
  readonly label?: string;
}

/** The seats of a grant or borrow. The fields have the same names as in `lic status --json`. */
export interface RecordedSeats extends RecordedOrigin {
  /** The grant's id (`g12`), or the borrow's (`b12`): it links the records about it. */
  readonly grant: string;
  readonly feature: string;
  /** The licensed version of the pool. */
  readonly version: string;
  readonly count: number;
  /** The seats of a suite, or the tokens, that it takes; absent if it takes seats of the feature itself. */
  readonly takes?: SeatsTaken;
  readonly user: string;
  readonly host: string;
  /**
   * Seats of the pool that are taken after the command that made this record. So peaks can be found without adding up
   * all earlier records.
   */
  readonly inUse: number;
  /** The licensed seats of the pool at that time, without overdraft; null if uncounted. */
  readonly seats: number | null;
}

/**
 * The content of a record, without its number, time and hash. docs/reference/usage-record.md describes every kind and
 * its fields. Times are license time in ISO 8601, UTC. Fields are only ever added.
 */
export type UsageRecord =
  /**
   * A license came into force. `files` are the signed license files. The vendor's key verifies them, and they name the
   * keys that verify the servers' signatures.
   */
  | { readonly kind: 'license'; readonly licenseHash: string; readonly files: readonly string[] }
  | { readonly kind: 'policy'; readonly text: string }
  /** Users have joined or left the directory group that policies name `group`. `text`: see `parseMemberChanges`. */
  | { readonly kind: 'members'; readonly group: string; readonly text: string }
  /** The policy no longer names a directory group, so its members are forgotten. */
  | { readonly kind: 'membersDropped'; readonly group: string }
  /**
   * `place`: the id of the queue entry that became this grant. `share`: grants with the same value use the same seats.
   * `project`: as reported by the client. `booked`: it is a booking of that many seats. `fromBooking`: its seats were
   * drawn from a booking.
   */
  | ({
      readonly kind: 'granted';
      readonly place?: string;
      readonly share?: string;
      readonly project?: string;
      readonly overdraft?: true;
      readonly inGrace?: true;
      readonly booked?: number;
      readonly fromBooking?: true;
    } & RecordedSeats)
  /** Seats were drawn from a booking or returned to it: `count` of its seats are unused now. */
  | ({ readonly kind: 'booked' } & RecordedSeats)
  /** `times`: the number of equal denials since their previous record, if more than one. */
  | ({ readonly kind: 'denied'; readonly times?: number } & DeniedRequest)
  | ({
      readonly kind: 'queued';
      readonly place: string;
      readonly feature: string;
      readonly version?: string;
      readonly count: number;
      readonly user: string;
      readonly host: string;
      /** When the checkout stops waiting. */
      readonly until: string;
      readonly project?: string;
    } & RecordedOrigin)
  /** A queue entry ended without a grant. `code`: the reason, if the checkout was denied. */
  | ({
      readonly kind: 'unqueued';
      readonly place: string;
      readonly feature: string;
      readonly count: number;
      readonly why: 'cancelled' | 'waitOver' | EndReason;
      readonly code?: DenialCode;
    } & RecordedOrigin)
  /**
   * An administrator, the policy or the license ends a grant. Its seats stay taken until the client has stopped.
   * `note`: the administrator's message.
   */
  | ({ readonly kind: 'ending'; readonly reason: EndReason; readonly note?: string } & RecordedSeats)
  /** `since`: when the seats were granted. So this record is enough if older ones were deleted. */
  | ({
      readonly kind: 'ended';
      readonly since: string;
      readonly reason: EndReason;
      readonly note?: string;
    } & RecordedSeats)
  /**
   * A grant has ended, but `count` of its seats stay taken until `until`. Recorded again if the holder takes some of
   * them again.
   */
  | ({ readonly kind: 'lingering'; readonly until: string } & RecordedSeats)
  | ({ readonly kind: 'lingered' } & RecordedSeats)
  /** A reload moved seats from one version to another. The two records follow each other, one for each pool. */
  | ({ readonly kind: 'movedOut' } & RecordedSeats)
  | ({ readonly kind: 'movedIn'; readonly share?: string } & RecordedSeats)
  | ({
      readonly kind: 'borrowed';
      readonly until: string;
      readonly share?: string;
      readonly project?: string;
    } & RecordedSeats)
  | ({
      readonly kind: 'borrowEnded';
      readonly since: string;
      readonly reason: 'returned' | 'expired';
    } & RecordedSeats)
  /**
   * Units of a metered feature were used. `left`: the units left in its period, without overdraft. From ledger version
   * 16 on, `request` identifies the request, also at another instance, and `project` is as reported by the client.
   */
  | ({
      readonly kind: 'consumed';
      readonly feature: string;
      readonly version: string;
      readonly count: number;
      readonly user: string;
      readonly host: string;
      readonly left: number;
      readonly overdraft?: true;
      readonly inGrace?: true;
      readonly request?: string;
      readonly project?: string;
    } & RecordedOrigin)
  /**
   * Units were given back, because the client had given up before the answer. If they were consumed under ledger
   * version 16 or later, the optional fields are those of that record, and `since` is its time.
   */
  | ({
      readonly kind: 'unconsumed';
      readonly feature: string;
      readonly version: string;
      readonly count: number;
      readonly user?: string;
      readonly host?: string;
      readonly since?: string;
      readonly request?: string;
      readonly project?: string;
    } & RecordedOrigin)
  /** A seat with a named user was assigned to `user`. `from`: its previous owner. */
  | {
      readonly kind: 'seatNamed';
      readonly feature: string;
      readonly version: string;
      readonly user: string;
      readonly from?: string;
    }
  /** An administrator took a seat from its named user, or a reload moved the seat to another version. */
  | { readonly kind: 'seatFreed'; readonly feature: string; readonly version: string; readonly user: string }
  /**
   * License time went from `from` to this record's time, while servers ran for `ranMs`. Between all other records, real
   * time is the difference of their times. `step`: the servers followed a step of their clocks.
   */
  | { readonly kind: 'clock'; readonly from: string; readonly ranMs: number; readonly step?: ClockStep }
  /** License time was set back from `from`. The records from number `step` up to this one have a wrong time. */
  | { readonly kind: 'timeReset'; readonly from: string; readonly step: number }
  /** Checkouts were opened. */
  | { readonly kind: 'opened' }
  /** An operator has recovered the triad. Checkouts are closed, and entries that only other servers had may be lost. */
  | { readonly kind: 'recovered' }
  /**
   * An administrative action was about to begin; the next records show its effects. `by`: the name, or
   * `admin.token of SERVER`. `about`: the request in short. `done`: the server's clock when the action was carried out,
   * if there was no quorum to record it then.
   */
  | {
      readonly kind: 'act';
      readonly by: string;
      readonly verb: string;
      readonly about: string;
      /**
       * The request's fields as JSON, from ledger version 12 on: see `parseActionFields`. They contain names, and
       * `lic report --mask` up to 0.3.0 removes `text` but keeps any key that it does not know.
       */
      readonly text?: string;
      readonly done?: string;
    }
  /**
   * An administrator was granted a role, which expires at `until` if that is set. Without `role`, the role was revoked.
   * `key`: the public key.
   */
  | {
      readonly kind: 'administrator';
      readonly name: string;
      readonly role?: AdminRole;
      readonly key?: string;
      readonly until?: string;
    }
  /** The personal key of a user or job has changed. */
  | { readonly kind: 'personalKey'; readonly change: 'added' | 'replaced' | 'removed'; readonly user: string }
  /** The servers noticed something that a vendor's audit must see. `code`: the code of the related notice. */
  | { readonly kind: 'incident'; readonly code: string; readonly text: string }
  /**
   * A server was drained (`on`), or may become leader again. `server`: its name in the license. `key`: its identity
   * key.
   */
  | { readonly kind: 'drain'; readonly server: string; readonly key: string; readonly on: boolean }
  /**
   * The leader signed the chain up to record `signed`, whose hash is `head`; see `usageSignedBytes`. `key`: its
   * identity key, which the active license names. `signature`: base64url.
   */
  | {
      readonly kind: 'signed';
      readonly signed: number;
      readonly head: string;
      readonly key: string;
      readonly signature: string;
    };

/** The fields that every record begins with. */
export interface UsageRecordHead {
  /** The record's number. Records are numbered from 1, without gaps. */
  readonly n: number;
  /**
   * The hash of the previous record; {@link chainStart} if there is none. Only the first record of a file has it, so
   * that each file can be checked separately.
   */
  readonly after?: string;
  /** The license time of the record. */
  readonly at: string;
}

/** A line of the usage record, parsed: head, content, hash. */
export type UsageLine = UsageRecordHead & UsageRecord & { readonly hash: string };

const signedPrefix = 'lic usage record';

/**
 * The bytes that the signature of a `signed` record covers: `lic usage record`, number and hash, each followed by a
 * line feed.
 */
export function usageSignedBytes({ signed, head }: { readonly signed: number; readonly head: string }): Uint8Array {
  return new TextEncoder().encode(`${signedPrefix}\n${signed}\n${head}\n`);
}
