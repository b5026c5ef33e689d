/** The logic's timing, ms. Some can be set in `ClientOptions`. */
export interface LogicTiming {
  /** How long a request looks for a leader (guarantee F4 Finding control). */
  readonly controlWaitMs: number;
  /** Delay between the first dials of a search, so that no other server is dialled if the first is a healthy leader. */
  readonly staggerMs: number;
  /** Pause before an address is dialled again. It doubles each time up to `redialMsMax`, with a jitter of ±50 %. */
  readonly redialMsMin: number;
  readonly redialMsMax: number;
}

export const defaultTiming: LogicTiming = {
  controlWaitMs: 10_000,
  staggerMs: 50,
  redialMsMin: 100,
  redialMsMax: 15_000,
};

/** Multiplies `controlWaitMs` while a server has accepted the connection but not sent its welcome, a sign of load. */
export const busyWaitFactor = 3;
/** The pause before a request is repeated, until a welcome sets another value (guarantee F4 Finding control). */
export const repeatAfterMsDefault = 250;
/** The lease that the client assumes until a welcome sets another value (guarantee L1 Lease). */
export const leaseMsDefault = 60_000;
/**
 * After this many times `repeatAfterMs` without an answer, a server is redialled while its old connection stays open,
 * unless a better server is known.
 */
export const staleFactor = 4;
/** Longest time without an answer before a slow server is dialled again. */
export const staleMsMax = 20_000;
/**
 * The least silence after which a connection is given up for a checkin, a call or after a sleep, ms. The machine may
 * have changed networks, which ends no connection.
 */
export const hurriedSilenceMsMin = 1_000;
/** The silence after which a closing client gives its connection up, ms. */
export const closeSilenceMs = 1_000;
/** The longest silence after a sleep, ms. It leaves time for a new connection before `lost` is reported. */
export const sleptSilenceMsMax = 2_000;
/** The age from which a dial that no machine has accepted is replaced for a new call, ms. */
export const swallowedDialMsMin = 1_000;
/** The longest backoff of an address while a call waits, before its jitter, ms. A longer one could outlast the call. */
export const callBackoffMsMax = 1_600;
/** The longest time between two dials of an address while a seat is lost, ms. */
export const lostRedialMsMax = 10_000;
/** That limit applies for this long before a lease ends too, so that a network that is back saves the seat. */
export const lastTriesMsMax = 15_000;
/** How long an accepted dial gets for its handshake before another server is dialled for a waiting call, ms. */
export const handshakeWaitMsMin = 3_000;
/** The minimum stagger and handshake wait while a call waits, as fractions of the total reconnect time. */
export const stormStaggerFraction = 1 / 100;
export const stormHandshakeWaitFraction = 1 / 10;
/** The handshake wait while no call waits, as a fraction of the lease. Seats stay held meanwhile. */
export const idleHandshakeWaitFraction = 1 / 6;
/**
 * While no call waits: how long a dial may stay unaccepted before another server is dialled, ms. Operating systems
 * retransmit a lost SYN after one second and after three.
 */
export const idleStaggerMs = 4_000;
/** While no call waits: the least wait for one server, however little of the lease is left, ms. */
export const idleWaitMsMin = 1_000;
/**
 * While no call waits and another dial is pending: the pause before a failed dial is retried, as a fraction of the
 * lease.
 */
export const idleRedialFraction = 1 / 6;
/**
 * If wall clock and monotonic clock diverge by more than this since the last answer, the machine was suspended or a
 * clock was set (guarantee L4 Lost).
 */
export const clockSkewMsMax = 1_000;
/** How long to wait for an answer after such clock skew before emitting `lost`. */
export const clockSkewGraceMs = 5_000;
/** The client ends a queue wait this much later than the server, because the server's denial has more details. */
export const waitGraceMs = 1_000;
/**
 * The minimum pause before a waiting checkout asks again whether checkouts are open. They open late if the leader has
 * changed meanwhile.
 */
export const openingPauseMsMin = 1_000;
/**
 * A consumption looks for a leader at most this long, whatever `controlWaitMs` is: the servers remember it for 5
 * minutes (`ledgerLimits.consumptionRememberedMs`), and a later repeat would use the units twice.
 */
export const consumptionWaitMsMax = 120_000;
/** The license is fetched this long before a held grant expires, so that a renewal takes effect without a gap. */
export const expiryFetchLeadMs = 60_000;
/** Timeout of `close()` and disposal. */
export const closeWaitMs = 2_000;
/** Timeout of `close()` after a disposal that has timed out. */
export const closeAgainWaitMs = 250;
/** How much longer `close()` waits once it has given up a silent connection, ms. */
export const closeExtensionMs = 3_000;
/** An announced leadership transfer that has not happened after this time is ignored. */
export const movingMsMax = 15_000;
/** A watching client probes a connection that has been quiet for this long, ms. */
export const probeAfterMs = 5_000;
/** It gives the connection up if no message follows the probe within this time, ms. */
export const probeAnswerMs = 5_000;
/** It reports itself unavailable after this long without a leader, ms. An ordinary failover takes less. */
export const leaderGraceMs = 10_000;
/** Node can't exit during a dial. So an idle client that searches pauses this often, and for this long, ms. */
export const idleSearchMs = 10_000;
export const idleSearchPauseMs = 100;
/** How often it checks whether the lookups that delay the pause have ended, ms. */
export const idleLookupCheckMs = 500;
/** Limit for a session's unanswered requests. Further requests wait. */
export const requestsInFlightMax = 512;
/** A session without grants is not used after this fraction of the default lease, since it may be ending. */
export const idleSessionFraction = 0.75;
