import { SmallMap } from '@lic/runtime/internal/collections';

/** The smallest of many numbers, few of which are distinct. A change costs at most O(distinct numbers). */
export class Minimum {
  readonly #counts = new SmallMap<number, number>();
  #value = Infinity;

  /** Infinity without any numbers. */
  get value(): number {
    return this.#value;
  }

  add(number: number): void {
    this.#counts.set(number, (this.#counts.get(number) ?? 0) + 1);
    this.#value = Math.min(this.#value, number);
  }

  remove(number: number): void {
    const count = this.#counts.get(number) ?? 0;
    if (count > 1) {
      this.#counts.set(number, count - 1);
      return;
    }
    this.#counts.delete(number);
    if (number === this.#value) this.#value = Math.min(...this.#counts.keys());
  }
}
