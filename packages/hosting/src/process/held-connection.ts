import type { CloseReason, Connection, Frame, RemoteEnd } from '@lic/interfaces';
import type { ConnectionPurpose } from '../customer/client-room.ts';
import { hostingLimits } from './hosting-limits.ts';

/** A connection whose hello the gate has read. It keeps that frame and later ones until a server receives them. */
export class HeldConnection implements Connection {
  readonly remote: RemoteEnd;
  readonly certificateSha256: string | undefined;
  readonly purpose: ConnectionPurpose;
  readonly #connection: Connection;
  #held: Frame[] = [];
  #heldChars = 0;
  #receiver: ((frame: Frame) => void) | undefined;
  #isOpen = true;

  constructor(connection: Connection, hello: string, purpose: ConnectionPurpose) {
    this.purpose = purpose;
    this.remote = connection.remote;
    this.certificateSha256 = connection.certificateSha256;
    this.#connection = connection;
    this.#hold(hello);
    connection.onFrame((frame) => this.#hold(frame));
    connection.onClose(() => {
      this.#isOpen = false;
    });
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  onFrame(receiver: (frame: Frame) => void): void {
    this.#receiver = receiver;
    // A transport delivers no frame within this call, and servers may rely on that.
    void Promise.resolve().then(() => {
      for (const frame of this.#held.splice(0)) this.#receiver?.(frame);
      this.#connection.onFrame((frame) => this.#receiver?.(frame));
    });
  }

  send(frame: Frame): boolean {
    return this.#connection.send(frame);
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

  #hold(frame: Frame): void {
    this.#held.push(frame);
    this.#heldChars += frame.length;
    if (this.#heldChars <= hostingLimits.heldCharsMax && this.#held.length <= hostingLimits.heldFramesMax) return;
    this.#held = [];
    this.#isOpen = false;
    this.#connection.abort();
  }
}
