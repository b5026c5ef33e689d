/** What a sentence for people says, as data. Programs decide by the cause, since the sentence may be reworded. */
export interface Cause<Code extends string = string> {
  readonly code: Code;
  /** The names and numbers that belong to the code. */
  readonly values?: Readonly<Record<string, string | number>> | undefined;
}

/**
 * Why a server takes no part in its triad:
 * - `LOG_DAMAGED`: its log is damaged, at `offset` in `file`. It needs a resync, which the recovery of another server
 *   does not carry out.
 * - `LOG_OUTDATED`: its data directory is an older copy, as `peer` knows. It needs a resync.
 * - `DISK_FAILED`: its disk has failed, and the log must be reopened. `reason` is `noSpace` if the disk was full.
 * - `DISK_FULL`: its disk is full. The write is retried automatically.
 * - `IDENTITY_IN_USE`: another process has its identity key.
 * - `FORMING`: it only waits for the other servers of a new triad.
 * - `SHARED_LOG_REFUSED`: the service of its shared log responds, but rejects its requests.
 * - `SHARED_LOG_REPLACED`: another instance of that service responds than before, as after some restores. The server
 *   ignores that instance until it is recovered, repaired or restarted.
 * - `OTHER`: anything else.
 */
export type TroubleCode =
  | 'LOG_DAMAGED'
  | 'LOG_OUTDATED'
  | 'DISK_FAILED'
  | 'DISK_FULL'
  | 'IDENTITY_IN_USE'
  | 'FORMING'
  | 'SHARED_LOG_REFUSED'
  | 'SHARED_LOG_REPLACED'
  | 'OTHER';
