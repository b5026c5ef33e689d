import { errorCode, errorMessage, LicError, type LookupFailure, type LookupOptions, type Timer } from '@lic/interfaces';
import { lookupLimits } from './lookup-limits.ts';

/** One IP address of a name. */
export interface HostAddress {
  readonly address: string;
  readonly family: number;
}

type Found = (error: Error | null, found: string | HostAddress[], family?: number) => void;

/** The form of Node's `dns.lookup`, and of the option `lookup` of its sockets. */
export type Resolver = (host: string, options: { all?: boolean | undefined }, found: Found) => void;

interface Answer {
  readonly addresses: HostAddress[];
  /** Whether the answer is still used without asking the resolver again. */
  isFresh: boolean;
  /** The last lookup was slow, or the running one is, so callers don't wait for it. */
  isSlow: boolean;
}

/**
 * Keeps connections working while a name server is silent. If the resolver is slow or fails, its previous answer is
 * used (as in RFC 8767). Callers share the lookup of a name: it can't be cancelled, so retries would pile up in Node's
 * thread pool and delay the lookups of all other names.
 */
export class NameCache {
  readonly #resolver: Resolver;
  readonly #running = new Map<string, Promise<HostAddress[]>>();
  /** The latest answer for each name, oldest first. */
  readonly #answers = new Map<string, Answer>();
  readonly #postponed = new Set<string>();
  #isQuick = false;

  constructor(resolver: Resolver) {
    this.#resolver = resolver;
  }

  /** Resolves a name. Rejects with an error that `lookupFailureOf` explains, or with the signal's reason. */
  async addressesOf(host: string, options: LookupOptions): Promise<HostAddress[]> {
    const { runtime, signal, lookupMsMax = lookupLimits.lookupMsMax, onLookup } = options;
    signal?.throwIfAborted();
    const previous = this.#answers.get(host);
    if (previous?.isFresh === true) return previous.addresses;
    const running = this.#lookUp(host, runtime);
    if (previous?.isSlow === true) return previous.addresses;
    let timer: Timer | undefined;
    let onAbort = (): void => {};
    let outcome: 'resolved' | 'failed' = 'failed';
    try {
      const addresses = await new Promise<HostAddress[]>((resolve, reject) => {
        onAbort = () => reject(signal?.reason as Error);
        signal?.addEventListener('abort', onAbort);
        const giveUp = (): void =>
          previous === undefined ? reject(tooSlow(host, lookupMsMax)) : resolve(previous.addresses);
        timer = runtime.setTimer(previous === undefined ? lookupMsMax : lookupLimits.waitMs, giveUp);
        running.then(resolve, reject);
        onLookup?.('started');
      });
      outcome = 'resolved';
      return addresses;
    } finally {
      timer?.cancel();
      signal?.removeEventListener('abort', onAbort);
      onLookup?.(outcome);
    }
  }

  /** The option `lookup` for one of Node's sockets or requests. */
  resolverFor(options: LookupOptions): Resolver {
    return (host, wanted, found) =>
      void this.addressesOf(host, options).then(
        (addresses) => fixedResolver(addresses)(host, wanted, found),
        (error: Error) => found(error, []),
      );
  }

  /** Looks up a name that may be needed later, when the resolver could be down. */
  prefetch(host: string, runtime: LookupOptions['runtime']): void {
    const ask = (): void => {
      this.#postponed.delete(host);
      if (!this.#answers.has(host)) void this.#lookUp(host, runtime);
    };
    if (this.#isQuick) ask();
    else if (!this.#postponed.has(host) && this.#postponed.size < lookupLimits.names) {
      this.#postponed.add(host);
      runtime.setTimer(lookupLimits.prefetchDelayMs, ask, { keepAlive: false });
    }
  }

  #lookUp(host: string, runtime: LookupOptions['runtime']): Promise<HostAddress[]> {
    const running = this.#running.get(host) ?? this.#ask(host, runtime).finally(() => this.#running.delete(host));
    this.#running.set(host, running);
    // Nobody may be waiting any more.
    running.catch(() => {});
    return running;
  }

  async #ask(host: string, runtime: LookupOptions['runtime']): Promise<HostAddress[]> {
    const previous = this.#answers.get(host);
    let isSlow = false;
    const noteSlow = (): void => {
      isSlow = true;
      this.#isQuick = false;
      if (previous !== undefined) previous.isSlow = true;
    };
    const timer = runtime.setTimer(lookupLimits.waitMs, noteSlow, { keepAlive: false });
    try {
      const addresses = await addressesFrom(this.#resolver, host);
      this.#isQuick = !isSlow;
      this.#keep(host, { addresses, isSlow, isFresh: isSlow }, runtime);
      return addresses;
    } catch (cause) {
      const isUnknown = errorCode(cause) === 'ENOTFOUND';
      // This is an answer, not a failure: the name no longer exists.
      if (isUnknown) this.#answers.delete(host);
      else if (previous !== undefined) return previous.addresses;
      throw isUnknown ? unknownName(host, cause) : resolverFailed(host, cause);
    } finally {
      timer.cancel();
    }
  }

  #keep(host: string, answer: Answer, runtime: LookupOptions['runtime']): void {
    this.#answers.delete(host);
    this.#answers.set(host, answer);
    const [oldest = ''] = this.#answers.keys();
    if (this.#answers.size > lookupLimits.names) this.#answers.delete(oldest);
    const expire = (): void => {
      answer.isFresh = false;
    };
    if (answer.isFresh) runtime.setTimer(lookupLimits.slowAnswerMs, expire, { keepAlive: false });
  }
}

/** The option `lookup` for a socket whose host has been looked up already. */
export function fixedResolver(addresses: HostAddress[]): Resolver {
  const [first] = addresses;
  // A socket expects the answer after its constructor has returned.
  return (_host, { all }, found) =>
    void Promise.resolve().then(() =>
      all === true ? found(null, addresses) : found(null, first?.address ?? '', first?.family),
    );
}

function addressesFrom(resolver: Resolver, host: string): Promise<HostAddress[]> {
  return new Promise((resolve, reject) => {
    resolver(host, { all: true }, (error, found, family) => {
      if (error !== null) reject(error);
      // A custom resolver may return a single address.
      else if (typeof found !== 'string') resolve(found);
      else resolve([{ address: found, family: family ?? (found.includes(':') ? 6 : 4) }]);
    });
  });
}

const advice = "check this machine's name servers";

const unknownName = (host: string, cause: unknown): LicError =>
  failure('name-unknown', `the name ${host} does not resolve: the DNS resolver found no such host`, cause);

const resolverFailed = (host: string, cause: unknown): LicError =>
  failure('resolver-failed', `the DNS resolver failed to look up ${host} (${errorMessage(cause)}); ${advice}`, cause);

const tooSlow = (host: string, waitedMs: number): LicError =>
  failure('resolver-slow', `the DNS resolver did not answer for ${host} within ${waitedMs / 1_000} s; ${advice}`);

function failure(lookup: LookupFailure, message: string, cause?: unknown): LicError {
  const code = lookup === 'resolver-slow' ? 'DIAL_TIMEOUT' : 'DIAL_FAILED';
  return new LicError(code, message, { retryable: true, cause, details: { lookup } });
}
