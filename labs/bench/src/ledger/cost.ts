/** The costs of a ledger with a given number of grants. */
export interface LedgerCost {
  readonly grants: number;
  /** The number of policy rules; 0: no policy. */
  readonly rules: number;
  /** The rate of the checkouts that fill the ledger. Most are not the first of their session. */
  readonly fillPerSecond: number;
  /** The longest of these checkouts. */
  readonly longestCommandMs: number;
  /** Checkouts and checkins on top of the grants, by all sessions round-robin. */
  readonly commandsPerSecond: number;
  /** Denied checkouts, each with a complete denial. */
  readonly denialsPerSecond: number;
  /** Including the sessions, after a garbage collection. */
  readonly heapBytesPerGrant: number;
  /** The policy's memory before any seat is held. */
  readonly policyHeapBytes: number;
  /** With the sessions, without the policy. */
  readonly snapshotBytesPerGrant: number;
  /** The longest pauses of the event loop. */
  readonly snapshotStopMs: number;
  readonly restoreStopMs: number;
  /** Parsing, checking and previewing a policy. */
  readonly previewStopMs: number;
  /** The command that puts a policy into force. */
  readonly policyStopMs: number;
}
