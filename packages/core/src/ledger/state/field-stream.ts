import type { Pool, Session, Share } from './records.ts';

/**
 * Streams the stored fields of the ledger in order. A hash or a snapshot writer consumes each value and returns it. A
 * snapshot reader ignores the value and returns the one that it reads. It throws if the bytes are truncated or invalid.
 */
export interface FieldStream {
  /** Streams a non-negative safe integer. */
  uint(value: number): number;
  /** Streams a string that occurs in many records, so that a snapshot can store it once. */
  name(value: string): string;
  text(value: string): string;
  /** The records that were read so far, to which later records refer. Only a snapshot reader has them. */
  readonly known?: KnownRecords;
}

/** Streams a map of texts, whose entries are `pairs`, in that order. */
export function streamPairs(stream: FieldStream, map: Map<string, string>, pairs: readonly [string, string][]): void {
  for (let at = 0, count = stream.uint(pairs.length); at < count; at++) {
    const [key = '', value = ''] = pairs[at] ?? [];
    map.set(stream.text(key), stream.text(value));
  }
}

/** Finds records by their serial. Throws if there is none. */
export interface KnownRecords {
  session(serial: number): Session;
  pool(serial: number): Pool;
  /** Returns the share, and creates it for its first grant or borrow. */
  share(pool: Pool, serial: number, key: string): Share;
}
