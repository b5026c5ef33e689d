import { VarintReader, VarintWriter } from './varints.ts';

/** What happened to a feature in one bucket of time, such as a quarter hour. */
export interface Bucket {
  /** UTC milliseconds. */
  startMs: number;
  peak: number;
  peakAtMs: number;
  /** The seats in use, times their duration. */
  levelMs: number;
  /** The same in the seats or tokens of the pool. */
  seatMs: number;
  fullMs: number;
  /** The most checkouts that waited at one time. */
  queued: number;
  denied: number;
  units: number;
}

/** A state that lasts for some time. */
export interface Reading {
  readonly level: number;
  /** The seats or tokens of the pool that this takes. */
  readonly seats: number;
  readonly isFull: boolean;
  readonly queued: number;
}

const emptyBucket = (startMs: number): Bucket => ({
  startMs,
  peak: 0,
  peakAtMs: startMs,
  levelMs: 0,
  seatMs: 0,
  fullMs: 0,
  queued: 0,
  denied: 0,
  units: 0,
});

/**
 * Writes buckets as variable-length integers, about 15 bytes each. Empty buckets are left out and equal ones are
 * written once, so a series is never longer than the records that it comes from.
 */
export class SeriesWriter {
  readonly #bucketMs: number;
  readonly #numbers = new VarintWriter();
  #bucket: Bucket | undefined;
  #writtenMs = 0;

  constructor(bucketMs: number) {
    this.#bucketMs = bucketMs;
  }

  /** The bucket of a moment, for the caller to add to. Moments must not go back. */
  at(atMs: number): Bucket {
    if (this.#bucket !== undefined && atMs < this.#bucket.startMs + this.#bucketMs) return this.#bucket;
    this.#write(1);
    this.#bucket = emptyBucket(Math.floor(atMs / this.#bucketMs) * this.#bucketMs);
    return this.#bucket;
  }

  /** Adds a state that lasted from `fromMs` to `toMs`. One that lasted no time still counts for peaks. */
  add(fromMs: number, toMs: number, { level, seats, isFull, queued }: Reading): void {
    let atMs = fromMs;
    do {
      const isUnbegun = this.#bucket === undefined || atMs >= this.#bucket.startMs + this.#bucketMs;
      const bucket = this.at(atMs);
      const ms = Math.min(toMs, bucket.startMs + this.#bucketMs) - atMs;
      if (level > bucket.peak) [bucket.peak, bucket.peakAtMs] = [level, atMs];
      if (queued > bucket.queued) bucket.queued = queued;
      bucket.levelMs += level * ms;
      bucket.seatMs += seats * ms;
      if (isFull) bucket.fullMs += ms;
      const repeats = isUnbegun && ms === this.#bucketMs ? Math.floor((toMs - atMs) / ms) : 1;
      if (repeats > 1) this.#write(repeats);
      atMs += repeats * ms;
    } while (atMs < toMs);
  }

  /** Adds a state that lasted for `ms` while license time was stalled. */
  addAt(atMs: number, ms: number, reading: Reading): void {
    this.add(atMs, atMs, reading);
    const bucket = this.at(atMs);
    bucket.levelMs += reading.level * ms;
    bucket.seatMs += reading.seats * ms;
    if (reading.isFull) bucket.fullMs += ms;
  }

  end(): Uint8Array {
    this.#write(1);
    return this.#numbers.end();
  }

  #write(repeats: number): void {
    if (this.#bucket === undefined) return;
    const { startMs, peak, peakAtMs, levelMs, seatMs, fullMs, queued, denied, units } = this.#bucket;
    this.#bucket = undefined;
    const step = (startMs - this.#writtenMs) / this.#bucketMs;
    for (const value of [
      step,
      repeats,
      peak,
      peakAtMs - startMs,
      levelMs,
      seatMs - levelMs,
      fullMs,
      queued,
      denied,
      units,
    ])
      this.#numbers.put(value);
    this.#writtenMs = startMs;
  }
}

/**
 * Visits the buckets of series that follow each other in time. Where two series meet, a bucket may come twice, each
 * time with a part of its figures. The same object is passed for every bucket.
 */
export function visitBuckets(series: readonly Uint8Array[], bucketMs: number, visit: (bucket: Bucket) => void): void {
  visitRuns(series, bucketMs, (bucket, repeats) => {
    for (let repeat = 0; repeat < repeats; repeat++) {
      visit(bucket);
      bucket.startMs += bucketMs;
      bucket.peakAtMs += bucketMs;
    }
  });
}

/** Like {@link visitBuckets}, but visits only the first of equal buckets, with their number. */
export function visitRuns(
  series: readonly Uint8Array[],
  bucketMs: number,
  visit: (first: Bucket, repeats: number) => void,
): void {
  const bucket = emptyBucket(0);
  for (const bytes of series) {
    const numbers = new VarintReader(bytes);
    for (let startMs = 0; !numbers.isDone; ) {
      startMs += numbers.next() * bucketMs;
      const repeats = numbers.next();
      bucket.peak = numbers.next();
      bucket.startMs = startMs;
      bucket.peakAtMs = startMs + numbers.next();
      bucket.levelMs = numbers.next();
      bucket.seatMs = bucket.levelMs + numbers.next();
      bucket.fullMs = numbers.next();
      bucket.queued = numbers.next();
      bucket.denied = numbers.next();
      bucket.units = numbers.next();
      visit(bucket, repeats);
    }
  }
}
