import { LicError, type Logger, type Runtime } from '@lic/interfaces';
import { limits, TokenBucket } from '@lic/overload';
import { type Notice, notice } from '@lic/protocol';
import { isLoopback } from '@lic/runtime/internal/addresses';
import { sleep } from '@lic/runtime/internal/async';

const { freeMax, answers, delayedMax, forgottenMs } = limits.failedAttempts;

/** Blocking a loopback address would lock out all clients of a proxy. */
const localAdvice =
  'Correct the secret on the host that sent the requests. If that host runs a proxy, add the proxy to `trustedProxies`, so that the real client addresses are reported.';

interface Failures {
  count: number;
  lastMs: number;
  /** Spaces the delayed answers: each is due when the bucket is full again. */
  readonly answers: TokenBucket;
  isLogged: boolean;
  /** Keys that count once, at most `freeMax`. */
  readonly keys: Set<string>;
}

/** The details of a failed attempt. */
export interface FailedAttempt {
  readonly address: string;
  /** The verb, or `status`. */
  readonly what: string;
  /** The public key of a signed request, if it is unknown here. Such failures are logged only if there are many. */
  readonly unknownKey?: string | undefined;
}

/**
 * Counts the failed attempts of each address, and delays the answers to further ones. A burst is logged once. Requests
 * are checked before they get here, so nobody can lock out a valid secret. As a consequence, the delay slows down only
 * a sender that waits for its answers, and secrets have to be too long to guess.
 */
export class FailedAttempts {
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  readonly #limitKeyOf: (address: string) => string;
  readonly #failures = new Map<string, Failures>();
  #delayed = 0;

  constructor(
    { runtime, logger }: { readonly runtime: Runtime; readonly logger: Logger },
    limitKeyOf = (address: string) => address,
  ) {
    this.#limitKeyOf = limitKeyOf;
    this.#runtime = runtime;
    this.#logger = logger;
  }

  /** Whether the next failure of this address is delayed. */
  isLimited(address: string): boolean {
    return (this.#of(this.#limitKeyOf(address))?.count ?? 0) > freeMax;
  }

  /**
   * Counts a failure, and resolves when it may be answered. Rejects with `BUSY` immediately if too many answers are
   * already delayed. `lic status` presents the same key to all servers, repeatedly when it watches: that key counts
   * once, and is not delayed.
   */
  async fail(attempt: FailedAttempt): Promise<void> {
    const isLimited = this.isLimited(attempt.address);
    const failures = this.#count(attempt);
    if (failures === undefined || !isLimited) return;
    const nowMs = this.#runtime.monotonic();
    if (this.#delayed >= delayedMax || !failures.answers.take(nowMs))
      throw new LicError('BUSY', 'This secret is not valid, and there have been too many failed attempts.', {
        retryable: true,
      });
    this.#delayed++;
    await sleep(this.#runtime, failures.answers.fullAtMs - nowMs, { keepAlive: false });
    this.#delayed--;
  }

  /** Returns the failures of the address, or undefined if this one does not count. */
  #count({ address, what, unknownKey }: FailedAttempt): Failures | undefined {
    const key = this.#limitKeyOf(address);
    const failures = this.#of(key) ?? {
      count: 0,
      lastMs: 0,
      answers: new TokenBucket(answers),
      isLogged: false,
      keys: new Set(),
    };
    if (unknownKey !== undefined && what === 'status') {
      if (failures.keys.has(unknownKey)) return undefined;
      if (failures.keys.size < freeMax) failures.keys.add(unknownKey);
    }
    failures.count++;
    failures.lastMs = this.#runtime.monotonic();
    this.#failures.delete(key);
    this.#failures.set(key, failures);
    if (this.#failures.size > limits.rates.addressesMax)
      this.#failures.delete(this.#failures.keys().next().value as string);
    if (failures.isLogged || (unknownKey !== undefined && failures.count <= freeMax)) return failures;
    failures.isLogged = true;
    this.#logger.warn(
      'an administrative request was rejected; further rejections for this address are counted but not logged',
      {
        address,
        what,
      },
    );
    return failures;
  }

  /** For the administrator: addresses with more failures than mistakes can explain. */
  notices(): readonly Notice[] {
    return [...this.#failures.keys()].flatMap((key) => {
      const count = this.#of(key)?.count ?? 0;
      if (count <= freeMax) return [];
      const text = `${count} requests from ${key} used an invalid key or token.`;
      return [notice('WRONG_SECRETS', text, { about: key, ...(isLoopback(key) && { advice: localAdvice }) })];
    });
  }

  #of(key: string): Failures | undefined {
    const failures = this.#failures.get(key);
    if (failures === undefined || this.#runtime.monotonic() - failures.lastMs < forgottenMs) return failures;
    this.#failures.delete(key);
    return undefined;
  }
}
