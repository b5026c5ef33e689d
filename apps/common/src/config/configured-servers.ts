import type { LicenseServer } from '@lic/core';
import type { ServerConfig } from './server-config.ts';

/** The servers of a license, sorted by rank. Addresses in the configuration override those in the license. */
export function configuredServers<Server extends Pick<LicenseServer, 'rank' | 'name' | 'address'>>(
  config: Pick<ServerConfig, 'servers'>,
  license: { readonly servers: readonly Server[] },
): readonly (Server & { readonly addresses: readonly string[] })[] {
  return [...license.servers]
    .sort((a, b) => a.rank - b.rank)
    .map((server) => ({
      ...server,
      addresses: config.servers?.find(({ name }) => name === server.name)?.addresses ?? [server.address],
    }));
}
