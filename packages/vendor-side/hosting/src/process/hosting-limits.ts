/** The limits of a hosting process. docs/reference/hosting.md has those that vendors meet. */
export const hostingLimits = {
  /** The time from a connection's handshake to its hello. */
  helloMsMax: 10_000,
  /** The size of a hello. The process parses no longer message of a stranger. */
  helloCharsMax: 4_096,
  /** What a connection may send, with its hello, while its server wakes. */
  heldCharsMax: 65_536,
  heldFramesMax: 32,
  /** The connections of one access id that wait for their server to wake. Only the server knows the seats sold. */
  waitingConnectionsMax: 2_000,
  /**
   * How long an idle server stays awake, and how long a failed one stays stopped. So a customer causes at most one
   * wake-up in this time, and the process needs no rate limiter for a customer who sleeps.
   */
  restMs: 10_000,
  /** The shortest time between two reads of one customer's list of personal keys. */
  keyListGapMs: 1_000,
  endedKeys: {
    /** How long after the start of a sleep the process repeats the denials of ended personal keys. */
    rememberMs: 300_000,
    /** Their wake-ups meanwhile. Returns, hellos and other requests that need the server each have this budget. */
    wakeUps: { perSecond: 1 / 300, burst: 5 },
  },
  /** How many wake-ups may be in flight, and for how long one counts as in flight. */
  wakeUps: { inFlightMax: 32, countedMsMax: 250 },
  load: {
    measureEveryMs: 500,
    /** How long the process counts as overloaded after a sign of it. That spans two of each server's own checks. */
    overloadLastsMs: 5_000,
    /** The estimate of the time that another process takes to wake one customer's server. */
    wakeUpMs: 10,
  },
  /** The longest time between two successful pulls of a customer who is awake. Jitter shortens it by up to a fifth. */
  pullEveryMs: 600_000,
  /** The same after a pull that has failed, or that a limit has prevented. */
  pullRetryMs: 60_000,
  /** The shortest time between two pulls of one customer. */
  pullGapMs: 10_000,
  /** How long after its start a pull may delay a client whom the stored answer admits. */
  pullWaitMsMax: 1_000,
  /** The time after which a pull is given up. */
  pullMsMax: 10_000,
  /**
   * Pulls before denials, and those for an access id that the stored answer refuses, have budgets of their own. So
   * neither full pools nor the machines of ended sales keep other customers from starting.
   */
  pullRates: {
    access: { perSecond: 10, burst: 50 },
    denial: { perSecond: 10, burst: 50 },
    routine: { perSecond: 50, burst: 200 },
    /** Anybody can cause these, by showing a secret for a label that has no data here. */
    unknownLabel: { perSecond: 2, burst: 20 },
  },
  pullsInFlightMax: { access: 50, denial: 50, routine: 200, unknownLabel: 10 },
  /** How long one request may list pools, and after how many failed pulls in a row the office counts as down. */
  poolList: { pageMs: 5_000, failuresInRowMax: 3 },
  consoles: {
    /** The open requests and event streams of one customer's administrators. All customers share `limits.http.open`. */
    openPerCustomerMax: 64,
    /** The time after which an event stream ends. A page that is still in use opens another. */
    streamMsMax: 300_000,
    /** The bodies of all requests, and the answers that were not read yet. Beyond it, the largest holder is closed. */
    unreadBytesMax: 128 * 2 ** 20,
  },
  /** The pause between two searches for old usage files. */
  retentionEveryMs: 6 * 3_600_000,
  /** How long the result of a test write counts for the health check, and how long that write may take. */
  probeMs: 5_000,
} as const;
