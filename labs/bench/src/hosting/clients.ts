import { type Client, type ClientOptions, createClient, type Grant } from '@lic/client';
import { loopbackLookup } from '@lic/support/hosting-cluster';
import { tls } from '@lic/transport-tcp';

/** The feature that every customer has. */
export const feature = { name: 'compare', version: '12.0', count: 5 };

const connectingMax = 20;
/** The process limits its pulls, so a customer's first start may have to wait. */
const patience = { controlWaitMs: 30_000, connectTimeoutMs: 30_000 };

/** How a client reaches its server. */
export type Route = Pick<ClientOptions, 'servers' | 'access'> & { readonly vendorKey: string };

export function clientOf(route: Route, user: string): Client {
  return createClient({
    ...route,
    ...patience,
    transports: [tls({ lookup: loopbackLookup })],
    identity: { user, host: 'bench' },
  });
}

/** A seat, and the route of its holder. */
export interface Seat {
  readonly route: Route;
  readonly grant: Grant;
}

/** Takes two seats of each customer. The caller closes the clients, which are added to `holders`. */
export async function connectHolders(routes: readonly Route[], holders: Client[]): Promise<Seat[]> {
  const seats: Seat[] = [];
  const queue = routes.values();
  const connect = async (): Promise<void> => {
    for (const route of queue)
      for (const user of ['ann', 'bob']) {
        const holder = clientOf(route, user);
        holders.push(holder);
        seats.push({ route, grant: await holder.checkout(feature.name) });
      }
  };
  await Promise.all(Array.from({ length: connectingMax }, connect));
  return seats;
}

export async function checkoutMs(client: Client): Promise<number> {
  const beganMs = performance.now();
  const grant = await client.checkout(feature.name);
  const tookMs = performance.now() - beganMs;
  await grant.checkin();
  return tookMs;
}

/** The time of a new client's checkout, which includes its connection and its session. */
export async function firstSeatMs(route: Route): Promise<number> {
  await using client = clientOf(route, 'dan');
  return await checkoutMs(client);
}
