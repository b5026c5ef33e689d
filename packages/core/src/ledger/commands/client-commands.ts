import { ledgerLimits } from '../contract/limits.ts';
import {
  boolean,
  check,
  countable,
  epoch,
  hash,
  id,
  list,
  ms,
  name,
  nonEmpty,
  number,
  object,
  optional,
} from './field-checks.ts';

export const request = {
  /** The id of the session: 128 random bits from the client, as 22 characters of base64url. */
  session: id,
  /**
   * The sequence number of the request. It starts at 1, and increases by one with each new request of the session. A
   * repeat keeps its number.
   */
  seq: countable,
  /** The lowest sequence number whose answer the client still awaits. Results with lower numbers are dropped. */
  awaited: countable,
  /**
   * The attempt number, which starts at 1, and increases with each repeat of this request. It distinguishes a delayed
   * first copy from the repeat that overtook it. It matters only for sequence 1 with epoch 0; later the epoch does that
   * job.
   */
  attempt: countable,
  /** The epoch of the connection that the request came on; 0 for a new session's sequence 1. */
  epoch,
};

/** The client's identity, as the client reports it. */
export const opening = {
  /** SHA-256 (hex) of the session's secret. */
  secretHash: hash,
  user: name,
  host: name,
  /** The client's project and product, for rules of the policy. From ledger version 5 on. */
  project: optional(name),
  product: optional(name),
};

// The fields that say what a client requests. Values that a person may have typed are checked in `apply`, which denies
// `INVALID_REQUEST` with an explanation.
const wanted = {
  feature: name,
  /** The minimum version; absent: any. */
  version: optional(name),
  /** When the product was released, a date or an instant: for features with `supportedUntil`. */
  releasedAt: optional(name),
  /** The client's address, stamped by the leader: for rules of the policy. From ledger version 5 on. */
  address: optional(name),
  /** Seats or units, from 1. */
  count: number,
};

export const item = {
  ...wanted,
  /** The user's display, and the vendor-defined sharing key: for features with `sharedBy`. */
  display: optional(name),
  shareKey: optional(name),
  /** The smallest number of seats that the client accepts. Default: `count`. From ledger version 5 on. */
  countMin: optional(number),
};

const first = {
  /** The client's identity, which begins the session. Only the request with sequence number 1 has it. */
  opening: optional(object(opening)),
};

/** Whom a request is for. Before ledger version 16 these fields are ignored, so they must not be proposed. */
const holder = {
  /** The user and the project that hold the seats or units. Each defaults to the session's. */
  user: optional(nonEmpty(ledgerLimits.nameCharsMax)),
  project: optional(nonEmpty(ledgerLimits.nameCharsMax)),
  /** Free text for finding one operation. */
  label: optional(nonEmpty(ledgerLimits.labelCharsMax)),
};

const halted = {
  /**
   * Set by the leader if the servers' states differ and it is unknown which is right: the request is denied
   * `STATE_DIFFERS` (guarantee M7 States that differ). From ledger version 2 on.
   */
  isHalted: optional(boolean),
};

const credential = {
  /**
   * The key of the request's connection: `licenseKeyCredential`, or the public key of a personal key. Only a hosted
   * server sets it. Without it, and before ledger version 13, personal keys are neither checked nor required.
   */
  credential: optional(name),
};

const pastQueue = {
  /**
   * Lets the request skip the queue. The leader sets it if no queued session is bound to the leader and the first
   * second of the term is over. Otherwise a pool with a queue serves only the queue.
   */
  pastQueue: optional(boolean),
};

