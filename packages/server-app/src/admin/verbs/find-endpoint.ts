import { LicError } from '@lic/interfaces';
import type { PeerEndpoint } from '../../cluster/peers/peer-endpoint.ts';

/** Finds a server by its name, rank or key. Without one it is the only server of the license. */
export function findEndpoint(endpoints: readonly PeerEndpoint[], wanted: string | undefined): PeerEndpoint {
  const found =
    wanted === undefined && endpoints.length === 1
      ? endpoints[0]
      : endpoints.find(({ id, name, rank }) => wanted === name || wanted === String(rank) || wanted === id);
  if (found !== undefined) return found;
  const names = endpoints.map(({ name, rank }) => `${name} (${rank})`).join(', ');
  throw new LicError(
    'ADMIN_FAILED',
    wanted === undefined
      ? `Specify one of the servers: ${names}.`
      : `There is no server named ${JSON.stringify(wanted)}. The servers are: ${names}.`,
    { details: { reason: 'UNKNOWN_SERVER' } },
  );
}
