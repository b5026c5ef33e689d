import type { LedgerResult } from '@lic/core';
import type { Fail } from './violation.ts';

/** Compares the units that the log has as used with those that clients were told of. Each unit must count once. */
export class MeterChecks {
  readonly #fail: Fail;
  #used = 0;
  #told = 0;
  #unresolved = 0;

  constructor(fail: Fail) {
    this.#fail = fail;
  }

  /** Called once for each entry of the log. */
  applied({ events }: LedgerResult): void {
    for (const event of events) {
      if (event.kind === 'consumed') this.#used += event.consumption.count;
      if (event.kind === 'unconsumed') this.#used -= event.count;
    }
  }

  /** A client was told that it has used `count` units. */
  told(count: number): void {
    this.#told += count;
  }

  /**
   * A client that asked for `count` units has died or given up before the answer. Any number of them may have been
   * used.
   */
  unresolved(count: number): void {
    this.#unresolved += count;
  }

  /** Called when all clients have stopped. */
  end(): void {
    if (this.#used >= this.#told && this.#used <= this.#told + this.#unresolved) return;
    const told = `clients were told of ${this.#told}, and may have used ${this.#unresolved} more`;
    this.#fail('I5', `${this.#used} units were used, ${told}`);
  }
}
