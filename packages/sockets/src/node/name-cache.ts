import type { LookupAddress } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { errorCode, type Runtime, type Timer } from '@lic/interfaces';

/** How long a dial waits for the resolver if the name has a previous answer, and how many answers are kept. */
export const nameLimits = { waitMs: 200, names: 1_024 } as const;

type Addresses = readonly LookupAddress[];

/**
 * Keeps dials working while a name server hangs. The resolver is always asked, but if it is slow or fails, its previous
 * answer is used (as in RFC 8767). Dials to one name share a lookup: it can't be cancelled, so retries would pile up in
 * Node's thread pool and delay the lookups of all other names.
 */
export class NameCache {
  readonly #lookup: LookupFunction;
  readonly #running = new Map<string, Promise<Addresses>>();
  /** The oldest answer comes first. */
  readonly #answers = new Map<string, Addresses>();

  constructor(lookup: LookupFunction) {
    this.#lookup = lookup;
  }

  /** Rejects with the resolver's error, or the signal's reason. */
  async addressesOf(host: string, runtime: Pick<Runtime, 'setTimer'>, signal: AbortSignal): Promise<Addresses> {
    const running = this.#running.get(host) ?? this.#ask(host).finally(() => this.#running.delete(host));
    this.#running.set(host, running);
    const previous = this.#answers.get(host);
    let timer: Timer | undefined;
    let onAbort = (): void => {};
    try {
      return await new Promise((resolve, reject) => {
        onAbort = () => reject(signal.reason as Error);
        signal.addEventListener('abort', onAbort);
        if (previous !== undefined) timer = runtime.setTimer(nameLimits.waitMs, () => resolve(previous));
        running.then(resolve, reject);
      });
    } finally {
      timer?.cancel();
      signal.removeEventListener('abort', onAbort);
    }
  }

  async #ask(host: string): Promise<Addresses> {
    try {
      const addresses = await lookUp(host, this.#lookup);
      this.#answers.delete(host);
      this.#answers.set(host, addresses);
      const [oldest = ''] = this.#answers.keys();
      if (this.#answers.size > nameLimits.names) this.#answers.delete(oldest);
      return addresses;
    } catch (error) {
      // This is an answer, not a failure: the name no longer exists.
      if (errorCode(error) === 'ENOTFOUND') this.#answers.delete(host);
      const previous = this.#answers.get(host);
      if (previous === undefined) throw error;
      return previous;
    }
  }
}

function lookUp(host: string, lookup: LookupFunction): Promise<Addresses> {
  return new Promise((resolve, reject) => {
    lookup(host, { all: true }, (error, found, family) => {
      if (error !== null) reject(error);
      // A custom resolver may return a single address.
      else resolve(typeof found === 'string' ? [{ address: found, family: family ?? isIP(found) }] : found);
    });
  });
}
