/** The most items in one block. A change moves at most this many pointers. */
const blockItemsMax = 256;

/**
 * Distinct items in order, stored in blocks, so that a change at the front does not move them all. An item's order must
 * not change while it is in the list, unless the list is only iterated from then on.
 */
export class SortedList<T> implements Iterable<T> {
  readonly #compare: (a: T, b: T) => number;
  /** No block is empty, and any two neighbours together are at least half full. */
  readonly #blocks: T[][] = [];
  #length = 0;

  constructor(compare: (a: T, b: T) => number) {
    this.#compare = compare;
  }

  get length(): number {
    return this.#length;
  }

  first(): T | undefined {
    return this.#blocks[0]?.[0];
  }

  has(item: T): boolean {
    const block = this.#blocks[this.#blockOf(item)];
    return block !== undefined && block[this.#indexIn(block, item)] === item;
  }

  /** The first item that comes after `item`, which need not be in the list. */
  after(item: T): T | undefined {
    const at = this.#blockOf(item);
    const block = this.#blocks[at] ?? [];
    const index = this.#indexIn(block, item);
    return block[block[index] === item ? index + 1 : index] ?? this.#blocks[at + 1]?.[0];
  }

  /** The last `count` items, in order. */
  last(count: number): T[] {
    const items: T[] = [];
    for (let at = this.#blocks.length - 1; at >= 0 && items.length < count; at--) items.unshift(...this.#blocks[at]!);
    return items.slice(Math.max(0, items.length - count));
  }

  /** The items at the end of the list that pass the test, the last one first. */
  *lastWhile(isWanted: (item: T) => boolean): IterableIterator<T> {
    for (let at = this.#blocks.length - 1; at >= 0; at--) {
      const block = this.#blocks[at]!;
      for (let index = block.length - 1; index >= 0; index--) {
        if (!isWanted(block[index]!)) return;
        yield block[index]!;
      }
    }
  }

  add(item: T): void {
    this.#length++;
    const at = this.#blockOf(item);
    const block = this.#blocks[at];
    if (block === undefined) {
      this.#blocks.push([item]);
      return;
    }
    block.splice(this.#indexIn(block, item), 0, item);
    if (block.length > blockItemsMax) this.#blocks.splice(at + 1, 0, block.splice(blockItemsMax / 2));
  }

  /** Removes an item that is in the list. */
  delete(item: T): void {
    this.#length--;
    const at = this.#blockOf(item);
    const block = this.#blocks[at]!;
    block.splice(this.#indexIn(block, item), 1);
    if (block.length === 0) this.#blocks.splice(at, 1);
    else this.#joinWithNext(at);
    this.#joinWithNext(at - 1);
  }

  /** The index of an item that is in the list. It adds the lengths of the blocks between the item and the nearer end. */
  indexOf(item: T): number {
    const blocks = this.#blocks;
    const at = this.#blockOf(item);
    let index = this.#indexIn(blocks[at]!, item);
    if (at < blocks.length / 2) {
      for (let before = 0; before < at; before++) index += blocks[before]!.length;
      return index;
    }
    for (let from = at; from < blocks.length; from++) index -= blocks[from]!.length;
    return index + this.#length;
  }

  /** Items that are added or removed meanwhile may make the iteration skip or repeat others. */
  *[Symbol.iterator](): IterableIterator<T> {
    for (const block of this.#blocks) yield* block;
  }

  #joinWithNext(at: number): void {
    const block = this.#blocks[at];
    const next = this.#blocks[at + 1];
    if (block === undefined || next === undefined || block.length + next.length >= blockItemsMax / 2) return;
    block.push(...next);
    this.#blocks.splice(at + 1, 1);
  }

  /** The first block whose last item is not before `item`, or else the last block. */
  #blockOf(item: T): number {
    return firstNotBefore(this.#blocks.length - 1, (at) => this.#compare(this.#blocks[at]!.at(-1)!, item) < 0);
  }

  #indexIn(block: readonly T[], item: T): number {
    return firstNotBefore(block.length, (at) => this.#compare(block[at]!, item) < 0);
  }
}

/** Binary search for the first index below `end` that is not `isBefore`. Returns `end` if there is none, at least 0. */
function firstNotBefore(end: number, isBefore: (at: number) => boolean): number {
  let low = 0;
  let high = end;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
