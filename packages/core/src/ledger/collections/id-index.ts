const shardCount = 256;

/**
 * Records by a random base64url id. Sharded, because growing one map of a million entries blocks the event loop for 100
 * ms.
 */
export class IdIndex<R extends { readonly id: string }> {
  readonly #shards: Map<string, R>[] = Array.from({ length: shardCount }, () => new Map<string, R>());
  /** Records to be added to each shard when it is first used. */
  readonly #deferred: (R[] | undefined)[] = new Array<R[] | undefined>(shardCount).fill(undefined);

  get(id: string): R | undefined {
    return this.#shard(id).get(id);
  }

  set(id: string, record: R): void {
    this.#shard(id).set(id, record);
  }

  /**
   * Like `set`, but indexes the record only when its shard is first used. This shortens the start of a server with many
   * records.
   */
  defer(record: R): void {
    const at = shardOf(record.id);
    const deferred = this.#deferred[at];
    if (deferred === undefined) this.#deferred[at] = [record];
    else deferred.push(record);
  }

  delete(id: string): void {
    this.#shard(id).delete(id);
  }

  #shard(id: string): Map<string, R> {
    const at = shardOf(id);
    const shard = this.#shards[at]!;
    const deferred = this.#deferred[at];
    if (deferred !== undefined) {
      this.#deferred[at] = undefined;
      for (const record of deferred) shard.set(record.id, record);
    }
    return shard;
  }
}

/**
 * The shard of an id: six bits of the second character and two of the first. Missing characters count as 0, since an id
 * in the log may be short or empty.
 */
function shardOf(id: string): number {
  return ((id.charCodeAt(0) & 3) << 6) | (id.charCodeAt(1) & 63);
}
