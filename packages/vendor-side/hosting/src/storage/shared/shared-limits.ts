/** The times and limits of a process on a shared storage. docs/reference/hosting.md has those that vendors meet. */
export const sharedLimits = {
  /** The shortest and the longest pause between two confirming writes. */
  confirmGapMs: 100,
  confirmEveryMs: 1_000,
  /** How long a read waits for a confirming write. A client that waits meanwhile gives its handshake at least 3 s. */
  confirmReadsMsMax: 1_000,
  /** How often a confirming write checks all tenures, and not only those with a heartbeat. */
  checkAllEveryMs: 2_000,
  /** After this time without a confirmed write, the process fails its health check and takes no customer. */
  unhealthyAfterMs: 5_000,
  /** After this time it stops all servers, so that their clients look elsewhere and no hold runs out unseen. */
  giveUpAfterMs: 20_000,
  /** An owner that has written within this time counts as alive. */
  aliveMs: 3_000,
  /**
   * The shortest time for which a process that is alive keeps a customer. It outlasts the second in which two balancers
   * may disagree. It is well below a client's default wait of 10 s, because a process that has just restarted gets its
   * customers' clients back, and must refuse them for this long.
   */
  takeoverGapMs: 3_000,
  /**
   * So many contests in a row, each within `spreadWithinMs` of the last, raise the alarm. An outage of the network between
   * the balancers and one process causes two, since that process can't notice it.
   */
  spreadContests: 5,
  spreadWithinMs: 600_000,
  /** The time in which the balancers' health checks find that a process is ready again. */
  balancersNoticeMs: 10_000,
  /** For how long after a write has found no room the process reports `storageFull`. */
  fullReportedMs: 60_000,
  /** For how long after such a write it takes no customer from a process that is alive. */
  fullKeepsOwnersMs: 5_000,
  /** The pause after such a write. Each attempt adds to the database's WAL and its log, which need room too. */
  fullPauseMs: 100,
  /** The shortest pause between two test writes before takeovers. */
  roomTestGapMs: 1_000,
  /** How far a process's clock may be from the storage's. */
  clockDifferenceMsMax: 60_000,
  orphansEveryMs: 5_000,
  orphansAtOnceMax: 200,
  /** The pause before a process tries again to start an orphan. It doubles each time. */
  orphanPauseMs: { min: 10_000, max: 600_000 },
  /** The changes of all customers share transactions, so that a slow commit limits the rate of none of them. */
  writes: { itemsMax: 500, bytesMax: 4 * 1_048_576, inFlightMax: 3 },
  takeovers: { itemsMax: 500, inFlightMax: 2 },
  descriptions: { itemsMax: 500, inFlightMax: 1 },
  loads: { itemsMax: 25, inFlightMax: 2 },
} as const;
