/**
 * A queue that serves its keys round-robin, and the items of one key in order. So a key with thousands of items delays
 * each other key by one item at a time.
 */
export class FairQueue<Item> {
  /** The items of each key, with the next key to serve first. They are sets, since any item may be deleted. */
  readonly #byKey = new Map<string, Set<Item>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Number of items of this key. */
  waiting(key: string): number {
    return this.#byKey.get(key)?.size ?? 0;
  }

  /** Queues an item. An item that is already queued keeps its position. */
  add(key: string, item: Item): void {
    const items = this.#byKey.get(key);
    if (items === undefined) this.#byKey.set(key, new Set([item]));
    else if (items.has(item)) return;
    else items.add(item);
    this.#size++;
  }

  /** Removes and returns the next item; undefined if there is none. */
  next(): Item | undefined {
    for (const [key, items] of this.#byKey) {
      for (const item of items) {
        items.delete(item);
        this.#size--;
        this.#byKey.delete(key);
        if (items.size > 0) this.#byKey.set(key, items);
        return item;
      }
    }
    return undefined;
  }

  /** Removes an item, and returns whether it was queued. */
  delete(key: string, item: Item): boolean {
    const items = this.#byKey.get(key);
    if (items?.delete(item) !== true) return false;
    this.#size--;
    if (items.size === 0) this.#byKey.delete(key);
    return true;
  }

  /** Removes all items of a key. */
  clear(key: string): void {
    this.#size -= this.waiting(key);
    this.#byKey.delete(key);
  }
}
