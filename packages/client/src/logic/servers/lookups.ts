import { SmallMap } from '@lic/runtime/internal/collections';
import type { Input, LinkFailure, LinkId } from '../inputs.ts';

/**
 * The duration from which a DNS lookup extends a call's deadline, ms. If quick lookups counted, each redial of a server
 * that is down would prolong the call.
 */
const slowMsMin = 500;

type AddressFailure = LinkFailure & { readonly address: string };

/** The dials that wait for the resolver. That time does not count against a call's wait for the servers. */
export class Lookups {
  readonly #pending = new SmallMap<LinkId, { readonly address: string; readonly sinceMs: number }>();
  /** The addresses whose last lookup failed slowly. Calls don't wait for them a second time. */
  readonly #hopeless = new SmallMap<string, true>();
  #resolvedMs = -Infinity;

  note({ link, address, state }: Extract<Input, { kind: 'lookup' }>, nowMs: number): void {
    if (state === 'started') {
      this.#pending.set(link, { address, sinceMs: nowMs });
      return;
    }
    const isSlow = nowMs - (this.#pending.get(link)?.sinceMs ?? nowMs) >= slowMsMin;
    this.#pending.delete(link);
    if (state === 'abandoned') return;
    if (isSlow && state === 'failed') this.#hopeless.set(address, true);
    else this.#hopeless.delete(address);
    if (isSlow && state === 'resolved') this.#resolvedMs = nowMs;
  }

  /** Until when the resolver may have delayed this dial, monotonic ms; Infinity while it does. */
  endMsOf(link: LinkId): number {
    return this.#pending.has(link) ? Infinity : this.#resolvedMs;
  }

  /** Until when the resolver has delayed a dial, monotonic ms; Infinity while it does. */
  get delayedUntilMs(): number {
    for (const { address } of this.#pending.values()) if (!this.#hopeless.has(address)) return Infinity;
    return this.#resolvedMs;
  }

  /** Whether a lookup is pending, and the resolver keeps the client from all of these addresses. */
  isBlocking(addresses: readonly string[]): boolean {
    const waiting = new Set([...this.#pending.values()].map(({ address }) => address));
    return waiting.size > 0 && addresses.every((address) => waiting.has(address) || this.#hopeless.has(address));
  }

  /** Adds the addresses that have no failure yet, but wait for the resolver. */
  withPending(failures: readonly AddressFailure[]): readonly AddressFailure[] {
    const waiting = [...this.#pending.values()].filter(
      (one) => !failures.some(({ address }) => address === one.address),
    );
    const message = "the DNS resolver did not respond; check this machine's name servers";
    return [...failures, ...waiting.map(({ address }) => ({ address, code: 'DIAL_TIMEOUT', message }))];
  }

  /** A sentence to append to an error, if the resolver has kept the client from servers. */
  advice(): string {
    const addresses = [...this.#hopeless.keys()];
    return addresses.length === 0 ? '' : ` The DNS resolver returned no address for ${addresses.join(', ')}.`;
  }
}
