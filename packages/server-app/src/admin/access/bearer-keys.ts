import { sha256Hex } from '@lic/core';
import { adminKeyOf, ledgerLimits } from '@lic/core/internal';
import type { Runtime } from '@lic/interfaces';
import { LowPriorityScheduler, limits } from '@lic/overload';

/**
 * Derives the public keys of HTTP bearer tokens, which takes about a millisecond. Unknown tokens have their own
 * low-priority scheduler, so other HTTP requests, and tokens that were valid before, don't wait behind a flood of
 * guesses.
 */
export class BearerKeys {
  readonly #scheduler: LowPriorityScheduler;
  readonly #hasRole: (key: string) => boolean;
  /** The keys of valid tokens by the token's hash, oldest first. */
  readonly #known = new Map<string, string>();

  constructor(runtime: Runtime, hasRole: (key: string) => boolean) {
    this.#scheduler = new LowPriorityScheduler(runtime, limits.lowPriority.tokenShare);
    this.#hasRole = hasRole;
  }

  /** The caller still has to check the role. The limit of open HTTP requests bounds how many calls wait. */
  async keyOf(secret: string, limitKey: string): Promise<string> {
    const known = this.#known.get(sha256Hex(secret));
    if (known !== undefined) return known;
    const { publicKey: key } = await this.#scheduler.run(limitKey, () => adminKeyOf(secret));
    if (this.#hasRole(key)) this.remember(secret, key);
    return key;
  }

  /** Keeps the key of a token that was found valid. */
  remember(secret: string, key: string): void {
    this.#known.set(sha256Hex(secret), key);
    if (this.#known.size > ledgerLimits.administratorsMax + ledgerLimits.signInsMax)
      this.#known.delete(this.#known.keys().next().value as string);
  }
}
