import type { StatusEvent } from '@lic/http-api/internal';

type Server = Pick<StatusEvent['servers'][number], 'rank' | 'drained'>;

/**
 * Whether a server is drained as a witness is: it has the last rank of a triad, and the other two are not drained. Such
 * a drain affects neither failover nor failback, so it needs no warning even if it was forgotten.
 */
export function mayBeWitness(rank: number, servers: readonly Server[]): boolean {
  const others = servers.filter((server) => server.rank !== rank);
  return others.length >= 2 && others.every((other) => other.rank < rank && other.drained !== true);
}
