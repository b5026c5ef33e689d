/**
 * Limits the memory that many connections hold together. Above the limit the one that has held some for longest is ended, since an honest one soon holds
 * nothing again.
 */
export class MemoryLimit<Holder> {
  readonly #bytesMax: number;
  readonly #end: (holder: Holder) => void;
  /** Oldest first. */
  readonly #held = new Map<Holder, number>();
  #total = 0;

  constructor(bytesMax: number, end: (holder: Holder) => void) {
    this.#bytesMax = bytesMax;
    this.#end = end;
  }

  /** Sets how many bytes the holder holds now. */
  hold(holder: Holder, bytes: number): void {
    const before = this.#held.get(holder) ?? 0;
    if (bytes === before) return;
    this.#total += bytes - before;
    if (bytes === 0) this.#held.delete(holder);
    else this.#held.set(holder, bytes);
    while (this.#total > this.#bytesMax) {
      const [oldest] = this.#held.keys();
      if (oldest === undefined) return;
      this.hold(oldest, 0);
      this.#end(oldest);
    }
  }
}
