/** What one client has exchanged in one scenario. Every new line may end a wait. */
export class Trace {
  readonly lines: string[] = [];
  /** The limit of each wait. Only a client that has failed reaches it. */
  readonly timeoutMs: number;
  readonly #onLine: (line: string) => void;
  readonly #waits = new Set<() => void>();
  #failure: Error | undefined;

  constructor(timeoutMs: number, onLine: (line: string) => void) {
    this.timeoutMs = timeoutMs;
    this.#onLine = onLine;
  }

  /** The first error that {@link Trace.fail} was given. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  note(line: string): void {
    this.lines.push(line);
    this.#onLine(line);
    this.#wake();
  }

  /** Fails all waits, also later ones. */
  fail(error: Error): void {
    this.#failure ??= error;
    this.#wake();
  }

  /** Waits until `probe` returns a value other than `undefined` and `false`. */
  async until<Value>(what: string, probe: () => Value | undefined | false): Promise<Value> {
    const endMs = performance.now() + this.timeoutMs;
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure;
      const value = probe();
      if (value !== undefined && value !== false) return value;
      if (performance.now() >= endMs) throw new Error(`Waited ${this.timeoutMs / 1000} s in vain for ${what}.`);
      await this.#nextLine(endMs - performance.now());
    }
  }

  #nextLine(withinMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.#waits.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, withinMs).unref();
      this.#waits.add(wake);
    });
  }

  #wake(): void {
    for (const wake of [...this.#waits]) wake();
  }
}
