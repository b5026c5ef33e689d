import {
  type CloseKind,
  type Connection,
  type Frame,
  LicError,
  type RemoteEnd,
  type Runtime,
  type Timer,
} from '@lic/interfaces';
import type { VirtualRuntime } from '@lic/runtime/internal/virtual';
import { CloseEvent } from './close-event.ts';
import type { Item, Pipe, Sender } from './pipe.ts';
import { watchSilence } from './silence-watch.ts';
import type { TransportLimits } from './transport-limits.ts';

/** The CPU time that a transport costs its process. */
export interface TransportCosts {
  /** For each accepted connection, before the dialer sees it open: the TLS handshake. Handshakes run one at a time. */
  readonly acceptMs: number;
  /** For each frame sent: the work of producing a response. Receiving a frame is almost free. */
  readonly frameMs: number;
  /** For each KiB, sent or received. */
  readonly kibibyteMs: number;
}

/** Options of one end of a memory connection. */
export interface MemoryConnectionOptions {
  readonly remote: RemoteEnd;
  readonly sourcePort?: number | undefined;
  readonly runtime: Runtime;
  readonly limits: TransportLimits;
  readonly costs: TransportCosts;
  readonly out: Pipe;
  readonly into: Pipe;
  /** Called for each frame. Returns whether the connection is lost at random. */
  readonly isTaken: () => boolean;
  /** Called once when this end is gone. */
  readonly onGone: () => void;
}

/** A process's runtime. A virtual one can also be paused, killed or busy. */
type ProcessRuntime = Runtime & Partial<Pick<VirtualRuntime, 'deliver' | 'work' | 'workLeftMs'>>;

/** Runs `callback` on the process's event loop. */
export function deliver(runtime: ProcessRuntime, callback: () => void): void {
  if (runtime.deliver === undefined) callback();
  else runtime.deliver(callback);
}

/** Charges the process `forMs` of CPU time. */
export function work(runtime: ProcessRuntime, forMs: number): void {
  runtime.work?.(forMs);
}

/** The time until the process has finished its current work. */
export function workLeftMs(runtime: ProcessRuntime): number {
  return runtime.workLeftMs ?? 0;
}

/** One end of a connection in a memory network. */
export class MemoryConnection implements Connection, Sender {
  readonly remote: RemoteEnd;
  readonly sourcePort: number | undefined;
  heardBytes = 0;
  readonly #runtime: Runtime;
  readonly #limits: TransportLimits;
  readonly #costs: TransportCosts;
  readonly #out: Pipe;
  readonly #isTaken: () => boolean;
  readonly #onGone: () => void;
  readonly #watch: Timer;
  #closeEvent = new CloseEvent();
  /** Items that have arrived, and wait for the receiver or for a paused process. */
  #inbox: Item[] = [];
  #receiver: ((frame: Frame) => void) | undefined;
  /** Whether `send` accepts frames. */
  #isOpen = true;
  /** `close` was called and the other side has not answered yet. */
  #isClosing = false;
  #isGone = false;
  #isDraining = false;
  #reports = 0;
  #bufferedBytes = 0;
  #drainWaiters: (() => void)[] = [];
  #linger: Timer | undefined;

