import {
  type CloseKind,
  type CloseReason,
  type Connection,
  type Frame,
  LicError,
  type RemoteEnd,
  type Runtime,
  type Timer,
} from '@lic/interfaces';
import { CloseEvent, closedHere, type SocketLimits } from '@lic/sockets';
import { abortCode, endByCode } from '../close-codes.ts';

export interface WebSocketConnectionOptions {
  readonly socket: WebSocket;
  /** The dialled address. A page sees nothing else of the other end, not even its certificate. */
  readonly address: string;
  readonly runtime: Runtime;
  readonly limits: SocketLimits;
}

/** Interval of checks whether the send buffer is drained, since there is no event for it. Milliseconds. */
const bufferPollMs = 20;

/** A connection that carries frames over one of the browser's WebSockets. */
export class WebSocketConnection implements Connection {
  readonly remote: RemoteEnd;
  readonly beacon: NonNullable<Connection['beacon']> = {
    isConnectionClosed: () => this.#socket.readyState !== WebSocket.OPEN,
    send: (path, body) => {
      // `navigator.sendBeacon` would add cookies, and under some referrer policies it hides the page's origin.
      fetch(this.remote.address.replace(/^ws/, 'http') + path, { method: 'POST', body, keepalive: true }).catch(
        () => {},
      );
    },
    onUnload,
  };
  readonly #socket: WebSocket;
  readonly #runtime: Runtime;
  readonly #limits: SocketLimits;
  readonly #closeEvent = new CloseEvent();
  #receiver: ((frame: Frame) => void) | undefined;
  /** The frames that wait for a receiver, since a page can't apply backpressure. */
  #unread: Frame[] = [];
  #unreadBytes = 0;
  /** The reason why the other side has closed. It is reported after the frames that are still unread. */
  #end: CloseReason | undefined;
  /** Whether frames may be sent and are delivered. */
  #isOpen = true;
  #linger: Timer | undefined;
  readonly #drainWaiters: (() => void)[] = [];
  #bufferPoll: Timer | undefined;

  constructor({ socket, address, runtime, limits }: WebSocketConnectionOptions) {
    this.remote = { address };
    this.#socket = socket;
    this.#runtime = runtime;
    this.#limits = limits;
    socket.binaryType = 'arraybuffer';
    socket.addEventListener('message', ({ data }: { data: unknown }) => this.#take(data));
    socket.addEventListener('close', ({ code }) => this.#closed(code));
  }

  send(frame: Frame): boolean {
    // However the connection ends, the socket leaves this state immediately.
    if (this.#socket.readyState !== WebSocket.OPEN) return false;
    const { frameBytesMax, highWaterBytes, sendBufferBytesMax } = this.#limits;
    if (isLarger(frame, frameBytesMax))
      throw new LicError(
        'FRAME_TOO_LARGE',
        `a frame can't be sent to ${this.remote.address}: it exceeds frameBytesMax, ${frameBytesMax} bytes`,
        { details: { frameBytesMax } },
      );
    // Browsers refuse views of shared memory, hence a copy.
    this.#socket.send(typeof frame === 'string' ? frame : new Uint8Array(frame));
    if (this.#socket.bufferedAmount <= highWaterBytes) return true;
    if (this.#socket.bufferedAmount > sendBufferBytesMax)
      this.#fail(
        'overrun',
        `more than ${sendBufferBytesMax} bytes are queued for ${this.remote.address}: the sender ignored backpressure`,
      );
    return false;
  }

  drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#drainWaiters.push(resolve);
      this.#pollBuffer();
    });
  }

  onFrame(receiver: (frame: Frame) => void): void {
    this.#receiver = receiver;
    queueMicrotask(() => this.#deliver());
  }

  onClose(listener: (reason: CloseReason) => void): void {
    this.#closeEvent.add(listener);
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#socket.close(1000);
    this.#linger = this.#runtime.setTimer(this.#limits.lingerMsMax, () => this.#finish(closedHere));
    // The socket has already closed, so no further event will come.
    if (this.#end) this.#finish(closedHere);
  }

  abort(): void {
    if (!this.#closeEvent.hasHappened) this.#fail('local', closedHere.message);
  }

  /** Has no effect in a page. */
  setKeepAlive(): void {}

  #take(data: unknown): void {
    if (!this.#isOpen) return;
    const frame = data instanceof ArrayBuffer ? new Uint8Array(data) : String(data);
    const { frameBytesMax, sendBufferBytesMax } = this.#limits;
    if (isLarger(frame, frameBytesMax)) {
      this.#fail('protocol', `${this.remote.address} sent a frame of more than ${frameBytesMax} bytes`);
      return;
    }
    this.#unread.push(frame);
    if (this.#receiver) {
      this.#deliver();
      return;
    }
    this.#unreadBytes += frame.length;
    if (this.#unreadBytes > sendBufferBytesMax)
      this.#fail('protocol', `${this.remote.address} sent more than ${sendBufferBytesMax} unread bytes`);
  }

  #deliver(): void {
    for (let frame = this.#unread.shift(); frame !== undefined && this.#isOpen; frame = this.#unread.shift())
      this.#receiver?.(frame);
    if (this.#isOpen && this.#end) this.#finish(this.#end);
  }

  #closed(code: number): void {
    this.#end = endByCode(code, this.remote.address);
    if (!this.#isOpen) this.#finish(closedHere);
    else if (this.#receiver) this.#deliver();
  }

  /**
   * Ends the connection immediately. A page can't drop what is buffered, but the close code tells the other side that
   * it was aborted.
   */
  #fail(kind: CloseKind, message: string): void {
    this.#finish({ kind, message });
    this.#socket.close(abortCode);
  }

  #finish(reason: CloseReason): void {
    this.#isOpen = false;
    this.#linger?.cancel();
    this.#closeEvent.happen(reason);
    this.#pollBuffer();
  }

  #pollBuffer(): void {
    this.#bufferPoll?.cancel();
    if (this.#drainWaiters.length === 0) return;
    if (!this.#closeEvent.hasHappened && this.#socket.bufferedAmount > this.#limits.lowWaterBytes) {
      this.#bufferPoll = this.#runtime.setTimer(bufferPollMs, () => this.#pollBuffer());
      return;
    }
    for (const resolve of this.#drainWaiters.splice(0)) resolve();
  }
}

/** The part of a window that is used here. Other platforms with WebSockets may lack it. */
type PageEvents = Partial<
  Record<
    'addEventListener' | 'removeEventListener',
    (type: 'pagehide', listener: (event: { readonly persisted: boolean }) => void) => void
  >
>;

function onUnload(listener: () => void): () => void {
  const page = globalThis as PageEvents;
  const onHide = ({ persisted }: { readonly persisted: boolean }): void => {
    // A page in the back/forward cache may return.
    if (!persisted) listener();
  };
  page.addEventListener?.('pagehide', onHide);
  return () => page.removeEventListener?.('pagehide', onHide);
}

/** Whether a frame has more than `bytesMax` bytes. Text is encoded only if its length leaves a doubt. */
function isLarger(frame: Frame, bytesMax: number): boolean {
  if (frame.length > bytesMax) return true;
  if (typeof frame !== 'string' || frame.length * 3 <= bytesMax) return false;
  return new TextEncoder().encode(frame).length > bytesMax;
}
