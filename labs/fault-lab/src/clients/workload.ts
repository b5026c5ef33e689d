/**
 * The workload of a client host's clients. For each field ending in `Max`, values are picked at random from 0 up to
 * that limit.
 */
export interface Workload {
  /** Operations that a client has in flight simultaneously. */
  readonly atOnce: number;
  /** The pause before each operation, ms. */
  readonly thinkMsMax: number;
  /** How long an operation holds its seats, ms. */
  readonly holdMsMax: number;
  /** The same for long operations. */
  readonly longHoldMsMax: number;
  /** The share of long operations, from 0 to 1. */
  readonly longHoldShare: number;
  /** How long half of the checkouts may wait in the queue, ms. The others don't wait. */
  readonly waitMsMax: number;
  /** If set, every request waits this long for a server and in the queue, and none may fail. */
  readonly timeoutMs?: number;
  /** Features of which a client keeps a seat until it closes, once for each mention. None of these may be lost. */
  readonly keeps?: readonly string[];
  /** The lifetime of a client, after which another replaces it, ms. Undefined: unlimited. */
  readonly lifeMsMax?: number;
  /** The interval at which clients are polled for the grants that they hold. */
  readonly pollMs: number;
}

/** The highest load that a few clients can make, so that seats are always contended. */
export const labWorkload: Workload = {
  atOnce: 3,
  thinkMsMax: 300,
  holdMsMax: 100,
  // Some operations outlast a lease.
  longHoldMsMax: 8_000,
  longHoldShare: 0.02,
  waitMsMax: 4_000,
  pollMs: 10,
};
