import type { Runtime } from '@lic/interfaces';

/** How long an operator's `lic form` is active, ms: both servers must be up by then. */
export const formationOverrideMs = 5_000;

/**
 * An operator's `lic form`: two of three servers may form without the third for a while (guarantee
 * M1 Forming). It is not stored.
 */
export class FormationOverride {
  readonly #runtime: Runtime;
  #untilMs = Number.NEGATIVE_INFINITY;
  #onActivated: () => void = () => {};

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  get isActive(): boolean {
    return this.#runtime.monotonic() < this.#untilMs;
  }

  activate(): void {
    this.#untilMs = this.#runtime.monotonic() + formationOverrideMs;
    this.#onActivated();
  }

  /** Sets the only listener. */
  onActivated(listener: () => void): void {
    this.#onActivated = listener;
  }
}
