import { crc32 } from 'node:zlib';
import {
  errorMessage,
  LicError,
  type Logger,
  type LogStore,
  type PeerId,
  type Runtime,
  type SnapshotMeta,
  type Timer,
} from '@lic/interfaces';
import type { SnapshotChunk, SnapshotReply } from '../core/messages.ts';
import { snapshotIdleMsMax } from './snapshot-sender.ts';

export interface SnapshotReceiverParts {
  readonly store: LogStore;
  readonly runtime: Runtime;
  readonly logger: Logger;
  reply(to: PeerId, reply: SnapshotReply): void;
  /** The encoded history of the entries that a snapshot from this leader replaces. */
  historyFor?(meta: SnapshotMeta, from: PeerId): Uint8Array;
  /** Begins the copy of the log that has to be durable before a snapshot from this leader is saved, if there is one. */
  copyBefore?(from: PeerId, term: number): Promise<void> | undefined;
  /** The snapshot is complete and on disk. */
  onReceived(meta: SnapshotMeta): void;
}

interface Incoming {
  readonly from: PeerId;
  readonly meta: SnapshotMeta;
  readonly chunkQueue: ChunkQueue;
  /** The sequence number of the next chunk to accept. */
  expected: number;
  /** The sequence number of the last chunk that the store has written; -1 before the first. */
  taken: number;
  checksum: number;
  isComplete: boolean;
}

/**
 * Writes a snapshot from the leader to disk, chunk by chunk. A transfer of the same snapshot from the same leader
 * resumes after a broken link or a lost chunk, so only the chunks in flight are sent again.
 */
export class SnapshotReceiver {
  readonly #parts: SnapshotReceiverParts;
  #incoming: Incoming | undefined;
  /**
   * Whether the store is still saving a snapshot. Another snapshot has to wait, since the log is reset to the newest
   * one.
   */
  #isSaving = false;
  #idleTimer: Timer | undefined;

  constructor(parts: SnapshotReceiverParts) {
    this.#parts = parts;
  }

  /** Handles a chunk from the current leader. `isAhead`: the snapshot is above the commit index. */
  onChunk(from: PeerId, chunk: SnapshotChunk, isAhead: boolean): void {
    const { meta, sequence } = chunk;
    if (sequence === 0 && !isAhead) {
      this.abort('it is no longer needed');
      this.#parts.onReceived(meta);
      this.refuse(from, chunk);
      return;
    }
    if (!isSame(this.#incoming, from, meta)) {
      if (sequence === 0) this.abort('another snapshot is being sent');
      if (sequence !== 0 || this.#isSaving) {
        this.refuse(from, chunk);
        return;
      }
      this.#begin(from, chunk);
    }
    this.#take(this.#incoming!, chunk);
  }

  /** Drops what was received so far. */
  abort(why: string): void {
    this.#idleTimer?.cancel();
    this.#incoming?.chunkQueue.fail(new LicError('SNAPSHOT_INVALID', `Could not receive a snapshot: ${why}.`));
    this.#incoming = undefined;
  }

  /**
   * Aborts a transfer from any server but the current leader. While there is no leader, the transfer may still
   * continue.
   */
  onLeader(leader: PeerId | null): void {
    if (this.#incoming === undefined || leader === null || leader === this.#incoming.from) return;
    this.abort('its sender is no longer the leader');
  }

  /** Refuses a chunk. The leader starts again after an election timeout. */
  refuse(to: PeerId, { term, meta, sequence }: SnapshotChunk): void {
    this.#parts.reply(to, { type: 'snapshotReply', term, index: meta.index, sequence, ok: false });
  }

  #take(incoming: Incoming, chunk: SnapshotChunk): void {
    const { sequence, checksum, data } = chunk;
    if (sequence < incoming.expected) {
      // The sender may not know what is on disk already.
      if (incoming.taken >= sequence) this.#acknowledge(incoming, chunk.term, incoming.taken);
      return;
    }
    // A missing chunk is sent again, together with those after it.
    if (sequence > incoming.expected || incoming.isComplete) return;
    this.#restartIdleTimer();
    if (checksum === null) {
      incoming.expected += 1;
      incoming.checksum = crc32(data, incoming.checksum);
      incoming.chunkQueue.push(data);
    } else if (checksum === incoming.checksum) {
      incoming.isComplete = true;
      this.#idleTimer?.cancel();
      incoming.chunkQueue.end();
    } else this.abort('checksum mismatch');
  }

  #acknowledge({ from, meta }: Incoming, term: number, sequence: number, ok = true): void {
    this.#parts.reply(from, { type: 'snapshotReply', term, index: meta.index, sequence, ok });
  }

  /** Restarts the idle timeout of the transfer. It is needed because the store can save no other snapshot meanwhile. */
  #restartIdleTimer(): void {
    this.#idleTimer?.cancel();
    this.#idleTimer = this.#parts.runtime.setTimer(snapshotIdleMsMax, () =>
      this.abort('its sender stopped responding'),
    );
  }

  #begin(from: PeerId, { term, meta }: SnapshotChunk): void {
    const { store, logger, historyFor, copyBefore, onReceived } = this.#parts;
    const chunkQueue = new ChunkQueue((sequence) => {
      incoming.taken = sequence;
      this.#acknowledge(incoming, term, sequence);
    });
    const incoming: Incoming = { from, meta, chunkQueue, expected: 0, taken: -1, checksum: 0, isComplete: false };
    this.#incoming = incoming;
    logger.info('a snapshot is being received', { from, index: meta.index });
    this.#isSaving = true;
    const end = () => {
      this.#isSaving = false;
      if (this.#incoming !== incoming) return;
      this.#idleTimer?.cancel();
      this.#incoming = undefined;
    };
    const history = historyFor?.(meta, from);
    const save = (): Promise<void> => store.saveSnapshot(meta, chunkQueue.all(), history);
    (copyBefore?.(from, term)?.then(save) ?? save()).then(
      () => {
        end();
        onReceived(meta);
        this.#acknowledge(incoming, term, incoming.expected);
      },
      (error: unknown) => {
        end();
        logger.warn('could not receive a snapshot', { from, index: meta.index, why: errorMessage(error) });
        this.#acknowledge(incoming, term, incoming.expected, false);
      },
    );
  }
}

function isSame(incoming: Incoming | undefined, from: PeerId, meta: SnapshotMeta): boolean {
  return incoming?.from === from && incoming.meta.index === meta.index && incoming.meta.term === meta.term;
}

/**
 * The chunks that wait between the link and the disk. There are few, since a chunk is acknowledged only when the store
 * asks for the next one.
 */
class ChunkQueue {
  readonly #onTaken: (sequence: number) => void;
  readonly #waiting: Uint8Array[] = [];
  #isComplete = false;
  #error: LicError | undefined;
  #wake: (() => void) | undefined;

  constructor(onTaken: (sequence: number) => void) {
    this.#onTaken = onTaken;
  }

  push(data: Uint8Array): void {
    this.#waiting.push(data);
    this.#wake?.();
  }

  end(): void {
    this.#isComplete = true;
    this.#wake?.();
  }

  fail(error: LicError): void {
    this.#error = error;
    this.#wake?.();
  }

  async *all(): AsyncGenerator<Uint8Array> {
    for (let sequence = 0; ; ) {
      if (this.#error !== undefined) throw this.#error;
      const data = this.#waiting.shift();
      if (data !== undefined) {
        yield data;
        this.#onTaken(sequence);
        sequence += 1;
        continue;
      }
      if (this.#isComplete) return;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }
}
