import type { CloseReason, Connection, Frame, RemoteEnd } from '@lic/interfaces';
import type { ConnectionPurpose } from '../customer/client-room.ts';
import { hostingLimits } from './hosting-limits.ts';

/** A connection whose hello the gate has read. It keeps that frame and later ones until a server receives them. */
export class HeldConnection implements Connection {
  readonly remote: RemoteEnd;
  readonly certificateSha256: string | undefined;
  readonly purpose: ConnectionPurpose;
  readonly hello: string;
  readonly #connection: Connection;
  #held: Frame[] = [];
  #heldChars = 0;
  #receiver: ((frame: Frame) => void) | undefined;
  #isOpen = true;
  #onHeld: ((frame: Frame | undefined) => void) | undefined;
  #onFirstAnswer: ((frame: Frame) => void) | undefined;
  #isGreeted = false;
  #isFirstAnswerDue = false;

  constructor(connection: Connection, hello: string, purpose: ConnectionPurpose) {
    this.purpose = purpose;
    this.hello = hello;
    this.remote = connection.remote;
    this.certificateSha256 = connection.certificateSha256;
    this.#connection = connection;
    this.#hold(hello);
    connection.onFrame((frame) => this.#hold(frame));
    connection.onClose(() => {
      this.#isOpen = false;
      this.#onHeld?.(undefined);
    });
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * Sends a welcome in place of the server, and resolves to the client's next frame, or to undefined if the connection
   * ends. A server may still take the connection: it receives all frames, and its own welcome is dropped.
   */
  greet(welcome: string): Promise<Frame | undefined> {
    this.#connection.send(welcome);
    this.#isGreeted = true;
    const [, next] = this.#held;
    if (next !== undefined || !this.#isOpen) return Promise.resolve(next);
    return new Promise((resolve) => {
      this.#onHeld = resolve;
    });
  }

  /** Shows the listener the server's answer to the hello. */
  onFirstAnswer(listener: (frame: Frame) => void): void {
    this.#onFirstAnswer = listener;
  }

  onFrame(receiver: (frame: Frame) => void): void {
    const isFirstReceiver = this.#receiver === undefined;
    this.#receiver = receiver;
    if (!isFirstReceiver) return;
    this.#isFirstAnswerDue = true;
    // A transport delivers no frame within this call, and servers may rely on that.
    void Promise.resolve().then(() => (this.#isGreeted ? this.#deliver(1) : this.#release()));
  }

  send(frame: Frame): boolean {
    if (!this.#isFirstAnswerDue) return this.#connection.send(frame);
    this.#isFirstAnswerDue = false;
    this.#onFirstAnswer?.(frame);
    if (!this.#isGreeted) return this.#connection.send(frame);
    // A server takes no request before it has sent its welcome.
    void Promise.resolve().then(() => this.#release());
    return true;
  }

  drained(): Promise<void> {
    return this.#connection.drained();
  }

  onClose(listener: (reason: CloseReason) => void): void {
    this.#connection.onClose(listener);
  }

  close(): void {
    this.#connection.close();
  }

  abort(): void {
    this.#connection.abort();
  }

  setKeepAlive(on: boolean): void {
    this.#connection.setKeepAlive(on);
  }

  setReading(on: boolean): void {
    this.#connection.setReading?.(on);
  }

  markAs(kind: 'peer' | 'session'): void {
    this.#connection.markAs?.(kind);
  }

  #deliver(count: number): void {
    for (const frame of this.#held.splice(0, count)) this.#receiver?.(frame);
  }

  #release(): void {
    this.#deliver(this.#held.length);
    this.#connection.onFrame((frame) => this.#receiver?.(frame));
  }

  #hold(frame: Frame): void {
    this.#held.push(frame);
    this.#onHeld?.(frame);
    this.#heldChars += frame.length;
    if (this.#heldChars <= hostingLimits.heldCharsMax && this.#held.length <= hostingLimits.heldFramesMax) return;
    this.#held = [];
    this.#isOpen = false;
    this.#connection.abort();
  }
}
