import { Buffer, isUtf8 } from 'node:buffer';
import type { Socket } from 'node:net';
import {
  type CloseKind,
  type CloseReason,
  type Connection,
  errorMessage,
  type Frame,
  type RemoteEnd,
  type Runtime,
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
import type { ConnectedSocket } from '@lic/sockets/node';
import { nextTick, resetSocket, wasReset } from '@lic/sockets/node';
import { controlFrame, frameKind } from './frame-format.ts';
import { FrameParser, type FrameSink } from './frame-parser.ts';
import { Outbox } from './outbox.ts';

const endFrame = controlFrame(frameKind.end);
const pingFrame = controlFrame(frameKind.ping);
const pongFrame = controlFrame(frameKind.pong);

const owner = Symbol('connection');
type OwnedSocket = Socket & { [owner]: TcpConnection };

/** A connection that carries frames over one TCP or TLS socket. */
export class TcpConnection implements Connection, Watched, UnfinishedFrame, FrameSink {
  /** The event listeners. All sockets share them, so that an idle socket takes little memory. */
  static readonly #listeners = {
    data(this: OwnedSocket, chunk: Buffer): void {
      this[owner].#read(chunk);
    },
    end(this: OwnedSocket): void {
      this[owner].#streamEnded();
    },
    error(this: OwnedSocket, error: Error): void {
      this[owner].#socketError ??= error;
    },
    close(this: OwnedSocket): void {
      this[owner].#socketClosed();
    },
  };

  readonly remote: RemoteEnd;
  readonly certificateSha256: string | undefined;
  readonly sourcePort: number | undefined;
  readonly tlsName: string | undefined;
  readonly #socket: Socket;
  readonly #runtime: Runtime;
  readonly #limits: SocketLimits;
  readonly #outbox: Outbox;
  readonly #parser: FrameParser;
  readonly #watch: Timer;
  readonly #unfinished: UnfinishedFrames | undefined;
  readonly #reads: ConnectedSocket['reads'];
  readonly #closeEvent = new CloseEvent();
  #receiver: ((frame: Frame) => void) | undefined;
  /** Whether frames may be sent and are delivered. */
  #isOpen = true;
  /**
   * Whether the other side aborts with a reset, so that a FIN means that its process has ended. Over TLS it says so by
   * a pong as its first frame: clients before 0.2.0 abort with a FIN there. Undefined until that is known.
   */
  #isFinOrderly: boolean | undefined;
  #owesPong = false;
  #isPaused = false;
  #linger: Timer | undefined;
  #socketError: Error | undefined;

  constructor({
    socket,
    ends,
    isTls,
    isForwarded = false,
    runtime,
    limits,
    silence,
    unfinished,
    reads,
  }: ConnectedSocket) {
    this.remote = ends.remote;
    this.certificateSha256 = ends.certificateSha256;
    this.sourcePort = ends.sourcePort;
    this.tlsName = ends.tlsName;
    this.#socket = socket;
    if (isForwarded || !isTls) this.#isFinOrderly = !isForwarded;
    this.#runtime = runtime;
    this.#limits = limits;
    this.#outbox = new Outbox(socket, limits.lowWaterBytes);
    this.#parser = new FrameParser(limits.frameBytesMax, this);
    (socket as OwnedSocket)[owner] = this;
    const { end, error, close } = TcpConnection.#listeners;
    socket.setNoDelay(true).on('end', end).on('error', error).on('close', close);
    this.#watch = silence.add(this);
    this.#unfinished = unfinished;
    this.#reads = reads;
    if (isTls && !isForwarded && unfinished === undefined) this.#announceResets();
  }

  /**
   * Sends a first pong, to announce that this side aborts with a reset. Only the dialling side can reset a TLS
   * connection. The pong leaves in one write with the first message.
   */
  #announceResets(): void {
    this.#socket.cork();
    this.#outbox.control(pongFrame);
    nextTick(() => this.#socket.uncork());
  }

  get heardBytes(): number {
    return this.#socket.bytesRead;
  }

  get isReading(): boolean {
    return this.#receiver !== undefined && !this.#isPaused;
  }

  ping(): void {
    this.#isFinOrderly ??= false;
    this.#outbox.control(pingFrame);
  }

  endSilent(silenceMsMax: number): void {
    this.#fail('timeout', `nothing was received from ${this.remote.address} for ${silenceMsMax} ms`);
  }

  endUnfinished(): void {
    this.#fail('protocol', `${this.remote.address} sent a partial frame while too many frames were incomplete`);
  }

  send(frame: Frame): boolean {
    if (!this.#isOpen) return false;
    const { highWaterBytes, sendBufferBytesMax } = this.#limits;
    const payloadBytes = typeof frame === 'string' ? Buffer.byteLength(frame) : frame.byteLength;
    checkFrameSize(payloadBytes, this.#limits, this.remote.address);
    this.#outbox.add(frame, payloadBytes);
    const { bufferedBytes } = this.#outbox;
    if (bufferedBytes <= highWaterBytes) return true;
    if (bufferedBytes > sendBufferBytesMax)
      this.#fail(
        'overrun',
        `more than ${sendBufferBytesMax} bytes are queued for ${this.remote.address}: the sender ignored backpressure`,
      );
    return false;
  }

  drained(): Promise<void> {
    return this.#closeEvent.hasHappened ? Promise.resolve() : this.#outbox.drained();
  }

  onFrame(receiver: (frame: Frame) => void): void {
    const isFirst = this.#receiver === undefined;
    this.#receiver = receiver;
    if (!isFirst || !this.#isOpen) return;
    this.#socket.on('data', TcpConnection.#listeners.data);
    // An accepted socket is paused. Node resumes it in the next tick, not within this call.
    if (!this.#isPaused) this.#socket.resume();
  }

  setReading(on: boolean): void {
    this.#isPaused = !on;
    if (!this.#isOpen || this.#receiver === undefined) return;
    if (on) this.#socket.resume();
    else this.#socket.pause();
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
    this.#outbox.control(endFrame);
    this.#endSocket();
  }

  abort(): void {
    if (this.#closeEvent.hasHappened) return;
    this.#finish(closedHere);
    resetSocket(this.#socket);
  }

  setKeepAlive(on: boolean): void {
    if (this.#socket.destroyed) return;
    if (on) this.#socket.ref();
    else this.#socket.unref();
  }

  #read(chunk: Buffer): void {
    if (!this.#isOpen) return;
    const problem = this.#parser.push(chunk);
    if (problem !== undefined) this.#fail('protocol', `${this.remote.address} sent ${problem}`);
    else if (this.#isOpen) this.#unfinished?.hold(this, this.#parser.heldBytes);
    // One answer to all pings of a chunk, and none while much is buffered, so that a flood of pings costs little.
    if (this.#owesPong && this.#isOpen && this.#outbox.bufferedBytes <= this.#limits.highWaterBytes)
      this.#outbox.control(pongFrame);
    this.#owesPong = false;
  }

  takeFrame(kind: number, bytes: Buffer, start: number, end: number): boolean {
    this.#reads?.delivered(this.#socket, end - start);
    this.#isFinOrderly ??= kind === frameKind.pong;
    if (kind === frameKind.binary) {
      this.#receiver?.(new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start));
    } else if (kind === frameKind.text) {
      const text = bytes.toString('utf8', start, end);
      // The decoder replaces invalid UTF-8 by U+FFFD, so the bytes are checked only if there is one.
      if (text.includes('\ufffd') && !isUtf8(bytes.subarray(start, end)))
        this.#fail('protocol', `${this.remote.address} sent a text frame that is not UTF-8`);
      else this.#receiver?.(text);
    } else if (kind === frameKind.ping) this.#owesPong = true;
    else if (kind === frameKind.end) this.#otherSideEnded('orderly', `${this.remote.address} closed the connection`);
    return this.#isOpen;
  }

  /**
   * Handles the end of the stream: by FIN, or with TLS by close_notify or a bare FIN, which Node does not distinguish.
   */
  #streamEnded(): void {
    if (!this.#isOpen) return;
    if (this.#parser.isMidFrame)
      this.#otherSideEnded('reset', `${this.remote.address} disconnected in the middle of a frame`);
    else if (this.#isFinOrderly !== true || wasReset(this.#socket))
      this.#otherSideEnded('reset', `${this.remote.address} disconnected unexpectedly`);
    else this.#otherSideEnded('orderly', `${this.remote.address} closed the connection`);
  }

  #otherSideEnded(kind: CloseKind, message: string): void {
    this.#finish({ kind, message });
    this.#endSocket();
  }

  /**
   * Sends the buffered frames, then FIN, and discards what arrives: closing a socket with unread bytes would reset the
   * other side.
   */
  #endSocket(): void {
    this.#watch.cancel();
    this.#socket.end();
    this.#socket.resume();
    this.#linger = this.#runtime.setTimer(this.#limits.lingerMsMax, () => this.#socket.destroy(), { keepAlive: false });
  }

  #socketClosed(): void {
    this.#linger?.cancel();
    const error = this.#socketError;
    // This side has called `close`, so errors of the network do not matter.
    if (!this.#isOpen) this.#finish(closedHere);
    else if (error === undefined)
      this.#finish({ kind: 'reset', message: `the connection to ${this.remote.address} was lost` });
    else
      this.#finish({
        kind: 'reset',
        message: `the connection to ${this.remote.address} broke: ${errorMessage(error)}`,
      });
  }

  /** Ends the connection immediately; the other side sees a reset. */
  #fail(kind: CloseKind, message: string): void {
    this.#finish({ kind, message });
    resetSocket(this.#socket);
  }

  #finish(reason: CloseReason): void {
    this.#isOpen = false;
    this.#unfinished?.hold(this, 0);
    this.#watch.cancel();
    this.#closeEvent.happen(reason);
    this.#outbox.abandon();
  }
}
