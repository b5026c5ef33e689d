import type { CallId } from './inputs.ts';
import { closeAgainWaitMs, closeExtensionMs, closeWaitMs } from './timing.ts';

/** A close that waits for the answer to its goodbye. */
export class Closing {
  readonly call: CallId;
  readonly #usualEndMs: number;
  #hasMetSilence = false;

  /** `hasWaited` means that a disposal has just timed out. */
  constructor({ call, hasWaited }: { readonly call: CallId; readonly hasWaited?: boolean }, nowMs: number) {
    this.call = call;
    this.#usualEndMs = nowMs + (hasWaited ? closeAgainWaitMs : closeWaitMs);
  }

  /** When the close gives up, monotonic ms. */
  get untilMs(): number {
    return this.#usualEndMs + (this.#hasMetSilence ? closeExtensionMs : 0);
  }

  /** Gives the close time for a new connection, because the session's own is silent. */
  extend(): void {
    this.#hasMetSilence = true;
  }
}
