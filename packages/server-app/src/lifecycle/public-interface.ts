import type { Ledger } from '@lic/core';
import type { ConsensusStatus } from '@lic/interfaces';
import type { StatusReport } from '@lic/protocol';
import type { ServerReadings } from '../observe/metrics/server-readings.ts';

/** The state of a server, for checks of invariants. Read only. */
export interface ServerInspection {
  readonly ledger: Ledger;
  readonly consensus: ConsensusStatus | null;
  readonly state: StatusReport['servers'][number]['state'];
  /**
   * Whether the leader serves a session's queued checkouts. Undefined on a follower, and while the leader delays them,
   * as in the first second of its term.
   */
  readonly isServedInQueue?: ((session: string) => boolean) | undefined;
}

/** One license server. */
export interface Server {
  /** Starts the server. Resolves once it listens, while the triad may still be forming. */
  start(): Promise<void>;
  /** The bound addresses. */
  readonly addresses: readonly string[];
  /** Resolves when this server has formed or found its triad. */
  readonly joined: Promise<void>;
  /** The report of `lic status`. */
  status(): Promise<StatusReport>;
  /** Its state for metrics, with or without a quorum. */
  readings(): Promise<ServerReadings>;
  inspect(): ServerInspection;
  /**
   * Stops the server: notifies its clients, transfers leadership if it is the leader, and shuts down. With `handover:
   * false` it shuts down immediately. Idempotent; never throws.
   */
  stop(options?: { readonly handover?: boolean }): Promise<void>;
}
