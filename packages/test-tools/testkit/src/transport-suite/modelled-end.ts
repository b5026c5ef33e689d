import type { CloseKind, CloseReason, Connection, Frame } from '@lic/interfaces';
import { expect } from '../suite/expect.ts';
import { show } from './recorder.ts';
import type { TransportCapabilities } from './transport-world.ts';

/** The two ways in which a side ends its connection. */
type Ending = 'close' | 'abort';

/** One end of a connection, with what the contract needs to know of its history. It checks each event as it happens. */
export class ModelledEnd {
  /** The frames that were sent while the connection was open, as {@link show} formats them. */
  readonly sent: string[] = [];
  readonly received: string[] = [];
  readonly endings: Ending[] = [];
  readonly name: string;
  readonly #connection: Connection;
  /** Callbacks can't throw, so they note their findings here. */
  readonly #violations: string[] = [];
  readonly #drains: Promise<void>[] = [];
  /** The events that each close listener has got. */
  readonly #closeEvents: CloseReason[][] = [];
  #receivers = 0;
  #reason: CloseReason | undefined;
  #onProgress: () => void = () => {};

  constructor(name: string, connection: Connection) {
    this.name = name;
    this.#connection = connection;
    this.addCloseListener();
  }

  /** Whether this side has ended the connection, or has seen its end. */
  get isOver(): boolean {
    return this.endings.length > 0 || this.#reason !== undefined;
  }

  send(frame: Frame): void {
    const { isOver } = this;
    if (!isOver) this.sent.push(show(frame));
    const mayContinue = this.#connection.send(frame);
    if (isOver && mayContinue) this.#violations.push('`send` returned true after the end');
    if (!mayContinue) this.callDrained();
  }

  callDrained(): void {
    this.#drains.push(this.#connection.drained());
  }

  /** Sets a new receiver, which calls `react` after each frame. */
  setReceiver(react?: () => void): void {
    const number = ++this.#receivers;
    this.#connection.onFrame((frame) => {
      if (this.isOver) this.#violations.push('a frame was delivered after the end');
      if (number !== this.#receivers) this.#violations.push('a replaced receiver got a frame');
      this.received.push(show(frame));
      if (typeof frame !== 'string') frame.fill(0);
      react?.();
      this.#onProgress();
    });
  }

  setReading(on: boolean): void {
    this.#connection.setReading?.(on);
  }

  addCloseListener(): void {
    const events: CloseReason[] = [];
    this.#closeEvents.push(events);
    this.#connection.onClose((reason) => {
      events.push(reason);
      this.#reason ??= reason;
      this.#onProgress();
    });
    if (events.length > 0) this.#violations.push('a close listener was called within `onClose`');
  }

  end(ending: Ending): void {
    if (this.#reason === undefined) this.endings.push(ending);
    this.#connection[ending]();
  }

  /** Lets frames in, whatever has happened before. */
  resume(): void {
    if (this.#receivers === 0) this.setReceiver();
    this.setReading(true);
  }

  /** Resolves when this side has all frames of `peer` or the close event, and all calls of `drained` have resolved. */
  async caughtUpWith(peer: ModelledEnd): Promise<void> {
    await this.#until(() => this.#reason !== undefined || this.received.length >= peer.sent.length);
    await Promise.all(this.#drains);
  }

  /** Resolves when each listener has got the close event, and all calls of `drained` have resolved. */
  async ended(): Promise<void> {
    await this.#until(() => this.#closeEvents.every((events) => events.length > 0));
    await Promise.all(this.#drains);
  }

  /** Throws if the contract does not allow what this side has seen so far. */
  check(peer: ModelledEnd, capabilities: TransportCapabilities): void {
    const violations = [...this.#violations];
    const wrongAt = this.received.findIndex((frame, at) => frame !== peer.sent[at]);
    if (wrongAt >= 0) violations.push(`frame ${wrongAt} is ${this.received[wrongAt]}, not ${peer.sent[wrongAt]}`);
    if (this.#closeEvents.some((events) => events.length > 1)) violations.push('a close listener was called twice');
    const kind = this.#reason?.kind;
    if (this.#closeEvents.flat().some((event) => event.kind !== kind)) violations.push('close listeners disagree');
    if (kind !== undefined && !this.#allowedKinds(peer, capabilities).includes(kind))
      violations.push(`the end is ${kind}, after ${this.received.length} of ${peer.sent.length} frames`);
    expect(violations.map((violation) => `${this.name}: ${violation}`)).toEqual([]);
  }

  #allowedKinds(peer: ModelledEnd, { canAbort, seesOrderlyEnd }: TransportCapabilities): CloseKind[] {
    const kinds: CloseKind[] = this.endings.length > 0 ? ['local'] : [];
    if (peer.endings.length === 0) return kinds;
    const hasAll = this.received.length === peer.sent.length;
    const hasAborted = peer.endings.includes('abort');
    // A side that has ended no longer receives, and the other side's end may have come just before its own.
    const mayLackFrames = this.endings.length > 0;
    if ((peer.endings[0] === 'close' && (hasAll || mayLackFrames)) || (hasAborted && !canAbort)) kinds.push('orderly');
    // As in TCP, bytes that reach a closed side may cause a reset.
    const hasUnread = peer.received.length < this.sent.length;
    if (hasAborted || hasUnread || mayLackFrames || !seesOrderlyEnd) kinds.push('reset');
    return kinds;
  }

  #until(isMet: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#onProgress = () => {
        if (isMet()) resolve();
      };
      this.#onProgress();
    });
  }
}
