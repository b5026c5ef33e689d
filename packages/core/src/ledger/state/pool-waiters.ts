/** The queue entries that later requests must not overtake in a pool. */
export class PoolWaiters<Entry> implements Iterable<Entry> {
  /** With the seats of each entry that has waited for a limit, and 0 for the others. */
  readonly #entries = new Map<Entry, number>();
  #others = 0;
  #seats = 0;

  get size(): number {
    return this.#entries.size;
  }

  /** The seats that the entries need, if all of them have waited for a limit. */
  get admittedSeats(): number | undefined {
    return this.#others === 0 ? this.#seats : undefined;
  }

  has(entry: Entry): boolean {
    return this.#entries.has(entry);
  }

  /** @param admittedSeats The seats that the entry needs if it has waited for a limit, and otherwise 0. */
  add(entry: Entry, admittedSeats: number): void {
    this.#entries.set(entry, admittedSeats);
    this.#seats += admittedSeats;
    if (admittedSeats === 0) this.#others++;
  }

  delete(entry: Entry): void {
    const seats = this.#entries.get(entry);
    if (seats === undefined) return;
    this.#entries.delete(entry);
    this.#seats -= seats;
    if (seats === 0) this.#others--;
  }

  clear(): void {
    this.#entries.clear();
    this.#others = 0;
    this.#seats = 0;
  }

  [Symbol.iterator](): Iterator<Entry> {
    return this.#entries.keys();
  }
}
