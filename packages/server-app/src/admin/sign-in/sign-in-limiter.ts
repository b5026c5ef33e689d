import { LicError } from '@lic/interfaces';
import { type Clock, ConcurrencyLimiter, limits, TokenBucket } from '@lic/overload';

const tooMany = (): LicError =>
  new LicError('BUSY', 'Too many sign-in attempts. Try again later.', { retryable: true });

/** Limits sign-in requests. Anybody may send them, and each makes the server call the identity provider. */
export class SignInLimiter {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #pending = new ConcurrencyLimiter(limits.signIns.pending, tooMany);
  /** The address that was seen first is first. */
  readonly #buckets = new Map<string, TokenBucket>();

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /** Runs a request, or rejects with `BUSY`. */
  async admit<Result>(address: string, request: () => Promise<Result>): Promise<Result> {
    const bucket = this.#buckets.get(address) ?? new TokenBucket(limits.signIns.address);
    this.#buckets.set(address, bucket);
    const [oldest = address] = this.#buckets.keys();
    if (this.#buckets.size > limits.rates.addressesMax) this.#buckets.delete(oldest);
    if (!bucket.take(this.#clock.monotonic())) throw tooMany();
    return this.#pending.admit(address, request);
  }
}
