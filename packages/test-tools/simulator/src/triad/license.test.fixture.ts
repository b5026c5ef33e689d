import type { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

/** More seats than a cluster's first license has. */
export const more = [{ name: 'compare', version: '12.0', count: 5, leaseSeconds: 10 }];

/** Without a `license`, the server reloads its own file. */
export async function reload(cluster: Cluster, at: ClusterServer, license?: string) {
  const request = license === undefined ? { verb: 'reload' as const } : { verb: 'reload' as const, license };
  return (await cluster.link(at)).admin(at.adminToken, request);
}
