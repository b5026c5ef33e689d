import { licenseLimits } from '../../license/license.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { type ClockStep, clockSteps } from '../contract/time-views.ts';
import { licenses } from './admin-commands.ts';
import { boolean, check, countable, epoch, hash, id, list, ms, name, object, optional, text } from './field-checks.ts';

/** Settings that must be equal on all servers, and so are in the log. */
export const settings = {
  /** The default lease, for features without `leaseSeconds` and for sessions without grants. */
  leaseMs: check<number>((value) => ms(value) && value > 0),
  /** Bound of clock drift between a client and a server, as a fraction: 0.01 is 1 %. */
  drift: check<number>((value) => typeof value === 'number' && value >= 0 && value < 1),
  marginMs: ms,
  /** Whether a license may set leases under 10 s, for tests. Otherwise shorter leases are raised to 10 s. */
  allowShortLeases: boolean,
  /**
   * How long a seat stays taken after its borrow has expired; absent: `ledgerLimits.borrowMarginMs`. From ledger
   * version 5 on.
   */
  borrowMarginMs: optional(ms),
};

/** Commands that the leader proposes automatically. */
export const leaderCommandFields = {
  /** The first entry of a triad's log. */
  open: {
    ...licenses,
    settings: object(settings),
    /** All servers were started with `--new`: no client can hold seats from before, so checkouts open immediately. */
    isNew: boolean,
    /** The active ledger rules from here on. */
    ledgerVersion: countable,
  },

  /** The longest wait after forming or a recovery is over, so all features open. */
  opened: {},

  /**
   * The leaders have together waited for `totalMs` of monotonic time since forming or the last recovery. Features with
   * a wait of at most that length open. From ledger version 15 on.
   */
  waited: { totalMs: ms },

  /**
   * Gives a freed seat to a queue entry whose session is bound to the leader. Answered `granted`, or `rejected`:
   * `UNKNOWN_ENTRY`, `SUPERSEDED` (unbound meanwhile), `NO_SEATS` (taken meanwhile; the entry stays in the queue).
   */
  assign: {
    entry: name,
    /**
     * The session's epoch when it was chosen. If the epoch differs at apply, the session was unbound meanwhile and the
     * command does nothing.
     */
    epoch,
    /**
     * The serial of the pool to take the seats from, which the leader chose because no earlier entry waits for them. If
     * absent, any pool may serve. Set from ledger version 5 on, if features share pools.
     */
    pool: optional(countable),
  },

  /**
   * No message of the session was received for `silentMs`. Its grants and queue entries end if their hold has passed;
   * *ending* grants keep their reason. The session ends after its longest hold, which is that of the default lease if
   * it has no grants or queue entries. For a process that has ended, `silentMs` is the longest hold that shall end.
   */
  reclaim: { session: id, silentMs: ms },

  /** Ends *ending* grants whose hold has passed without an acknowledgement. */
  settle: { grants: list(name, ledgerLimits.grantsPerCommandMax) },

  /** The bound connection was closed in an orderly way: grants of features with `reclaim: disconnect` end. */
  disconnect: { session: id, epoch },

  /** Advances license time because a deadline is due; expired features, grants and queue entries end. */
  tick: {},

  /**
   * Advances license time by more or less than the time for which servers ran. Between all other commands, the two are
   * equal. From ledger version 16 on.
   */
  clock: {
    /** The monotonic time for which servers are known to have run since the previous command. */
    ranMs: ms,
    /** Set if the servers follow a step of their clocks. */
    step: optional(check<ClockStep>((value) => clockSteps.some((one) => one === value))),
  },

  /**
   * Sets license time back to `toMs`, but not to before the steps that it undoes. Answered `ok`, or `rejected` as
   * `NO_TIME_STEP`. From ledger version 16 on.
   */
  resetTime: {
    toMs: ms,
    /** The leader undoes provisional steps, because the clocks have returned. That is no incident. */
    isUndo: optional(boolean),
    /** The clock is the vendor's own, so license time may also go back to before the license was issued. */
    isHosted: optional(boolean),
  },

  /**
   * Sets how much the leader may extend each lease while many clients are connected. All holds grow by the same amount.
   * From `leaseExtensionVersion` on (guarantee B3 Seats outlast overload).
   */
  extendLeases: { byMs: check<number>((value) => ms(value) && value <= ledgerLimits.leaseExtensionMsMax) },

  /**
   * Replaces the settings. Grants, queue entries and borrows keep their own times, and waits cover the earlier settings
   * until `retireSettings`. From ledger version 16 on.
   */
  configure: { settings: object(settings) },

  /** Forgets the earlier settings, unless a seat may still be held under them. From ledger version 16 on. */
  retireSettings: {},

  /**
   * Makes the running wait cover the holds under these settings too, because the entries that were lost may have
   * activated them. From ledger version 16 on.
   */
  prolongWait: { settings: object(settings) },

  /** Raises the active ledger version. A server that doesn't know it refuses to apply. */
  raiseVersion: { ledgerVersion: countable },

  /**
   * The leader has signed the usage record up to the record that was the newest at that time. Rejected if that record
   * is already signed. From ledger version 5 on.
   */
  sign: {
    /** The number of the last signed record. `head` is its hash. */
    signed: countable,
    head: hash,
    /** The server's identity key. */
    key: name,
    /** The signature over `usageSignedBytes`, in base64url. */
    signature: name,
  },

  /**
   * Records something that the servers noticed and that a vendor's audit must see. Each command adds a record, so the
   * proposer limits repeats. From ledger version 9 on.
   */
  incident: {
    /** The code of the notice about the incident. */
    code: name,
    text: text(ledgerLimits.incidentCharsMax),
  },

  /**
   * Begins or ends the time in which new seats and units are denied, because another instance of the license grants
   * them (guarantee M9 One instance grants). From ledger version 9 on.
   */
  yield: {
    on: boolean,
    /** The instance that grants, and its servers, as in `RivalServer`. Recorded from ledger version 16 on. */
    rival: optional(
      object({
        instance: name,
        servers: list(name, licenseLimits.serversMax),
        leaseExtensionMs: epoch,
        waitMsMin: epoch,
      }),
    ),
  },
};
