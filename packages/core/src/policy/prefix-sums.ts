/** A list of numbers, initially zeros, that changes an item or sums its first items in O(log n): a Fenwick tree. */
export class PrefixSums {
  /** Node `n` has the sum of the `lowestBit(n)` items before position `n`. */
  readonly #nodes: number[];

  constructor(length: number) {
    this.#nodes = new Array<number>(length + 1).fill(0);
  }

  add(at: number, amount: number): void {
    for (let node = at + 1; node < this.#nodes.length; node += lowestBit(node)) this.#nodes[node]! += amount;
  }

  /** The sum of the items before position `at`. */
  before(at: number): number {
    let sum = 0;
    for (let node = at; node > 0; node -= lowestBit(node)) sum += this.#nodes[node]!;
    return sum;
  }
}

function lowestBit(value: number): number {
  return value & -value;
}
