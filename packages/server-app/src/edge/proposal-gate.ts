import { consensusErrors } from '@lic/interfaces';

/** Delays proposals while one caller needs exclusive access to the end of the log. The proposals keep their order. */
export class ProposalGate {
  readonly #term: () => number;
  /** The callbacks that release the delayed proposals; undefined while the gate is open. */
  #held: (() => void)[] | undefined;

  constructor(term: () => number) {
    this.#term = term;
  }

  /**
   * Returns undefined while the gate is open. Otherwise it returns a promise that resolves when the caller may propose,
   * or rejects with `NOT_IN_CONTROL`: a command such as a reclaim is valid only in the term in which it was decided.
   */
  wait(): Promise<void> | undefined {
    const held = this.#held;
    if (held === undefined) return undefined;
    const term = this.#term();
    return new Promise((resolve, reject) =>
      held.push(() => (this.#term() === term ? resolve() : reject(consensusErrors.notInControl(null)))),
    );
  }

  /** Closes the gate while `work` runs. Calls must not overlap. */
  async closedDuring(work: () => Promise<void>): Promise<void> {
    const held: (() => void)[] = [];
    this.#held = held;
    try {
      await work();
    } finally {
      while (held.length > 0) {
        for (const release of held.splice(0)) release();
        // The released callers propose in the next microtasks, and no later caller may pass them.
        await Promise.resolve();
      }
      this.#held = undefined;
    }
  }
}
