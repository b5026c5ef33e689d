import type { CloseReason, Connection, Frame } from '@lic/interfaces';
import { limits } from '@lic/overload';

/** The channel that carries the frames of one relayed client to the server that it is connected to. */
export interface RelayWire {
  send(text: string): void;
  /** Returns the number of bytes that have not been sent yet. */
  waitingBytes(): number;
  drained(): Promise<void>;
  /** Ends the relay. With `isAtOnce`, unsent frames are dropped. */
  end(reason: CloseReason, isAtOnce: boolean): void;
}

/**
 * The connection of a client that another server relays, as the leader sees it. Its end is never orderly, whatever the
 * client did: only a close that this server has seen itself may release seats (guarantee L6 Release
 * on disconnect).
 */
export class RelayedConnection implements Connection {
  readonly remote: Connection['remote'];
  readonly #wire: RelayWire;
  #receiver: ((frame: Frame) => void) | undefined;
  /** Messages that came before there was a receiver. */
  #early: string[] = [];
  #listeners: ((reason: CloseReason) => void)[] = [];
  #end: CloseReason | undefined;

  constructor(remote: Connection['remote'], wire: RelayWire) {
    this.remote = remote;
    this.#wire = wire;
  }

  /** Sends text; binary frames are dropped, since clients get none. */
  send(frame: Frame): boolean {
    if (this.#end !== undefined || typeof frame !== 'string') return false;
    this.#wire.send(frame);
    const waitingBytes = this.#wire.waitingBytes();
    if (waitingBytes > limits.relays.answersBytesMax) {
      const message = `${waitingBytes} bytes are queued for a relayed client, more than answersBytesMax (${limits.relays.answersBytesMax}).`;
      this.#finish({ kind: 'overrun', message }, true);
    }
    return waitingBytes === 0;
  }

  drained(): Promise<void> {
    return this.#wire.drained();
  }

  onFrame(receiver: (frame: Frame) => void): void {
    this.#receiver = receiver;
    if (this.#early.length > 0) queueMicrotask(() => this.#deliver());
  }

  onClose(listener: (reason: CloseReason) => void): void {
    const end = this.#end;
    if (end === undefined) this.#listeners.push(listener);
    else queueMicrotask(() => listener(end));
  }

  close(): void {
    this.#finish({ kind: 'local', message: 'This server closed the relayed connection.' }, false);
  }

  abort(): void {
    this.#finish({ kind: 'local', message: 'This server aborted the relayed connection.' }, true);
  }

  /** Does nothing: the link to the other server has its own keep-alive. */
  setKeepAlive(): void {}

  /** Called when a message of the client has arrived. */
  receive(text: string): void {
    this.#early.push(text);
    this.#deliver();
  }

  /** Called when the client, or the link to its server, is gone. */
  gone(message: string): void {
    if (this.#end !== undefined) return;
    this.#end = { kind: 'reset', message };
    this.#notifyClosed(this.#end);
  }

  #finish(reason: CloseReason, isAtOnce: boolean): void {
    if (this.#end !== undefined) return;
    this.#end = reason;
    this.#wire.end(reason, isAtOnce);
    queueMicrotask(() => this.#notifyClosed(reason));
  }

  #deliver(): void {
    const receiver = this.#receiver;
    if (receiver === undefined) return;
    for (const text of this.#early.splice(0)) receiver(text);
  }

  #notifyClosed(reason: CloseReason): void {
    for (const listener of this.#listeners.splice(0)) listener(reason);
  }
}
