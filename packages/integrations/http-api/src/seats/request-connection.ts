import type { CloseReason, Connection, Frame } from '@lic/interfaces';
import { callerOf, type WebRequest } from '../access.ts';

/** Who has sent a request. */
type Sender = WebRequest & { readonly address: string; readonly hasRole: boolean };

/** The plug-in's end of the connection. */
export interface ConnectionOwner {
  onText(text: string): void;
  /** The server has closed the connection. */
  onClosed(): void;
}

/**
 * The in-memory connection that a server sees for one HTTP request. Its end is never orderly, since the caller keeps
 * working after the answer (guarantee L6 Release on disconnect).
 */
export class RequestConnection implements Connection {
  readonly remote: Connection['remote'];
  readonly #owner: ConnectionOwner;
  #receiver: ((frame: Frame) => void) | undefined;
  readonly #ended: Promise<CloseReason>;
  #end: ((reason: CloseReason) => void) | undefined;

  constructor(sender: Sender, owner: ConnectionOwner) {
    const { address, isEncrypted, headers, hasRole } = sender;
    const host = address.includes(':') ? `[${address}]` : address;
    this.remote = {
      address: `${isEncrypted ? 'https' : 'http'}://${host}`,
      ...(headers['origin'] !== undefined && callerOf(sender)),
      ...(hasRole && { hasRole }),
    };
    this.#owner = owner;
    this.#ended = new Promise((resolve) => {
      this.#end = resolve;
    });
  }

  /** Gives the server a message. The server has set its receiver when it accepted the connection. */
  deliver(text: string): void {
    if (this.#end !== undefined) this.#receiver?.(text);
  }

  /** Ends the connection from the side of the plug-in. */
  leave(): void {
    this.#finish({ kind: 'reset', message: 'The HTTP request has finished.' });
  }

  send(frame: Frame): boolean {
    if (this.#end === undefined || typeof frame !== 'string') return false;
    this.#owner.onText(frame);
    return true;
  }

  drained(): Promise<void> {
    return Promise.resolve();
  }

  onFrame(receiver: (frame: Frame) => void): void {
    this.#receiver = receiver;
  }

  onClose(listener: (reason: CloseReason) => void): void {
    void this.#ended.then(listener);
  }

  close(): void {
    this.#finish({ kind: 'local', message: 'The server closed the HTTP request.' });
    this.#owner.onClosed();
  }

  abort(): void {
    this.close();
  }

  /** Does nothing: the socket of the request keeps the process alive. */
  setKeepAlive(): void {}

  #finish(reason: CloseReason): void {
    this.#end?.(reason);
    this.#end = undefined;
  }
}
