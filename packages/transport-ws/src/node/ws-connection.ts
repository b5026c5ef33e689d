import { Buffer } from 'node:buffer';
import type { Socket } from 'node:net';
import {
  type CloseKind,
  type CloseReason,
  type Connection,
  errorCode,
  errorMessage,
  type Frame,
  type RemoteEnd,
  type Timer,
} from '@lic/interfaces';
import {
  CloseEvent,
  checkFrameSize,
  closedHere,
  type SocketLimits,
  type UnfinishedFrame,
  type UnfinishedFrames,
  type Watched,
} from '@lic/sockets';
import { piecesHeldBy } from '@lic/sockets/internal/private-apis';
import type { ConnectedSocket } from '@lic/sockets/node';
import { nextTick, resetSocket, wasReset } from '@lic/sockets/node';
import { WebSocket } from 'ws';
import { endByCode } from '../close-codes.ts';

/**
 * The overhead in bytes of each piece of an incomplete message. A piece is an object on the heap, which is scarcer than
 * memory for buffers.
 */
export const pieceBytes = 512;
/** The longest text whose frame has its length in two bytes. */
const plainCharsMax = 65_535;
/** The header of a frame with a long length and a mask (RFC 6455, 5.2). */
const headerBytesMax = 14;
/** The code of an end without a closing handshake (RFC 6455, 7.4.1). */
const abnormalCode = 1006;
const asText = { binary: false };

/** A connection that carries frames over one WebSocket. */
export class WsConnection implements Connection, Watched, UnfinishedFrame {
  readonly remote: RemoteEnd;
  readonly certificateSha256: string | undefined;
  readonly sourcePort: number | undefined;
  readonly tlsName: string | undefined;
  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  readonly #isAccepted: boolean;
  readonly #limits: SocketLimits;
  readonly #watch: Timer;
  readonly #unfinished: UnfinishedFrames | undefined;
  readonly #reads: ConnectedSocket['reads'];
  /** Bytes since the chunk that completed the newest message; undefined during that chunk. */
  #partBytes: number | undefined = 0;
  readonly #closeEvent = new CloseEvent();
  #receiver: ((frame: Frame) => void) | undefined;
  /** Whether frames may be sent and are delivered. */
  #isOpen = true;
  /** Encoded ASCII frames that were sent in this event-loop iteration. */
  #plain = '';
  #isBatching = false;
  #isCorked = false;
  #isPaused = false;
  /** Whether no message has arrived and no ping was sent. A pong is then the other side's first frame. */
  #isFresh = true;
  /** Whether the other side's process has ended: it would abort with a reset, but has sent a FIN. */
  #hasExited = false;
  #drainWaiters: (() => void)[] = [];

