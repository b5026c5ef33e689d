/**
 * The replicated state machine. Deterministic: the same commands at the same indexes give the same results, state and
 * hash on every server (guarantee I9 Same inputs, same state).
 */
export interface StateMachine<Result> {
  /**
   * Called and awaited in log order, before `apply` of the same command. May be asynchronous, for example to verify a
   * license's signature. Must not change the state. If it rejects, this server stops before that index: it is `fenced`,
   * and reports why.
   */
  prepare(command: Uint8Array): Promise<void> | void;
  /**
   * Applies the command at `index` (from 1, rising, with gaps for entries of consensus itself). Bad input is a result,
   * not an error.
   */
  apply(index: number, command: Uint8Array): Result;
  /**
   * Returns the current state in chunks of at most 256 KiB, unaffected by later calls of `apply`. No chunk blocks the
   * event loop for more than 20 ms.
   */
  snapshot(): AsyncIterable<Uint8Array>;
  /** Replaces the state. Throws `SNAPSHOT_INVALID` for an invalid snapshot, and leaves the state unchanged. */
  restore(chunks: AsyncIterable<Uint8Array>): Promise<void>;
  /** Returns the hash of the whole state in O(1), as lower-case hexadecimal. */
  hash(): string;
  /**
   * The time at which a command was made (UTC, ms), if it has one. With it, a server that is restarted often still
   * takes its daily snapshot. Never throws.
   */
  timeOf?(command: Uint8Array): number | undefined;
}
