import { LicError, type Logger, type Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';

/** Rate limits of failed administrative requests. */
export const attemptLimits = {
  /** Failures of one address that have no consequences. */
  freeMax: 10,
  /** An address that has not failed for so long begins anew, ms. */
  forgottenMs: 10 * 60_000,
  /** The interval between further attempts of that address, ms. */
  pauseMs: 1_000,
  /** An attempt that would have to wait longer is refused, ms. */
  waitMsMax: 10_000,
  /** Addresses that are remembered. The oldest is forgotten. */
  addressesMax: 10_000,
} as const;

interface Failures {
  count: number;
  lastMs: number;
  /** When the next attempt may be looked at, monotonic. */
  freeMs: number;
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

/** Counts failed attempts of each address, and slows further ones down. A burst is one line in the log. */
export class FailedAttempts {
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  readonly #failures = new Map<string, Failures>();

  constructor({ runtime, logger }: { readonly runtime: Runtime; readonly logger: Logger }) {
    this.#runtime = runtime;
    this.#logger = logger;
  }

  /** Waits until an attempt of this address may be looked at. Throws `BUSY` where too many wait. */
  async turn(address: string): Promise<void> {
    const failures = this.#of(address);
    if (failures === undefined || failures.count <= attemptLimits.freeMax) return;
    const nowMs = this.#runtime.monotonic();
    const freeMs = Math.max(nowMs, failures.freeMs) + attemptLimits.pauseMs;
    if (freeMs - nowMs > attemptLimits.waitMsMax)
      throw new LicError(
        'BUSY',
        'Too many requests from your address had a wrong administrator key. Try again later.',
        { retryable: true },
      );
    failures.freeMs = freeMs;
    await new Promise<void>((resolve) => {
      this.#runtime.setTimer(freeMs - nowMs, resolve);
    });
  }

  /** Counts a failure. `lic status` shows one key to all servers, again and again where it watches: this counts once. */
  add({ address, what, unknownKey }: FailedAttempt): void {
    const failures = this.#of(address) ?? { count: 0, lastMs: 0, freeMs: 0, isLogged: false, keys: new Set() };
    if (unknownKey !== undefined && what === 'status') {
      if (failures.keys.has(unknownKey)) return;
      if (failures.keys.size < attemptLimits.freeMax) failures.keys.add(unknownKey);
    }
    failures.count++;
    failures.lastMs = this.#runtime.monotonic();
    this.#failures.delete(address);
    this.#failures.set(address, failures);
    if (this.#failures.size > attemptLimits.addressesMax)
      this.#failures.delete(this.#failures.keys().next().value as string);
    if (failures.isLogged || (unknownKey !== undefined && failures.count <= attemptLimits.freeMax)) return;
    failures.isLogged = true;
    this.#logger.warn("an administrator's request was refused; further refusals for this address are only counted", {
      address,
      what,
    });
  }

  /** For the administrator: addresses with more failures than by mistake. */
  notices(): readonly Notice[] {
    return [...this.#failures.keys()].flatMap((address) => {
      const count = this.#of(address)?.count ?? 0;
      return count <= attemptLimits.freeMax
        ? []
        : [notice('WRONG_SECRETS', `${count} requests from ${address} had a wrong key or token.`, { about: address })];
    });
  }

  #of(address: string): Failures | undefined {
    const failures = this.#failures.get(address);
    if (failures === undefined || this.#runtime.monotonic() - failures.lastMs < attemptLimits.forgottenMs)
      return failures;
    this.#failures.delete(address);
    return undefined;
  }
}
