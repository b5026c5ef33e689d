import type { Ledger, LedgerResult } from '@lic/core';
import { decodeCommand } from '@lic/core/internal/ledger';
import type { Logger, StateMachine } from '@lic/interfaces';

/** The state hash after a log index was applied. */
export interface HashNote {
  readonly index: number;
  readonly hash: string;
}

/**
 * State hashes are recorded at multiples of this many log entries (guarantee I9 Same inputs, same
 * state). The newest hashes are kept.
 */
export const hashNoteEntries = 1_024;
const hashNotesMax = 16;

/** The ledger as the state machine of consensus. It also records state hashes, which the servers compare. */
export interface LedgerStateMachine extends StateMachine<LedgerResult> {
  /** Returns the state hashes at multiples of {@link hashNoteEntries}, oldest first. */
  hashNotes(): readonly HashNote[];
}

/** The callbacks that run when the ledger has changed. */
export interface LedgerStateMachineHooks {
  /** Called within `apply`, in log order. */
  onApplied(result: LedgerResult, index: number, command: Uint8Array): void;
  /** Called after the ledger was restored from a snapshot. */
  onRestored(): void;
  /**
   * Resolves once the usage record is durable outside of the log. A snapshot is not complete before then, so that the
   * log keeps all lines that are still needed.
   */
  keepUsage(): Promise<void>;
}

/** Wraps the ledger as a state machine. If a hook throws, the error is logged and the entry stays applied. */
export function createLedgerStateMachine(
  ledger: Ledger,
  logger: Logger,
  hooks: LedgerStateMachineHooks,
): LedgerStateMachine {
  let notes: HashNote[] = [];
  let notedIndex = 0;
  let isIndexKnown = true;

  const note = (index: number): void => {
    const checkpoint = Math.floor((index - 1) / hashNoteEntries) * hashNoteEntries;
    if (checkpoint > notedIndex && isIndexKnown) {
      notes.push({ index: checkpoint, hash: ledger.hash() });
      if (notes.length > hashNotesMax) notes.shift();
    }
    notedIndex = Math.max(notedIndex, checkpoint);
    isIndexKnown = true;
  };
  const callHook = (hook: () => void): void => {
    try {
      hook();
    } catch (error) {
      logger.error('a component failed while handling an applied command', { err: error });
    }
  };
  return {
    prepare: (command) => ledger.prepare(command),
    apply(index, command) {
      note(index);
      const result = ledger.apply(index, command);
      callHook(() => hooks.onApplied(result, index, command));
      return result;
    },
    snapshot() {
      const kept = hooks.keepUsage();
      // A failure is reported at the end of the snapshot.
      kept.catch(() => {});
      return completeAfter(ledger.snapshot(), kept);
    },
    async restore(chunks) {
      await ledger.restore(chunks);
      // A snapshot may be of any index, so its hash is not the hash at the last multiple.
      notes = [];
      isIndexKnown = false;
      callHook(() => hooks.onRestored());
    },
    hash: () => ledger.hash(),
    hashNotes: () => notes,
    timeOf,
  };
}

function timeOf(command: Uint8Array): number | undefined {
  try {
    return decodeCommand(command).at;
  } catch {
    return undefined;
  }
}

/** Yields the chunks, and ends once `kept` has resolved. Throws if it rejects. */
async function* completeAfter(chunks: AsyncIterable<Uint8Array>, kept: Promise<void>): AsyncGenerator<Uint8Array> {
  yield* chunks;
  await kept;
}

/** The newest index at which all servers have a hash, or undefined. */
export function newestCommonIndex(notes: readonly (readonly HashNote[])[]): number | undefined {
  const [first, ...others] = notes;
  return first
    ?.map((note) => note.index)
    .filter((index) => others.every((theirs) => theirs.some((note) => note.index === index)))
    .reduce<number | undefined>(
      (newest, index) => (newest === undefined || index > newest ? index : newest),
      undefined,
    );
}
