import type { Runtime } from './runtime.ts';

/** The rate of an {@link AddressPace}. */
export const addressPaceLimits = {
  perSecond: 100,
  /** So many may come at once before the rate applies. */
  burst: 20,
  /** The longest delay, ms. It bounds the harm to clients that share an address with a flood. */
  delayMsMax: 1_000,
  /** Addresses that are remembered. The one that was seen first is forgotten. */
  addressesMax: 10_000,
} as const;

const stepMs = 1_000 / addressPaceLimits.perSecond;
const burstMs = addressPaceLimits.burst * stepMs;

/** Slows down the connections of an address that does something too often: a leaky bucket for each address. Times are monotonic ms. */
export class AddressPace {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #buckets = new Map<string, { emptyAtMs: number; lastTurnMs: number }>();

  constructor(runtime: Pick<Runtime, 'monotonic'>) {
    this.#runtime = runtime;
  }

  count(address: string, weight = 1): void {
    const nowMs = this.#runtime.monotonic();
    const bucket = this.#buckets.get(address) ?? { emptyAtMs: nowMs, lastTurnMs: nowMs };
    bucket.emptyAtMs = Math.min(
      Math.max(bucket.emptyAtMs, nowMs) + weight * stepMs,
      nowMs + burstMs + addressPaceLimits.delayMsMax,
    );
    this.#buckets.set(address, bucket);
    if (this.#buckets.size <= addressPaceLimits.addressesMax) return;
    const [first = address] = this.#buckets.keys();
    this.#buckets.delete(first);
  }

  /** Returns how long a connection of this address has to wait. Those that wait get separate turns, so that they do not go on in a burst. */
  reserveTurn(address: string): number {
    const bucket = this.#buckets.get(address);
    if (bucket === undefined) return 0;
    const nowMs = this.#runtime.monotonic();
    const freeMs = bucket.emptyAtMs - burstMs;
    const isLineOpen = bucket.lastTurnMs > nowMs && bucket.emptyAtMs > nowMs;
    if (freeMs <= nowMs && !isLineOpen) return 0;
    bucket.lastTurnMs = Math.min(Math.max(freeMs, bucket.lastTurnMs + stepMs), nowMs + addressPaceLimits.delayMsMax);
    return bucket.lastTurnMs - nowMs;
  }
}
