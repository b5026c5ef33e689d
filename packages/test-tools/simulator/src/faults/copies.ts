import type { LogDisk } from '@lic/consensus/internal/testing';
import type { ClusterServer } from '../cluster/cluster-server.ts';

/**
 * The number of disks that have exactly this entry, synced or in a snapshot. A disk lost to a fault still counts for
 * its server.
 */
export function copiesOf(
  servers: readonly ClusterServer[],
  lostDisk: (server: ClusterServer) => LogDisk | undefined,
  { index, command }: { readonly index: number; readonly command: Uint8Array },
): number {
  return servers.filter((server) => {
    const lost = lostDisk(server);
    return hasOnDisk(server.disk, index, command) || (lost !== undefined && hasOnDisk(lost, index, command));
  }).length;
}

function hasOnDisk(disk: LogDisk, index: number, command: Uint8Array): boolean {
  const entry = disk.entryAt(index);
  return entry === undefined ? disk.snapshotIndex >= index : Buffer.compare(entry.data, command) === 0;
}
