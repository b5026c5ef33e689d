import { type CloseReason, type Connection, type Frame, LicError, type RemoteEnd, type Runtime } from '@lic/interfaces';
import { CloseEvent, type TransportLimits } from '@lic/replication/internal/in-memory';

/** The bounds of a {@link RateLimitedConnection}. */
export interface RateLimits
  extends Pick<
    TransportLimits,
    'frameBytesMax' | 'highWaterBytes' | 'lowWaterBytes' | 'sendBufferBytesMax' | 'lingerMsMax'
  > {
  readonly bytesPerSecond: number;
}

/** How far sending may run ahead of the rate. Timers have about this resolution, so waits for each small frame would add up. */
const aheadMsMax = 2;

const encoder = new TextEncoder();

/** A connection with limited bandwidth. */
export class RateLimitedConnection implements Connection {
  readonly remote: RemoteEnd;
  readonly certificateSha256: string | undefined;
  readonly #inner: Connection;
  readonly #limits: RateLimits;
  readonly #runtime: Runtime;
  readonly #closeEvent = new CloseEvent();
  #queue: { readonly frame: Frame; readonly byteCount: number }[] = [];
  #queuedBytes = 0;
  /** When all frames sent so far have been transmitted. */
  #freeAtMs = 0;
  #isPumping = false;
  #isOpen = true;
  #waiting: (() => void)[] = [];

  constructor(inner: Connection, limits: RateLimits, runtime: Runtime) {
    this.remote = inner.remote;
    this.certificateSha256 = inner.certificateSha256;
    this.#inner = inner;
    this.#limits = limits;
    this.#runtime = runtime;
    inner.onClose((reason) => this.#end(reason));
  }

  send(frame: Frame): boolean {
    if (!this.#isOpen) return false;
    const { frameBytesMax, highWaterBytes, sendBufferBytesMax } = this.#limits;
    const byteCount = typeof frame === 'string' ? encoder.encode(frame).length : frame.length;
    if (byteCount > frameBytesMax)
      throw new LicError('FRAME_TOO_LARGE', `a frame of ${byteCount} bytes; at most ${frameBytesMax} are carried`);
    this.#queue.push({ frame, byteCount });
    this.#queuedBytes += byteCount;
    if (this.#queuedBytes > sendBufferBytesMax) {
      this.#end({ kind: 'overrun', message: `more than ${sendBufferBytesMax} bytes are queued for a slow line` });
      this.#inner.abort();
      return false;
    }
    if (!this.#isPumping) void this.#pump();
    return this.#queuedBytes <= highWaterBytes;
  }

  async drained(): Promise<void> {
    while (this.#queuedBytes > this.#limits.lowWaterBytes)
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    await this.#inner.drained();
  }

  onFrame(receiver: (frame: Frame) => void): void {
    this.#inner.onFrame((frame) => {
      if (this.#isOpen) receiver(frame);
    });
  }

  onClose(listener: (reason: CloseReason) => void): void {
    this.#closeEvent.add(listener);
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    if (!this.#isPumping) {
      this.#inner.close();
      return;
    }
    const linger = this.#runtime.setTimer(this.#limits.lingerMsMax, () => this.#inner.abort(), { keepAlive: false });
    this.onClose(() => linger.cancel());
  }

  abort(): void {
    this.#isOpen = false;
    this.#drop();
    this.#inner.abort();
  }

  setKeepAlive(on: boolean): void {
    this.#inner.setKeepAlive(on);
  }

  /** Sends each queued frame once the previous ones have been transmitted. */
  async #pump(): Promise<void> {
    this.#isPumping = true;
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const nowMs = this.#runtime.monotonic();
      const aheadMs = this.#freeAtMs - nowMs;
      if (aheadMs > aheadMsMax) {
        await new Promise<void>((resolve) => void this.#runtime.setTimer(aheadMs, resolve, { keepAlive: false }));
        continue;
      }
      this.#queue.shift();
      this.#queuedBytes -= next.byteCount;
      this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + (next.byteCount * 1_000) / this.#limits.bytesPerSecond;
      const mayGoOn = this.#inner.send(next.frame);
      this.#wake();
      if (!mayGoOn) await this.#inner.drained();
    }
    this.#isPumping = false;
    if (!this.#isOpen) this.#inner.close();
  }

  #wake(): void {
    if (this.#queuedBytes > this.#limits.lowWaterBytes) return;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  #drop(): void {
    this.#queue = [];
    this.#queuedBytes = 0;
    this.#wake();
  }

  #end(reason: CloseReason): void {
    this.#isOpen = false;
    this.#drop();
    this.#closeEvent.happen(reason);
  }
}
