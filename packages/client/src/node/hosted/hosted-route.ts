import type { ServerClient } from '../../client.ts';
import type { Destination } from '../../connection/route.ts';
import type { HostedRecord } from '../activation/hosted-record.ts';
import type { ProxyFallbackDialer } from './proxy-fallback-dialer.ts';

type RouteRecord = Pick<HostedRecord, 'addresses' | 'access'>;

/** Why a client's servers may have moved: one has refused its access, or one of its seats is lost. */
export type SignOfMove = 'refused' | 'lost';

interface HostedRouteParts {
  readonly ways: Pick<ProxyFallbackDialer, 'leadTo'>;
  /** The schemes that the clients' transports serve. Default: all. */
  readonly schemes?: readonly string[] | undefined;
  /** Resolves to the newest record. It is called every second while a seat is lost, so it must limit its requests. */
  readonly lookUp: (sign: SignOfMove) => Promise<RouteRecord | undefined>;
}

const placeOf = ({ addresses, access }: RouteRecord): string => JSON.stringify([addresses, access !== undefined]);

/** Whether a record has other addresses or another access than an earlier one. */
export const leadsElsewhere = (old: RouteRecord, present: RouteRecord): boolean =>
  placeOf(old) !== placeOf(present) ||
  old.access?.id !== present.access?.id ||
  old.access?.secret !== present.access?.secret;

/**
 * Where hosted seats are served, as the vendor's service has last said. The clients of products and of the `lic` command
 * follow it, so their seats stay after a new hosting secret, and after a move to the customer's own servers.
 */
export class HostedRoute {
  readonly #parts: HostedRouteParts;
  #record: RouteRecord;

  constructor(first: RouteRecord, parts: HostedRouteParts) {
    this.#parts = parts;
    this.#record = first;
    this.#chooseWays(first);
  }

  get destination(): Destination {
    const { addresses, access } = this.#record;
    const usable = addresses.filter((one) => this.#parts.schemes?.some((scheme) => one.startsWith(`${scheme}://`)));
    // Without a usable address, the client says which transport is missing.
    return { addresses: usable.length > 0 ? usable : addresses, access };
  }

  /** Keeps a client on this route, by looking up the record at each sign of a move. */
  lead(servers: ServerClient): void {
    const follow = async (sign: SignOfMove): Promise<void> => {
      // The client goes on trying, so a request that has failed is repeated later.
      const record = await this.#parts.lookUp(sign).catch(() => undefined);
      if (record !== undefined) this.move(servers, record);
    };
    // The client's options may be older than the record.
    servers.route.redirect(this.destination);
    servers.route.pollWhileLost(() => void follow('lost'));
    servers.client.on('serverRefused', ({ code }) => {
      if (code === 'ACCESS_REFUSED') void follow('refused');
    });
  }

  /** Sends a client, with its pending calls and held seats, to where this record leads. */
  move({ route }: ServerClient, record: RouteRecord): void {
    if (placeOf(this.#record) !== placeOf(record)) this.#chooseWays(record);
    this.#record = record;
    route.redirect(this.destination);
  }

  #chooseWays({ access }: RouteRecord): void {
    this.#parts.ways.leadTo(access === undefined ? 'ownServers' : 'hostedSeats');
  }
}
