/** An item of an {@link IndexedHeap}. */
export interface HeapItem {
  /** The item's position, which the heap maintains; -1 while the item is in no heap. */
  heapIndex: number;
}

/**
 * A binary heap whose items know their index, so that any item can be moved or deleted in O(log n). If the order is
 * total, the first item does not depend on the order of insertion.
 */
export class IndexedHeap<R extends HeapItem> {
  readonly #items: R[] = [];
  readonly #isBefore: (a: R, b: R) => boolean;

  constructor(isBefore: (a: R, b: R) => boolean) {
    this.#isBefore = isBefore;
  }

  get size(): number {
    return this.#items.length;
  }

  first(): R | undefined {
    return this.#items[0];
  }

  /** Adds an item. If it is in the heap already, moves it to the position for its current key. */
  add(item: R): void {
    if (item.heapIndex < 0) item.heapIndex = this.#items.push(item) - 1;
    else this.#sink(item);
    this.#rise(item);
  }

  /** Deletes an item if it is in the heap. */
  delete(item: R): void {
    const at = item.heapIndex;
    if (at < 0) return;
    item.heapIndex = -1;
    const last = this.#items.pop()!;
    if (last === item) return;
    this.#place(last, at);
    this.#rise(last);
    this.#sink(last);
  }

  #rise(item: R): void {
    while (item.heapIndex > 0) {
      const at = item.heapIndex;
      const parent = this.#items[(at - 1) >>> 1]!;
      if (!this.#isBefore(item, parent)) return;
      this.#place(item, parent.heapIndex);
      this.#place(parent, at);
    }
  }

  #sink(item: R): void {
    for (;;) {
      const at = item.heapIndex;
      const left = this.#items[2 * at + 1];
      const right = this.#items[2 * at + 2];
      const child = right !== undefined && this.#isBefore(right, left!) ? right : left;
      if (child === undefined || !this.#isBefore(child, item)) return;
      this.#place(item, child.heapIndex);
      this.#place(child, at);
    }
  }

  #place(item: R, at: number): void {
    this.#items[at] = item;
    item.heapIndex = at;
  }
}
