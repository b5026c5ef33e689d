import type { Client, ClientOptions } from '@lic/client';
import { type HostedRecord, type HostedWays, redirects } from '@lic/client/internal';
import { runtime } from '@lic/runtime';

/** The least time between two requests to the vendor's service for one route, ms. */
const pauseMs = 10_000;

type Destination = Pick<HostedRecord, 'addresses' | 'access'>;

/** The route of each access, so that it can be found from the options of a client. */
const routes = new WeakMap<object, FollowedRoute>();

/** Where hosted seats are served, as the vendor's service has last said. All clients of a command share it. */
export class FollowedRoute {
  readonly #ways: Pick<HostedWays, 'leadTo'>;
  readonly #fetch: () => Promise<Destination>;
  #destination: Destination;
  #request: Promise<void> = Promise.resolve();
  #nextRequestAtMs = Number.NEGATIVE_INFINITY;

  constructor(first: Destination, ways: Pick<HostedWays, 'leadTo'>, fetch: () => Promise<Destination>) {
    this.#ways = ways;
    this.#fetch = fetch;
    this.#destination = first;
    this.#take(first);
  }

  /** The options of a client that dials this route. */
  get present(): Pick<ClientOptions, 'servers' | 'access'> {
    const { addresses, access } = this.#destination;
    return { servers: addresses, access };
  }

  /** Asks the service again, unless it was asked within the pause. Rejects with the error of the last request. */
  #refresh(): Promise<void> {
    if (runtime.monotonic() < this.#nextRequestAtMs) return this.#request;
    this.#nextRequestAtMs = Number.POSITIVE_INFINITY;
    this.#request = this.#fetch()
      .then((destination) => this.#take(destination))
      .finally(() => {
        this.#nextRequestAtMs = runtime.monotonic() + pauseMs;
      });
    return this.#request;
  }

  /** Keeps a client on this route. It is refreshed when the seats refuse the client, and while a seat is lost. */
  lead(client: Client): void {
    const redirectable = redirects.get(client);
    if (redirectable === undefined) return;
    const redirect = (): void => {
      const { addresses, access } = this.#destination;
      redirectable.redirect({ addresses, access });
    };
    // The client goes on trying, so a request that has failed is repeated later.
    const follow = (): void => void this.#refresh().then(redirect, () => {});
    // An agent makes its clients long after it has read their options.
    redirect();
    client.on('serverRefused', ({ code }) => {
      if (code === 'ACCESS_REFUSED') follow();
    });
    redirectable.pollWhileLost(follow);
  }

  #take(destination: Destination): void {
    const { addresses, access } = destination;
    const hasMoved = addresses.join() !== this.#destination.addresses.join();
    if (access === undefined) this.#ways.leadTo('ownServers');
    else if (hasMoved) this.#ways.leadTo('hostedSeats');
    this.#destination = destination;
    if (access !== undefined) routes.set(access, this);
  }
}

/**
 * Lets a client follow its hosted seats, as a product does. So its seats stay after the vendor has replaced the hosting
 * secret, and after a move to the customer's own servers. Any other client is left as it is.
 */
export function followRoute<Made extends Client>(client: Made, { access }: Pick<ClientOptions, 'access'>): Made {
  if (access !== undefined) routes.get(access)?.lead(client);
  return client;
}
