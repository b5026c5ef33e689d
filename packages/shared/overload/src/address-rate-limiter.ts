import type { Clock } from './clock.ts';
import { limits } from './limits.ts';
import { type Rate, TokenBucket } from './token-bucket.ts';

class AddressBucket extends TokenBucket {
  /** When the last delayed connection of the address may continue, monotonic ms. */
  lastSlotMs = Number.NEGATIVE_INFINITY;
}

/** Delays the connections of an address that does something too often. It never refuses anything. */
export class AddressRateLimiter {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #rate: Rate;
  /** The token bucket of each address, in the order in which the addresses were first seen. */
  readonly #buckets = new Map<string, AddressBucket>();

  constructor(clock: Pick<Clock, 'monotonic'>, rate: Rate = limits.rates.address) {
    this.#clock = clock;
    this.#rate = rate;
  }

  count(address: string, weight = 1): void {
    const nowMs = this.#clock.monotonic();
    const bucket = this.#buckets.get(address) ?? new AddressBucket(this.#rate);
    bucket.charge(nowMs, weight, nowMs + limits.rates.delayMsMax);
    this.#buckets.set(address, bucket);
    if (this.#buckets.size <= limits.rates.addressesMax) return;
    const [oldest = address] = this.#buckets.keys();
    this.#buckets.delete(oldest);
  }

  /**
   * Returns how long a connection of this address has to wait, in ms. Each waiting connection gets its own time slot,
   * so that they don't all continue simultaneously.
   */
  reserve(address: string): number {
    const bucket = this.#buckets.get(address);
    if (bucket === undefined) return 0;
    const nowMs = this.#clock.monotonic();
    const areOthersWaiting = bucket.lastSlotMs > nowMs && bucket.fullAtMs > nowMs;
    if (bucket.repaidAtMs <= nowMs && !areOthersWaiting) return 0;
    const slotMs = Math.max(bucket.repaidAtMs, bucket.lastSlotMs + bucket.tokenMs);
    bucket.lastSlotMs = Math.min(slotMs, nowMs + limits.rates.delayMsMax);
    return bucket.lastSlotMs - nowMs;
  }
}