/** Commands that a client's request causes. */
export const clientCommandFields = {
  /**
   * Takes seats. It is one request, but uses one sequence number per feature, from `seq` on, so that each grant has its
   * own number.
   */
  checkout: {
    ...request,
    ...item,
    ...first,
    ...holder,
    /**
     * Further features, granted all or nothing. Only a booking can queue them, and none may be named twice. From ledger version
     * 5 on; not to be proposed before.
     */
    more: optional(list(object(item), ledgerLimits.featuresPerCheckoutMax - 1)),
    /** How long the checkout may wait in the queue; absent or 0: denied immediately if the pool is full. */
    waitMs: optional(number),
    /** SHA-256 (hex) of a booking's key: seats are drawn from that booking if it has them. From ledger version 11 on. */
    booking: optional(hash),
    /** Makes a booking under `booking` instead. Not to be proposed before ledger version 11. */
    book: optional(boolean),
    /** With `book`: replaces an equal booking that the same holder has in another session. */
    takeOver: optional(boolean),
    ...pastQueue,
    ...halted,
    ...credential,
  },

  /**
   * Cancels a queued checkout, after an abort or the client's own timeout. If the seat was granted meanwhile, the
   * answer says so.
   */
  cancel: {
    ...request,
    /** The sequence number of the checkout that waits. */
    checkoutSeq: countable,
  },

  checkin: { ...request, grant: name },

  /**
   * The client has stopped holding these *ending* grants: they end. Active grants and those of other sessions are
   * ignored.
   */
  acknowledge: { ...request, grants: list(name, ledgerLimits.grantsPerCommandMax) },

  /** The client ends its session; its grants and queue entries end with it. */
  goodbye: request,

  /**
   * Binds a session to the requesting connection (I6). Takes no seat and raises the epoch. Needs the secret and one of:
   * - an epoch from any attempt of the session's latest raise (0 while only sequence 1 was answered);
   * - the latest resume's `request`, with the same or a higher attempt. The same attempt is a duplicate, and is
   *   answered again without a raise.
   *
   * Anything else comes from a stale copy of the client, and is `SUPERSEDED`.
   */
  resume: {
    session: id,
    secretHash: hash,
    /** The epoch that the client knows. */
    epoch,
    /** The random id of this resume, as 22 characters of base64url. All its repeats have the same id. */
    request: id,
    /** The attempt number, which starts at 1, and increases with each repeat. */
    attempt: countable,
  },

  /**
   * Takes seats until a fixed time. They need no heartbeats, and outlast the requesting session (guarantee L7 Borrowed
   * seats). Answered `borrowed`, or `denied` as a checkout is. It never waits. Before ledger version 5 it is rejected,
   * and uses no sequence number.
   */
  borrow: {
    ...request,
    ...wanted,
    ...first,
    /**
     * The client's own id, 22 characters of base64url: whoever knows it may return the borrow. It is remembered until
     * the borrow expires.
     */
    borrow: id,
    display: optional(name),
    /** The requested expiry in license time, UTC milliseconds. If the license expires earlier, the answer says so. */
    untilMs: ms,
    ...pastQueue,
    ...halted,
    ...credential,
  },

  /**
   * Uses up units of a metered feature. Answered `consumed`, or `denied` as a checkout is. It never waits. From ledger
   * version 5 on, as `borrow`.
   */
  consume: {
    ...request,
    ...wanted,
    ...first,
    ...holder,
    /** The client's own id, 22 characters of base64url. Remembered for `ledgerLimits.consumptionRememberedMs`. */
    consumption: id,
    /** The smallest number of units that the client accepts. Default: `count`. */
    countMin: optional(number),
    ...halted,
    ...credential,
  },

  /**
   * Returns borrowed seats early, or units whose client gave up before it received the reply. Answered `ok` even if the
   * id is unknown, or `rejected`: `BORROW_NOT_RETURNABLE`. From ledger version 5 on.
   */
  return: {
    /** The client's id of the borrow or consumption. An administrator names a borrow by its id in reports (`b12`). */
    borrow: name,
  },

  /**
   * Restores a borrow that was lost in a recovery, from its token. The proposer has verified that the previous triad
   * issued the token. Its seats are taken even if too few are free (guarantee M5 Recovery). Answered `ok`, even if the
   * borrow exists or has expired; else `rejected`: `BORROW_NOT_LOST`, `BORROW_RETURNED`, `BORROW_ID_IN_USE`,
   * `UNKNOWN_FEATURE`. From ledger version 5 on.
   */
  acceptBorrow: {
    borrow: id,
    user: name,
    host: name,
    feature: name,
    version: name,
    count: check<number>((value) => countable(value) && value <= ledgerLimits.countMax),
    sinceMs: ms,
    untilMs: ms,
  },
};
