import { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import type { Frame } from '@lic/interfaces';
import { nextTick } from '@lic/sockets/node';
import { frameHeaderBytes, frameKind } from './frame-format.ts';

/** Binary frames from this size on are written without a copy. */
const copyBytesMax = 16 * 1024;
/** Small frames are copied together into writes of about this size. */
const writeBytesMax = 64 * 1024;

interface Gathered {
  readonly frame: Frame;
  readonly payloadBytes: number;
}

/**
 * Writes the first frame of an event-loop iteration immediately, so that it arrives early, and joins the frames after
 * it into one write: one system call and one TLS record instead of one each.
 */
export class Outbox {
  readonly #socket: Socket;
  readonly #lowWaterBytes: number;
  /**
   * The frames that wait for this iteration's write; undefined between iterations. A reused array would move to the old
   * generation, and keep the frames that it has held alive for long.
   */
  #gathered: Gathered[] | undefined;
  #bytes = 0;
  #isScheduled = false;
  #drainWaiters: (() => void)[] | undefined;

  constructor(socket: Socket, lowWaterBytes: number) {
    this.#socket = socket;
    this.#lowWaterBytes = lowWaterBytes;
  }

  /** Bytes that were sent and have not left this process. */
  get bufferedBytes(): number {
    return this.#bytes + this.#socket.writableLength;
  }

  /** Resolves when at most `lowWaterBytes` are buffered, or at {@link Outbox.abandon}. */
  drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#drainWaiters ??= [];
      this.#drainWaiters.push(resolve);
      this.#onWritten();
    });
  }

  add(frame: Frame, payloadBytes: number): void {
    const added = { frame, payloadBytes };
    if (!this.#isScheduled) {
      this.#isScheduled = true;
      nextTick(() => {
        this.#isScheduled = false;
        this.flush();
      });
      if (isAscii(added)) this.#writeText(withHeader(added));
      else this.#writeBytes([added]);
      return;
    }
    if (this.#gathered === undefined) this.#gathered = [added];
    else this.#gathered.push(added);
    this.#bytes += frameHeaderBytes + payloadBytes;
    if (this.#bytes >= writeBytesMax) this.flush();
  }

  /** Writes all gathered frames. */
  flush(): void {
    const gathered = this.#gathered;
    if (gathered === undefined) return;
    this.#forgetGathered();
    // Node writes such text without a buffer. Most frames are ASCII.
    if (gathered.every(isAscii)) this.#writeText(gathered.map(withHeader).join(''));
    else this.#writeBytes(gathered);
  }

  /** Writes ASCII frames. A write that nobody has to wait for gets no callback, which would cost Node a tick. */
  #writeText(text: string): void {
    const isNegligible = this.#socket.writableLength === 0 && text.length <= this.#lowWaterBytes;
    if (isNegligible) {
      this.#socket.write(text, 'latin1');
      this.#onWritten();
    } else {
      // Deno garbles latin1 text that waits behind another write.
      this.#socket.write(Buffer.from(text, 'latin1'), () => this.#onWritten());
    }
  }

  #writeBytes(gathered: readonly Gathered[]): void {
    const onWritten = (): void => this.#onWritten();
    let from = 0;
    while (from < gathered.length) {
      let to = from;
      let runBytes = 0;
      let large: Uint8Array | undefined;
      while (to < gathered.length && large === undefined && runBytes < writeBytesMax) {
        const { frame, payloadBytes } = gathered[to] as Gathered;
        if (typeof frame !== 'string' && payloadBytes >= copyBytesMax) large = frame;
        runBytes += large === undefined ? frameHeaderBytes + payloadBytes : frameHeaderBytes;
        to++;
      }
      const run = Buffer.allocUnsafe(runBytes);
      for (let at = 0, index = from; index < to; index++) at = put(run, at, gathered[index] as Gathered);
      this.#socket.write(run, onWritten);
      if (large !== undefined) this.#socket.write(large, onWritten);
      from = to;
    }
  }

  #onWritten(): void {
    if (this.#drainWaiters !== undefined && this.bufferedBytes <= this.#lowWaterBytes) this.#wakeWaiters();
  }

  #wakeWaiters(): void {
    for (const resolve of this.#drainWaiters ?? []) resolve();
    this.#drainWaiters = undefined;
  }

  /** Drops the gathered frames and ends all waits for them, once the connection has ended. */
  abandon(): void {
    this.#forgetGathered();
    this.#wakeWaiters();
  }

  #forgetGathered(): void {
    this.#gathered = undefined;
    this.#bytes = 0;
  }

  /** Writes a frame without payload, after all gathered frames. */
  control(frame: Uint8Array): void {
    this.flush();
    this.#socket.write(frame);
  }
}

function isAscii({ frame, payloadBytes }: Gathered): boolean {
  return typeof frame === 'string' && frame.length === payloadBytes;
}

/** Encodes an ASCII text frame. */
function withHeader({ frame, payloadBytes: size }: Gathered): string {
  const header = String.fromCharCode(size >>> 24, (size >>> 16) & 255, (size >>> 8) & 255, size & 255, frameKind.text);
  return header + (frame as string);
}

/** Writes a header, and the payload unless that is written separately. Returns where the next frame begins. */
function put(run: Buffer, at: number, { frame, payloadBytes }: Gathered): number {
  run.writeUInt32BE(payloadBytes, at);
  const start = at + frameHeaderBytes;
  if (typeof frame === 'string') {
    run[at + 4] = frameKind.text;
    run.write(frame, start, payloadBytes, 'utf8');
  } else {
    run[at + 4] = frameKind.binary;
    if (payloadBytes >= copyBytesMax) return start;
    run.set(frame, start);
  }
  return start + payloadBytes;
}
