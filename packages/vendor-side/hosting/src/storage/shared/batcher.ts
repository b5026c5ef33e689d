interface BatcherOptions<Item, Result> {
  /** Sends one batch, and returns a result for each of its items. */
  readonly send: (items: readonly Item[]) => Promise<readonly Result[]>;
  readonly itemsMax: number;
  readonly inFlightMax: number;
  /** A batch ends with the item that exceeds this size. */
  readonly bytesMax?: number;
  readonly bytesOf?: (item: Item) => number;
}

interface Waiting<Item, Result> {
  readonly item: Item;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
}

/** Sends an item immediately if few batches are in flight. Otherwise it joins the next batch (group commit). */
export class Batcher<Item, Result> {
  readonly #options: BatcherOptions<Item, Result>;
  readonly #waiting: Waiting<Item, Result>[] = [];
  #inFlight = 0;

  constructor(options: BatcherOptions<Item, Result>) {
    this.#options = options;
  }

  /** Rejects with the error of the item's batch. */
  add(item: Item): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ item, resolve, reject });
      if (this.#inFlight < this.#options.inFlightMax) void this.#sendAll();
    });
  }

  async #sendAll(): Promise<void> {
    this.#inFlight++;
    while (this.#waiting.length > 0) {
      const batch = this.#nextBatch();
      try {
        const results = await this.#options.send(batch.map(({ item }) => item));
        for (const [at, result] of results.entries()) batch[at]?.resolve(result);
      } catch (error) {
        for (const { reject } of batch) reject(error);
      }
    }
    this.#inFlight--;
  }

  #nextBatch(): Waiting<Item, Result>[] {
    const { itemsMax, bytesMax = Number.POSITIVE_INFINITY, bytesOf } = this.#options;
    let count = 0;
    let bytes = 0;
    for (const { item } of this.#waiting) {
      count++;
      bytes += bytesOf?.(item) ?? 0;
      if (count >= itemsMax || bytes > bytesMax) break;
    }
    return this.#waiting.splice(0, count);
  }
}
