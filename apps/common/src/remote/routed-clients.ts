import type { ClientOptions, ProductClient } from '@lic/client';
import { createRoutedClient, createServerClient, type HostedRoute } from '@lic/client/internal';
import type { NodeClientOptions } from '@lic/client/node';

/** The options of a client, with the route that it follows if its servers are hosted. */
export type Routed<Options> = Options & { readonly route?: HostedRoute | undefined };

/** Creates a client that uses only servers. */
export function clientOfServers({ route, ...options }: Routed<ClientOptions>): ProductClient {
  const servers = createServerClient(options);
  route?.lead(servers);
  return servers.client;
}

/** Creates a client that has all the sources of a product. */
export function clientOfSources({ route, ...options }: Routed<NodeClientOptions>): ProductClient {
  return createRoutedClient(options, route);
}
