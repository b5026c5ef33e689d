import type { Runtime, Timer } from '@lic/interfaces';
import { signal } from '@preact/signals';
import type { TriadConnection } from './triad-connection.ts';

export const restLimits = {
  /** A browser allows six connections to a server across all tabs, and each stream takes one. */
  hiddenMs: 10_000,
  /** A connection keeps a hosted server awake, so a console that nobody uses gives it up. */
  unusedMs: 600_000,
} as const;

/** Stops the connection of a tab that is hidden, or that shows hosted seats and gets no input. */
export class Rest {
  readonly isResting = signal(false);

  readonly #connection: TriadConnection;
  readonly #clock: Pick<Runtime, 'setTimer'>;
  #isHidden = false;
  #timer: Timer | undefined;

  constructor(connection: TriadConnection, clock: Pick<Runtime, 'setTimer'>) {
    this.#connection = connection;
    this.#clock = clock;
  }

  setHidden(isHidden: boolean): void {
    this.#isHidden = isHidden;
    if (isHidden) this.#restIn(restLimits.hiddenMs);
    else this.noteInput();
  }

  noteInput(): void {
    if (this.#isHidden) return;
    this.#restIn(restLimits.unusedMs);
    this.isResting.value = false;
    if (this.#connection.isStopped) this.#connection.start();
  }

  #restIn(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(delayMs, () => {
      const isHosted = this.#connection.hosted.value !== undefined;
      // A page that has had no answer yet may turn out to be a hosted one.
      if (!this.#isHidden && !isHosted) return this.#restIn(delayMs);
      this.#connection.stop();
      this.isResting.value = isHosted;
    });
  }
}
