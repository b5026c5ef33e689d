/** Runs actions in order, and holds them back while there is a reason to. */
export class Valve {
  readonly #reasons = new Set<string>();
  readonly #held: (() => void)[] = [];

  /** Runs the action now, or when the valve opens. */
  readonly pass = (action: () => void): void => {
    if (this.#reasons.size === 0) action();
    else this.#held.push(action);
  };

  close(reason: string): void {
    this.#reasons.add(reason);
  }

  /** Withdraws one reason. If it was the last, the held actions run before this returns. */
  open(reason: string): void {
    this.#reasons.delete(reason);
    for (const action of this.#held.splice(0)) this.pass(action);
  }
}
