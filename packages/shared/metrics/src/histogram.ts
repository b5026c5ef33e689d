/**
 * Counts durations in buckets. Every command is observed, and a prom-client histogram takes more than a microsecond per
 * observation.
 */
export class Histogram {
  /** The upper bounds in seconds, ascending. The last one is infinite. */
  readonly #bounds: readonly number[];
  /** The count of each bucket; not cumulative. */
  readonly #counts: Float64Array;
  #sum = 0;

  constructor(bounds: readonly number[]) {
    this.#bounds = [...bounds, Infinity];
    this.#counts = new Float64Array(this.#bounds.length);
  }

  get count(): number {
    return this.#counts.reduce((sum, count) => sum + count);
  }

  observe(seconds: number): void {
    this.#counts[this.#bounds.findIndex((bound) => seconds <= bound)]!++;
    this.#sum += seconds;
  }

  /** The Prometheus series, each with its name suffix, its value and, for a bucket, its upper bound. */
  *series(): Generator<readonly [suffix: string, value: number, bound?: number]> {
    let count = 0;
    for (const [at, bound] of this.#bounds.entries()) {
      count += this.#counts[at]!;
      yield ['_bucket', count, bound];
    }
    yield ['_sum', this.#sum];
    yield ['_count', count];
  }
}
