/** A list of numbers, initially zeros, that changes an item or sums its first items in O(log n): a Fenwick tree. */
export class PrefixSums {
  /** Node `n` has the sum of the `lowestBit(n)` items before position `n`. Nodes that never changed take no memory. */
  readonly #nodes = new Map<number, number>();
  readonly #length: number;

  constructor(length: number) {
    this.#length = length;
  }

  add(at: number, amount: number): void {
    for (let node = at + 1; node <= this.#length; node += lowestBit(node))
      this.#nodes.set(node, (this.#nodes.get(node) ?? 0) + amount);
  }

  /** The sum of the items before position `at`. */
  before(at: number): number {
    let sum = 0;
    for (let node = at; node > 0; node -= lowestBit(node)) sum += this.#nodes.get(node) ?? 0;
    return sum;
  }
}

function lowestBit(value: number): number {
  return value & -value;
}
