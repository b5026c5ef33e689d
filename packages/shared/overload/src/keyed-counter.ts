/** A count for each key, such as a client's address. A key whose count is 0 takes no memory. */
export class KeyedCounter {
  readonly #counts = new Map<string, number>();

  get(key: string): number {
    return this.#counts.get(key) ?? 0;
  }

  add(key: string, change: number): void {
    const count = this.get(key) + change;
    if (count > 0) this.#counts.set(key, count);
    else this.#counts.delete(key);
  }

  entries(): Iterable<readonly [key: string, count: number]> {
    return this.#counts;
  }
}
