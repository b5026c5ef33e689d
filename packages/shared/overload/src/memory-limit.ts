/**
 * Limits the memory that many connections hold together, and evicts holders while the total is above the limit.
 * By default the victim is the holder that has held memory for longest, since an honest one soon holds nothing again.
 */
export class MemoryLimit<Holder> {
  readonly #bytesMax: number | (() => number);
  readonly #evict: (holder: Holder) => void;
  readonly #victim: 'oldest' | 'largest';
  /** The bytes of each holder, with the oldest holder first. */
  readonly #held = new Map<Holder, number>();
  #total = 0;

  /** `bytesMax` is a function if the limit may change while it is in use. */
  constructor(
    bytesMax: number | (() => number),
    evict: (holder: Holder) => void,
    victim: 'oldest' | 'largest' = 'oldest',
  ) {
    this.#bytesMax = bytesMax;
    this.#evict = evict;
    this.#victim = victim;
  }

  /** Sets how many bytes the holder holds. */
  hold(holder: Holder, bytes: number): void {
    const before = this.#held.get(holder) ?? 0;
    if (bytes === before) return;
    this.#total += bytes - before;
    if (bytes === 0) this.#held.delete(holder);
    else this.#held.set(holder, bytes);
    if (bytes > before) this.#evictExcess();
  }

  /** Adds to the bytes that the holder holds. */
  add(holder: Holder, bytes: number): void {
    this.hold(holder, (this.#held.get(holder) ?? 0) + bytes);
  }

  #evictExcess(): void {
    const bytesMax = typeof this.#bytesMax === 'number' ? this.#bytesMax : this.#bytesMax();
    while (this.#total > bytesMax) {
      const victim = this.#victim === 'oldest' ? this.#held.keys().next().value : this.#largest();
      if (victim === undefined) return;
      this.hold(victim, 0);
      this.#evict(victim);
    }
  }

  #largest(): Holder {
    return [...this.#held].reduce((most, one) => (one[1] > most[1] ? one : most))[0];
  }
}