  /** `webSocket` has just opened, on a socket that nobody else reads. */
  constructor(webSocket: WebSocket, connected: ConnectedSocket) {
    const { socket, ends, isForwarded, limits, silence, unfinished, reads } = connected;
    this.remote = ends.remote;
    this.certificateSha256 = ends.certificateSha256;
    this.sourcePort = ends.sourcePort;
    this.tlsName = ends.tlsName;
    this.#webSocket = webSocket;
    this.#socket = socket;
    // Frames of the side that dials are masked.
    this.#isAccepted = unfinished !== undefined;
    this.#limits = limits;
    webSocket.pause();
    webSocket.on('message', (data: Buffer, isBinary) => this.#take(data, isBinary));
    webSocket.on('error', (error) => this.#failed(error));
    webSocket.on('close', (code) => this.#closed(code));
    this.#watch = silence.add(this);
    this.#unfinished = unfinished;
    this.#reads = reads;
    // The listener of ws runs first.
    if (unfinished !== undefined) socket.on('data', (chunk: Buffer) => this.#holdUnfinished(chunk.length));
    if (isForwarded === true) return;
    if (this.#isAccepted) webSocket.once('pong', () => this.#takeFirstPong());
    else this.#announceResets();
  }

  /**
   * Sends a pong as the first frame, which says that this side aborts with a reset. Clients before 0.2.0 abort with a
   * FIN. The pong leaves in one write with the first message.
   */
  #announceResets(): void {
    this.#beginBatch();
    this.#cork();
    this.#webSocket.pong();
  }

  #takeFirstPong(): void {
    if (!this.#isFresh) return;
    // This has to run before the listener of ws, which sends a FIN that a dead process answers with a reset.
    this.#socket.prependListener('end', () => {
      this.#hasExited = !wasReset(this.#socket);
    });
  }

  get heardBytes(): number {
    return this.#socket.bytesRead;
  }

  /** Bytes that were sent and have not left this process. */
  get bufferedBytes(): number {
    return this.#webSocket.bufferedAmount + this.#plain.length;
  }

  get isReading(): boolean {
    return this.#receiver !== undefined && !this.#isPaused;
  }

  ping(): void {
    this.#isFresh = false;
    this.#webSocket.ping();
  }

  endSilent(silenceMsMax: number): void {
    this.#fail('timeout', `nothing was received from ${this.remote.address} for ${silenceMsMax} ms`);
  }

  endUnfinished(): void {
    this.#fail('protocol', `${this.remote.address} sent a partial message while too many messages were incomplete`);
  }

  #holdUnfinished(chunkBytes: number): void {
    if (!this.#isOpen) return;
    this.#partBytes = this.#partBytes === undefined ? 0 : this.#partBytes + chunkBytes;
    const pieces = piecesHeldBy(this.#webSocket);
    this.#unfinished?.hold(this, pieces === 0 ? 0 : this.#partBytes + pieces * pieceBytes);
  }

  send(frame: Frame): boolean {
    // After the other side's close frame, ws would count dropped frames as buffered.
    if (!this.#isOpen || this.#webSocket.readyState !== WebSocket.OPEN) return false;
    const { highWaterBytes, sendBufferBytesMax } = this.#limits;
    const payloadBytes = typeof frame === 'string' ? Buffer.byteLength(frame) : frame.byteLength;
    checkFrameSize(payloadBytes, this.#limits, this.remote.address);
    const isFirst = !this.#isBatching;
    this.#beginBatch();
    // Servers send frames without a mask, so ASCII text needs no buffer, and one write instead of two. Order is kept,
    // since without compression ws writes immediately.
    if (this.#isAccepted && frame.length === payloadBytes && typeof frame === 'string' && payloadBytes <= plainCharsMax)
      this.#plain += plainFrame(frame);
    else {
      this.#writePlain();
      // ws masks a buffer into one piece with its header, but writes a string, or a frame without a mask, as two.
      if (!isFirst || this.#isAccepted) this.#cork();
      const onWritten = this.#callbackFor(payloadBytes + headerBytesMax);
      if (typeof frame === 'string') this.#webSocket.send(Buffer.from(frame), asText, onWritten);
      else this.#webSocket.send(frame, onWritten);
    }
    const { bufferedBytes } = this;
    if (bufferedBytes <= highWaterBytes) return true;
    if (bufferedBytes > sendBufferBytesMax)
      this.#fail(
        'overrun',
        `more than ${sendBufferBytesMax} bytes are queued for ${this.remote.address}: the sender ignored backpressure`,
      );
    return false;
  }

  drained(): Promise<void> {
    return new Promise((resolve) => {
      this.#drainWaiters.push(resolve);
      this.#wakeDrained();
    });
  }

  onFrame(receiver: (frame: Frame) => void): void {
    this.#receiver = receiver;
    if (!this.#isPaused) this.#webSocket.resume();
  }

  setReading(on: boolean): void {
    this.#isPaused = !on;
    if (!this.#isOpen || this.#receiver === undefined) return;
    if (on) this.#webSocket.resume();
    else this.#webSocket.pause();
  }

  markAs(kind: 'peer' | 'session'): void {
    this.#reads?.markAs(this.#socket, kind);
  }

  onClose(listener: (reason: CloseReason) => void): void {
    this.#closeEvent.add(listener);
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#watch.cancel();
    // The process may exit before the end of this iteration.
    this.#flush();
    // If the other side does not answer, ws ends the connection after its `closeTimeout`, which is `lingerMsMax`.
    this.#webSocket.close(1000);
    this.#webSocket.resume();
  }

  abort(): void {
    if (!this.#closeEvent.hasHappened) this.#fail('local', closedHere.message);
  }

  setKeepAlive(on: boolean): void {
    if (this.#socket.destroyed) return;
    if (on) this.#socket.ref();
    else this.#socket.unref();
  }

  /** Delays writes until the end of this event-loop iteration, so that they are sent together. */
  #beginBatch(): void {
    if (this.#isBatching) return;
    this.#isBatching = true;
    nextTick(() => this.#flush());
  }

  #flush(): void {
    this.#isBatching = false;
    this.#writePlain();
    if (this.#isCorked) this.#socket.uncork();
    this.#isCorked = false;
  }

  #cork(): void {
    if (this.#isCorked) return;
    this.#isCorked = true;
    this.#socket.cork();
  }

  #writePlain(): void {
    const text = this.#plain;
    if (text === '') return;
    this.#plain = '';
    // Nothing follows a close frame.
    if (this.#webSocket.readyState !== WebSocket.OPEN) return;
    this.#socket.write(text, 'latin1', this.#callbackFor(text.length));
  }

  /** Returns the callback for a write. A write that nobody has to wait for gets none, which saves Node a tick. */
  #callbackFor(bytes: number): (() => void) | undefined {
    const isNegligible = this.#socket.writableLength === 0 && bytes <= this.#limits.lowWaterBytes;
    return isNegligible ? undefined : () => this.#wakeDrained();
  }

  #take(data: Buffer, isBinary: boolean): void {
    this.#partBytes = undefined;
    this.#isFresh = false;
    if (!this.#isOpen) return;
    this.#reads?.delivered(this.#socket, data.length);
    // ws has checked that a text is UTF-8.
    this.#receiver?.(isBinary ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength) : data.toString());
  }

  #failed(error: Error): void {
    const isTheirs = errorCode(error).startsWith('WS_ERR_');
    // ws has sent a close frame, and closes the socket.
    if (isTheirs)
      this.#finish({ kind: 'protocol', message: `${this.remote.address} broke the framing: ${errorMessage(error)}` });
    else this.#fail('reset', `the connection to ${this.remote.address} broke: ${errorMessage(error)}`);
  }

  #closed(code: number): void {
    const { address } = this.remote;
    if (!this.#isOpen) this.#finish(closedHere);
    else if (code === abnormalCode && this.#hasExited)
      this.#finish({ kind: 'orderly', message: `${address} closed the connection` });
    else this.#finish(endByCode(code, address));
  }

  /** Ends the connection immediately, without a closing handshake. */
  #fail(kind: CloseKind, message: string): void {
    this.#finish({ kind, message });
    if (!this.#isAccepted) resetSocket(this.#socket);
    this.#webSocket.terminate();
  }

  #finish(reason: CloseReason): void {
    this.#isOpen = false;
    this.#unfinished?.hold(this, 0);
    this.#watch.cancel();
    this.#closeEvent.happen(reason);
    this.#wakeDrained();
  }

  #wakeDrained(): void {
    if (this.#drainWaiters.length === 0) return;
    if (!this.#closeEvent.hasHappened && this.bufferedBytes > this.#limits.lowWaterBytes) return;
    for (const resolve of this.#drainWaiters) resolve();
    this.#drainWaiters = [];
  }
}

/** Encodes an ASCII message as one frame without a mask (RFC 6455, 5.2). */
function plainFrame(text: string): string {
  const { length } = text;
  const header =
    length < 126 ? String.fromCharCode(0x81, length) : String.fromCharCode(0x81, 126, length >>> 8, length & 255);
  return header + text;
}
