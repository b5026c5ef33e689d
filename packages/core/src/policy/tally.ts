const shardCount = 64;

/** The checkouts of a subject that share the same seats. They count once, with the seats of the largest. */
interface SharedUse {
  readonly counts: number[];
}

/**
 * Counts the seats of each subject of a rule. The counts are split into shards, because a map of a million entries
 * blocks the event loop whenever it grows.
 */
export class Tally {
  readonly #shards: Map<string, number>[] = [];
  /** By subject and share. */
  readonly #shared = new Map<string, Map<number, SharedUse>>();
  /** The count of the subject '': all subjects of the rule together. */
  #all = 0;

  of(subject: string): number {
    if (subject === '') return this.#all;
    return this.#shard(subject)?.get(subject) ?? 0;
  }

  /**
   * How many seats a checkout of `count` seats adds to those of the subject.
   *
   * @param share Identifies the shared seats that the checkout uses. Those that the subject uses already are not
   * counted again.
   */
  more(subject: string, count: number, share: number | undefined): number {
    if (share === undefined) return count;
    return Math.max(0, count - largest(this.#shared.get(subject)?.get(share)));
  }

  /** The shares that the subject uses. */
  sharesOf(subject: string): Iterable<number> {
    return this.#shared.get(subject)?.keys() ?? [];
  }

  add(subject: string, count: number, share: number | undefined): void {
    this.#change(subject, this.more(subject, count, share));
    if (share === undefined) return;
    const uses = this.#shared.get(subject) ?? new Map<number, SharedUse>();
    const use = uses.get(share);
    if (use === undefined) this.#shared.set(subject, uses.set(share, { counts: [count] }));
    else use.counts.push(count);
  }

  remove(subject: string, count: number, share: number | undefined): void {
    if (share === undefined) {
      this.#change(subject, -count);
      return;
    }
    const uses = this.#shared.get(subject)!;
    const use = uses.get(share)!;
    const before = largest(use);
    use.counts.splice(use.counts.indexOf(count), 1);
    if (use.counts.length === 0) uses.delete(share);
    if (uses.size === 0) this.#shared.delete(subject);
    this.#change(subject, largest(use) - before);
  }

  #change(subject: string, by: number): void {
    if (by === 0) return;
    if (subject === '') {
      this.#all += by;
      return;
    }
    const at = shardOf(subject);
    this.#shards[at] ??= new Map<string, number>();
    const shard = this.#shards[at];
    const count = (shard.get(subject) ?? 0) + by;
    if (count === 0) shard.delete(subject);
    else shard.set(subject, count);
  }

  #shard(subject: string): Map<string, number> | undefined {
    return this.#shards[shardOf(subject)];
  }
}

function largest(use: SharedUse | undefined): number {
  return use === undefined ? 0 : use.counts.reduce((most, count) => Math.max(most, count), 0);
}

function shardOf(subject: string): number {
  let hash = 0;
  for (let i = 0; i < subject.length; i++) hash = (Math.imul(hash, 31) + subject.charCodeAt(i)) | 0;
  return (hash >>> 0) % shardCount;
}