  constructor({ remote, sourcePort, runtime, limits, costs, out, into, isTaken, onGone }: MemoryConnectionOptions) {
    this.remote = remote;
    this.sourcePort = sourcePort;
    this.#runtime = runtime;
    this.#limits = limits;
    this.#costs = costs;
    this.#out = out;
    this.#isTaken = isTaken;
    this.#onGone = onGone;
    into.onItem = (item) => this.receive(item);
    this.#watch = watchSilence({
      runtime,
      pingAfterMs: limits.pingAfterMs,
      silenceMsMax: limits.silenceMsMax,
      heard: () => this.#reports,
      isReading: () => this.#receiver !== undefined,
      ping: () => this.#push({ kind: 'ping' }),
      onSilent: () => this.#fail('timeout', `nothing was heard from ${remote.address} for ${limits.silenceMsMax} ms`),
    });
  }

  send(frame: Frame): boolean {
    if (!this.#isOpen) return false;
    const { frameBytesMax, highWaterBytes, sendBufferBytesMax } = this.#limits;
    const { byteLength: byteCount } = typeof frame === 'string' ? encoder.encode(frame) : frame;
    if (byteCount > frameBytesMax)
      throw new LicError('FRAME_TOO_LARGE', `a frame of ${byteCount} bytes can't be sent: at most ${frameBytesMax}`);
    this.#bufferedBytes += byteCount;
    if (this.#bufferedBytes > sendBufferBytesMax) {
      this.#fail(
        'overrun',
        `more than ${sendBufferBytesMax} bytes are queued for ${this.remote.address}: backpressure was not heeded`,
      );
      return false;
    }
    if (this.#isTaken()) return false;
    // A copy: the ends of a real connection share no memory either.
    const copy = typeof frame === 'string' ? frame : Uint8Array.from(frame);
    work(this.#runtime, this.#costs.frameMs + this.#kibibytesMs(byteCount));
    this.#push({ kind: 'frame', frame: copy, byteCount, sender: this });
    return this.#bufferedBytes <= highWaterBytes;
  }

  drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#drainWaiters.push(resolve);
      this.#wakeDrained();
    });
  }

  onFrame(receiver: (frame: Frame) => void): void {
    this.#receiver = receiver;
    // Deferred, because the caller may not be ready for frames yet.
    queueMicrotask(() => deliver(this.#runtime, () => this.#drain()));
  }

  onClose(listener: Parameters<CloseEvent['add']>[0]): void {
    this.#closeEvent.add(listener);
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#isClosing = true;
    this.#push({ kind: 'end' });
    this.#linger = this.#runtime.setTimer(this.#limits.lingerMsMax, () => this.#finish('local', closedHere), {
      keepAlive: false,
    });
    deliver(this.#runtime, () => this.#drain());
  }

  abort(): void {
    if (this.#isGone) return;
    this.#fail('local', closedHere);
  }

  setKeepAlive(): void {
    // A no-op, since a memory connection never keeps a process alive.
  }

  receive(item: Item): void {
    if (this.#isGone) return;
    this.#inbox.push(item);
    deliver(this.#runtime, () => this.#drain());
  }

  /** Frees `byteCount` of the send buffer, which the other side has read. */
  release(byteCount: number): void {
    this.#bufferedBytes -= byteCount;
    if (this.#drainWaiters.length > 0) deliver(this.#runtime, () => this.#wakeDrained());
  }

  /** Removes this end without any event, because its process was killed. */
  vanish(): void {
    this.#closeEvent = new CloseEvent();
    this.#drainWaiters = [];
    this.#finish('local', closedHere);
  }

  /** Sends `item` once the process has finished its current work. */
  #push(item: Item): void {
    this.#out.push(item, workLeftMs(this.#runtime));
  }

  #kibibytesMs(byteCount: number): number {
    return (this.#costs.kibibyteMs * byteCount) / 1_024;
  }

  #drain(): void {
    // A receiver may re-enter this method through the network.
    if (this.#isDraining) return;
    this.#isDraining = true;
    let readBytes = 0;
    try {
      // Nothing is read until a receiver is set, not even a close.
      while (this.#receiver !== undefined || this.#isClosing) {
        // A busy process serves its other connections before it reads on.
        if (readBytes >= readBytesMax && workLeftMs(this.#runtime) > 0) {
          deliver(this.#runtime, () => this.#drain());
          break;
        }
        const item = this.#inbox.shift();
        if (item === undefined) break;
        if (item.kind === 'frame') readBytes += item.byteCount;
        this.#reports++;
        this.#take(item);
      }
    } finally {
      this.#isDraining = false;
    }
  }

  #take(item: Item): void {
    if (item.kind === 'frame') {
      item.sender.release(item.byteCount);
      this.heardBytes += item.byteCount;
      if (this.#isClosing) return;
      work(this.#runtime, this.#kibibytesMs(item.byteCount));
      const isTooLarge = item.byteCount > this.#limits.frameBytesMax;
      if (isTooLarge)
        this.#fail('protocol', `${this.remote.address} sent a frame of ${item.byteCount} bytes, above the limit`);
      else this.#receiver?.(item.frame);
    } else if (item.kind === 'ping') this.#push({ kind: 'pong' });
    else if (item.kind === 'end') {
      if (!this.#isClosing) this.#push({ kind: 'end' });
      this.#finish('orderly', `${this.remote.address} closed the connection`);
    } else if (item.kind === 'reset') this.#finish('reset', `the connection to ${this.remote.address} was reset`);
  }

  #wakeDrained(): void {
    if (!this.#isGone && this.#bufferedBytes > this.#limits.lowWaterBytes) return;
    for (const resolve of this.#drainWaiters) resolve();
    this.#drainWaiters = [];
  }

  /** Closes immediately and sends a reset to the other side. */
  #fail(kind: CloseKind, message: string): void {
    this.#out.dropTail();
    this.#push({ kind: 'reset' });
    this.#finish(kind, message);
  }

  #finish(kind: CloseKind, message: string): void {
    if (this.#isGone) return;
    this.#isOpen = false;
    this.#isGone = true;
    this.#inbox = [];
    this.#watch.cancel();
    this.#linger?.cancel();
    this.#closeEvent.happen(this.#isClosing ? { kind: 'local', message: closedHere } : { kind, message });
    this.#wakeDrained();
    this.#onGone();
  }
}

const encoder = new TextEncoder();
/** How much an event loop reads from one connection before it serves the others. */
const readBytesMax = 65_536;
const closedHere = 'closed by this side';
