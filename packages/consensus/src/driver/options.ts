import { appendLimits } from '../core/replication.ts';

/** Options of {@link raft}. */
export interface RaftOptions {
  /** A snapshot is taken after this many applied entries. Default 16 384. */
  readonly snapshotEntries?: number;
  /** A snapshot is also taken after this many bytes of commands. Default 64 MiB. */
  readonly snapshotBytes?: number;
  /**
   * The number of entries before a snapshot that stay in memory, so that a follower needs no snapshot after a short
   * absence. Default 2 000.
   */
  readonly keepEntries?: number;
  /** Bytes of commands in flight; more are refused as `BUSY`. Default 16 MiB. */
  readonly inFlightBytesMax?: number;
  /** Commands in flight; more are refused as `BUSY`. Default 65 536. */
  readonly inFlightMax?: number;
  /** The maximum size of one append to a follower, unless a single command is larger. Default 256 KiB. */
  readonly appendBytesMax?: number;
  /** The maximum number of entries in one append. Default 16 384. */
  readonly appendEntriesMax?: number;
  /** The maximum number of appends in flight to one follower. Default 8. */
  readonly appendsInFlightMax?: number;
  /**
   * How long a starting server waits for the last peers to answer its rollback check before it votes
   * (guarantee M3 Lost disks). Milliseconds, default 10 s.
   */
  readonly witnessWaitMs?: number;
}

export function withDefaults(options: RaftOptions): Required<RaftOptions> {
  return {
    snapshotEntries: options.snapshotEntries ?? 16_384,
    snapshotBytes: options.snapshotBytes ?? 64 * 1024 * 1024,
    keepEntries: options.keepEntries ?? 2_000,
    inFlightBytesMax: options.inFlightBytesMax ?? 16 * 1024 * 1024,
    inFlightMax: options.inFlightMax ?? 65_536,
    appendBytesMax: options.appendBytesMax ?? appendLimits.bytesMax,
    appendEntriesMax: options.appendEntriesMax ?? appendLimits.entriesMax,
    appendsInFlightMax: options.appendsInFlightMax ?? appendLimits.inFlightMax,
    witnessWaitMs: options.witnessWaitMs ?? 10_000,
  };
}
