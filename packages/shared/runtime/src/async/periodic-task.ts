import type { Runtime, Timer } from '@lic/interfaces';

/** Synchronous work that is repeated from `start` to `stop`. Its timer does not keep the process alive. */
export abstract class PeriodicTask {
  readonly #runtime: Pick<Runtime, 'setTimer'>;
  readonly #firstMs: number;
  #timer: Timer | undefined;
  #isStopped = false;

  /** `firstMs` is the delay before the first run. By default, `start` runs the task immediately. */
  protected constructor(runtime: Pick<Runtime, 'setTimer'>, firstMs = 0) {
    this.#runtime = runtime;
    this.#firstMs = firstMs;
  }

  /** Does what is due, and returns the pause before the next run, ms. */
  protected abstract run(): number;

  start(): void {
    this.#runAfter(this.#firstMs > 0 ? this.#firstMs : this.run());
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  protected get isStopped(): boolean {
    return this.#isStopped;
  }

  #runAfter(pauseMs: number): void {
    if (this.#isStopped) return;
    this.#timer = this.#runtime.setTimer(pauseMs, () => this.#runAfter(this.run()), { keepAlive: false });
  }
}
