import { LicError } from '@lic/interfaces';
import { tooManyRequests } from '@lic/interfaces/internal';
import { type Clock, ConcurrencyLimiter, LowPriorityScheduler, limits, type Rate, TokenBucket } from '@lic/overload';
import { networkOf } from '@lic/overload/internal';

/** The limits of the vendor's service. A whole company may activate simultaneously from one address. */
export const serviceLimits = {
  bodyBytesMax: 65_536,
  /** The largest body of a hosting process's pull, which may have 30 days of 500 features and 100 000 personal keys. */
  pullBytesMax: 4 * 1_048_576,
  /** The rate limit for each address. */
  rate: { perSecond: 20, burst: 500 },
  /** The rate limit for each address of a hosting process, which pulls for thousands of customers. */
  hostingRate: { perSecond: 500, burst: 5_000 },
  /** The limits for requests in flight, in total and for each address. */
  open: { allMax: 2_048, perKeyMax: 256, busyPerKeyMax: 4 },
  /** The size of the pieces in which an answer is sent. */
  pieceBytes: 262_144,
  /** How long a stop waits for the requests in flight. */
  stopMsMax: 10_000,
} as const;

/** Limits the rate and the concurrency of each address, so that a flood or a guesser stops nobody at another one. */
export class Admission {
  readonly #rates: AddressRates;
  readonly #scheduler: LowPriorityScheduler;
  readonly #open = new ConcurrencyLimiter(serviceLimits.open, tooManyRequests);

  constructor(clock: Clock, rate: Rate = serviceLimits.rate) {
    this.#rates = new AddressRates(clock, rate);
    this.#scheduler = new LowPriorityScheduler(clock, 1);
  }

  /**
   * Runs a request, or rejects with `BUSY`. Requests begin one in each event-loop iteration, round-robin by address.
   */
  async admit<Result>(address: string, request: () => Promise<Result>): Promise<Result> {
    const network = networkOf(address);
    if (this.#rates.take(address))
      return this.#open.admit(network, () => this.#scheduler.run(network, () => {}).then(request));
    throw new LicError('BUSY', 'Too many requests from this address. Try again shortly.', { retryable: true });
  }
}

/** A rate limit for each address. */
export class AddressRates {
  readonly #clock: Clock;
  readonly #rate: Rate;
  /** The token bucket of each network, least recently used first. */
  readonly #buckets = new Map<string, TokenBucket>();

  constructor(clock: Clock, rate: Rate) {
    this.#clock = clock;
    this.#rate = rate;
  }

  /** Counts an event, and returns whether it is within the limit. */
  take(address: string): boolean {
    const network = networkOf(address);
    const bucket = this.#buckets.get(network) ?? new TokenBucket(this.#rate);
    this.#buckets.delete(network);
    this.#buckets.set(network, bucket);
    const [oldest = network] = this.#buckets.keys();
    if (this.#buckets.size > limits.rates.addressesMax) this.#buckets.delete(oldest);
    return bucket.take(this.#clock.monotonic());
  }
}
