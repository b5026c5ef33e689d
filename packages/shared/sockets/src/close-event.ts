import type { CloseReason } from '@lic/interfaces';

/** The reason for a connection that this side has closed. */
export const closedHere: CloseReason = { kind: 'local', message: 'closed by this side' };

/** The close event of a connection. Each listener is called exactly once, and never within a call of the owner. */
export class CloseEvent {
  #reason: CloseReason | undefined;
  #listeners: readonly ((reason: CloseReason) => void)[] = [];

  get hasHappened(): boolean {
    return this.#reason !== undefined;
  }

  add(listener: (reason: CloseReason) => void): void {
    const reason = this.#reason;
    // `push` and spread would reserve memory for 16 more, in each of many thousand connections.
    if (reason === undefined) this.#listeners = this.#listeners.concat(listener);
    else void Promise.resolve().then(() => listener(reason));
  }

  /** Fires the event. Only the first call has an effect. */
  happen(reason: CloseReason): void {
    if (this.#reason !== undefined) return;
    this.#reason = reason;
    // One microtask each, so that a listener that throws does not affect the others.
    // Not `queueMicrotask`, which the tests of a product may fake.
    for (const listener of this.#listeners) void Promise.resolve().then(() => listener(reason));
    this.#listeners = [];
  }
}
