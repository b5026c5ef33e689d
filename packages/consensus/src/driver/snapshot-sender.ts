import { crc32 } from 'node:zlib';
import { errorMessage, type LogStore, type PeerId, type PeerLink, type Runtime, type Timer } from '@lic/interfaces';
import type { SnapshotReply } from '../core/messages.ts';
import { encodeMessage } from '../wire/codec.ts';

/**
 * The maximum number of reads from the store that are in flight to one peer. Each has at most 256 KiB, and is kept
 * until the peer has it on disk.
 */
export const snapshotReadsInFlightMax = 4;
/**
 * The maximum size of a chunk on the link. A chunk must cross a slow link within {@link snapshotResendMs}, or its
 * copies fill the link and the transfer times out. This size takes 1 s at 256 kbit/s.
 */
const chunkBytesMax = 32 * 1_024;
/** The timeout of a transfer that makes no progress. */
export const snapshotIdleMsMax = 10_000;
/** The time after which unacknowledged chunks are sent again. */
export const snapshotResendMs = 2_000;

export interface SnapshotSenderParts {
  readonly store: LogStore;
  readonly runtime: Runtime;
  readonly link: PeerLink;
  /** The leader's term. */
  readonly term: number;
  /** The peer has the snapshot on disk. */
  onSent(index: number): void;
  onFailed(why: string): void;
}

/**
 * Sends the newest stored snapshot to one peer, as fast as the peer's disk accepts it. The reply to the first chunk
 * says which chunks the peer has from an earlier attempt, and those are skipped. Calls `onSent` or `onFailed` once.
 */
export class SnapshotSender {
  readonly peer: PeerId;
  readonly #parts: SnapshotSenderParts;
  #isOver = false;
  /** The snapshot's index, once it is open. */
  index = 0;
  #acknowledged = -1;
  #inFlight: { readonly sequence: number; readonly frame: Uint8Array }[] = [];
  #wake: (() => void) | undefined;
  #lastReplyAt: number;
  #timer: Timer | undefined;

  constructor(parts: SnapshotSenderParts) {
    this.#parts = parts;
    this.peer = parts.link.peer;
    this.#lastReplyAt = parts.runtime.monotonic();
    this.#arm();
    this.#send().catch((error: unknown) => this.fail(errorMessage(error)));
  }

  onReply(reply: SnapshotReply): void {
    if (this.#isOver || reply.index !== this.index) return;
    if (!reply.ok) {
      this.fail('the peer rejected it');
      return;
    }
    if (reply.sequence > this.#acknowledged) {
      this.#acknowledged = reply.sequence;
      this.#inFlight = this.#inFlight.filter(({ sequence }) => sequence > reply.sequence);
      this.#lastReplyAt = this.#parts.runtime.monotonic();
      this.#arm();
      this.#wake?.();
    }
  }

  fail(why: string): void {
    if (this.#finish()) this.#parts.onFailed(why);
  }

  #finish(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.#timer?.cancel();
    this.#inFlight = [];
    this.#wake?.();
    return true;
  }

  /** Repeats chunks that may be lost, and gives up after a long silence. */
  #arm(): void {
    const { link, runtime } = this.#parts;
    this.#timer?.cancel();
    this.#timer = runtime.setTimer(snapshotResendMs, () => {
      if (runtime.monotonic() - this.#lastReplyAt >= snapshotIdleMsMax) {
        this.fail('the peer stopped responding');
        return;
      }
      for (const { frame } of this.#inFlight) link.send(frame);
      this.#arm();
    });
  }

  async #waitForAck(sequence: number): Promise<void> {
    while (this.#acknowledged < sequence && !this.#isOver) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  async #sendChunk(sequence: number, frame: Uint8Array): Promise<void> {
    const { link } = this.#parts;
    this.#inFlight.push({ sequence, frame });
    if (!link.send(frame)) await link.drained();
  }

  async #send(): Promise<void> {
    const { store, term } = this.#parts;
    const snapshot = await store.readSnapshot();
    if (snapshot === undefined) throw new Error('there is no valid snapshot in the store');
    const { meta } = snapshot;
    this.index = meta.index;
    let sequence = 0;
    let checksum = 0;
    const lastSequenceOfReads: number[] = [];
    for await (const read of snapshot.chunks) {
      const awaitedSequence = lastSequenceOfReads.at(-snapshotReadsInFlightMax) ?? -1;
      for (const data of chunksOf(read)) {
        await this.#waitForAck(sequence === 1 ? 0 : awaitedSequence);
        if (this.#isOver) return;
        checksum = crc32(data, checksum);
        if (sequence > this.#acknowledged) {
          await this.#sendChunk(
            sequence,
            encodeMessage({ type: 'snapshot', term, meta, sequence, checksum: null, data }),
          );
        }
        sequence += 1;
      }
      lastSequenceOfReads.push(sequence - 1);
    }
    if (this.#isOver) return;
    const end = { sequence, checksum, data: new Uint8Array(0) };
    await this.#sendChunk(sequence, encodeMessage({ type: 'snapshot', term, meta, ...end }));
    await this.#waitForAck(sequence);
    if (this.#finish()) this.#parts.onSent(meta.index);
  }
}

function* chunksOf(bytes: Uint8Array): Generator<Uint8Array> {
  for (let offset = 0; offset < bytes.length; offset += chunkBytesMax)
    yield bytes.subarray(offset, offset + chunkBytesMax);
}
