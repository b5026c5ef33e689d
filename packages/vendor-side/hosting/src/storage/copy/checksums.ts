import { createHash, type Hash } from 'node:crypto';
import type { StoredItem } from './storage-place.ts';

/** A checksum of each customer's items. It depends neither on their order nor on how usage files are cut into pieces. */
export class Checksums {
  /** The sum of the hashes of all documents, logs and files, by label. */
  readonly #sums = new Map<string | null, bigint>();
  /** The hash of the last item, which further pieces of a file extend. */
  #last: { readonly label: string | null; readonly hash: Hash } | undefined;

  add(item: StoredItem): void {
    if (item.kind !== 'usage' || item.position === 0) this.#endItem();
    this.#last ??= { label: item.label, hash: createHash('sha256') };
    for (const part of partsOf(item)) this.#last.hash.update(part);
  }

  /** The number of customers so far. */
  countCustomers(): number {
    this.#endItem();
    return this.#sums.size - (this.#sums.has(null) ? 1 : 0);
  }

  /** The labels whose items are not the same in both. Null stands for the documents of the processes. */
  differencesFrom(other: Checksums): (string | null)[] {
    this.#endItem();
    other.#endItem();
    const labels = new Set([...this.#sums.keys(), ...other.#sums.keys()]);
    return [...labels].filter((label) => this.#sums.get(label) !== other.#sums.get(label));
  }

  #endItem(): void {
    if (this.#last === undefined) return;
    const { label, hash } = this.#last;
    this.#sums.set(label, (this.#sums.get(label) ?? 0n) + BigInt(`0x${hash.digest('hex')}`));
    this.#last = undefined;
  }
}

/** The number of bytes that an item has in memory, roughly. */
export function sizeOf(item: StoredItem): number {
  let size = 0;
  for (const part of partsOf(item)) size += part.length;
  return size;
}

function* partsOf(item: StoredItem): Generator<string | Uint8Array> {
  if (item.kind === 'document') yield* [`document ${item.name}\n`, item.contents];
  if (item.kind === 'usage') yield* [item.position === 0 ? `usage ${item.name}\n` : '', item.bytes];
  if (item.kind !== 'log') return;
  const { snapshot, entries } = item.contents;
  yield* [`log ${item.record.length}\n`, item.record];
  if (snapshot !== undefined) yield `snapshot ${snapshot.index} ${snapshot.term}\n`;
  for (const chunk of snapshot?.chunks ?? []) yield* [`chunk ${chunk.length}\n`, chunk];
  for (const { index, term, data } of entries) yield* [`entry ${index} ${term} ${data.length}\n`, data];
}
