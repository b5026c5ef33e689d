import { LicError, type LogEntry, type LostEntries } from '@lic/interfaces';

/** The log of one customer's server. A storage implements it, and `singleServerConsensus` runs on it. */
export interface CustomerLog {
  /** Returns the server's record. The first proposal creates the log, and is its record forever. */
  found(proposal: Uint8Array): Promise<Uint8Array>;
  /**
   * Reads the log, and makes the caller its only writer. Throws `STORE_IN_USE` if it has one, and `STORE_FAILED` if it
   * is damaged. An append that a crash has interrupted is either whole or absent.
   */
  open(): Promise<{ readonly contents: LogContents; readonly writer: LogWriter }>;
}

/** The state after all entries up to `index`, the last of which has `term`. */
export interface LogSnapshot {
  readonly index: number;
  readonly term: number;
  readonly chunks: readonly Uint8Array[];
}

export interface LogContents {
  readonly snapshot: LogSnapshot | undefined;
  /** The entries after the snapshot, without a gap. */
  readonly entries: readonly LogEntry[];
}

/**
 * Writes a log. Its owner makes one call at a time. A call that fails with `STORE_FULL` has changed nothing. After any
 * other failure, the owner only calls `close`.
 */
export interface LogWriter {
  /** In a shared storage: the term of the takeover, which is above those of all former owners. */
  readonly term?: number;
  /**
   * In a shared storage: resolves if no other process had taken the log when the call was made. It may be called at
   * any time, and does not wait for the other calls.
   */
  confirm?(): Promise<void>;
  /** Resolves once the entries are durable. */
  append(entries: readonly LogEntry[]): Promise<void>;
  /** Atomically replaces the contents by shorter ones that lead to the same state. */
  compact(contents: LogContents): Promise<void>;
  /** Never rejects. */
  close(): Promise<void>;
}

/** Chooses the commands that a salvage appends to the `kept` part of a log, in place of the `lost` one. */
export type LogAmendment = (kept: LogContents, lost: LostEntries) => Promise<readonly Uint8Array[]>;

/** The entries with which a salvage continues the `kept` part of a log. */
export async function amendmentOf(kept: LogContents, lost: LostEntries, amend?: LogAmendment): Promise<LogEntry[]> {
  const { index, term } = endOf(kept);
  const commands = (await amend?.(kept, lost)) ?? [];
  return commands.map((data, at) => ({ index: index + 1 + at, term, kind: 'command', data }));
}

/** What was left of a log. */
export interface Salvage {
  /** What was wrong, as a sentence. Null if the log was whole. */
  readonly damage: string | null;
  /** The index of the last entry that was kept; 0 if there is none. */
  readonly lastIndex: number;
  /** Where the damaged log is kept for inspection. */
  readonly keptAt: string | null;
}

/** The index and term of the last entry, which the snapshot may cover. Both are 0 in an empty log. */
export function endOf({ snapshot, entries }: LogContents): { readonly index: number; readonly term: number } {
  return entries.at(-1) ?? snapshot ?? { index: 0, term: 0 };
}

/** The chunks in the form in which a state machine restores them. */
export async function* chunksOf({ chunks }: LogSnapshot): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

export function logInUse(label: string): LicError {
  return new LicError('STORE_IN_USE', `The log of the customer ${label} is in use by its server.`, {
    retryable: true,
    details: { label },
  });
}

export function logMissing(label: string): LicError {
  return new LicError('STORE_MISUSE', `The customer ${label} has no log yet.`, { details: { label } });
}
