/** The limits of the usage reports of a hosting process. docs/reference/hosting.md has those that vendors meet. */
export const reportLimits = {
  /** Reader processes. Each works for one customer at a time, so this also bounds the reads from a database. */
  processesMax: 2,
  /** A reader process ends after this long without a report. */
  idleMs: 30_000,
  /** The reports of one customer that run or wait. */
  pendingMax: 32,
  /** How long a report waits for its turn. */
  waitMsMax: 60_000,
  /** How long an estimate may keep its process. A `ReportProcess` limits only single requests. */
  estimateMsMax: 120_000,
  /** The size of one read from the storage. */
  sliceBytes: 256 * 1024,
  /** The size of all copies of usage records. One record may have the share of one reader process. */
  copyBytesMax: 8 * 1024 ** 3,
  /** The customers that have a temporary directory. */
  directoriesMax: 64,
} as const;

export type ReportLimits = Readonly<Record<keyof typeof reportLimits, number>>;
