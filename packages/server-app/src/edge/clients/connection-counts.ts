import { KeyedCounter } from '@lic/overload';
import type { HubLink } from './hub-link.ts';

type CountedLink = Pick<HubLink, 'remote' | 'origin' | 'relayedBy'>;

/** The maximum number of origins that a status report lists. */
const originsMax = 20;

/**
 * Counts the client connections that an administrator should know of: those without TLS, and those from web pages. They
 * are counted as they open and close, since there may be many thousand.
 */
export class ConnectionCounts {
  readonly #isPlain: (address: string) => boolean;
  readonly #origins = new KeyedCounter();
  all = 0;
  /** The number of connections without TLS. */
  plain = 0;

  constructor(isPlain: (address: string) => boolean) {
    this.#isPlain = isPlain;
  }

  /** The web pages with the most connections. */
  get origins(): { readonly origin: string; readonly connections: number }[] {
    const all = [...this.#origins.entries()].map(([origin, connections]) => ({ origin, connections }));
    return all.sort((one, other) => other.connections - one.connections).slice(0, originsMax);
  }

  opened(link: CountedLink): void {
    this.#count(link, 1);
  }

  closed(link: CountedLink): void {
    this.#count(link, -1);
  }

  /** A client that another server relays is counted by that server. */
  #count({ remote, origin, relayedBy }: CountedLink, change: 1 | -1): void {
    if (relayedBy !== undefined) return;
    this.all += change;
    if (this.#isPlain(remote)) this.plain += change;
    if (origin !== undefined) this.#origins.add(origin, change);
  }
}
