import type { GrantView, Ledger } from '@lic/core';
import type { Fail } from '../checks/violation.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { Trace } from '../simulation/trace.ts';
import type { SiteLossPath } from './paths.ts';

/** What all parts of a run share. */
export interface Stage {
  readonly cluster: Cluster;
  readonly trace: Trace;
  readonly fail: Fail;
  readonly reached: (path: SiteLossPath) => void;
}

export function ledgerOf({ server }: ClusterServer): Ledger {
  return server.inspect().ledger;
}

/** The id of the instance that a server's data belongs to, or that it is joining. The server need not run. */
export function instanceOf({ name, disk }: ClusterServer): string {
  const id = /"instance":"([^"]+)"/.exec(new TextDecoder().decode(disk.read('owner.rec')))?.[1];
  if (id === undefined) throw new Error(`${name} belongs to no instance`);
  return id;
}

/** The leaders whose ledgers have this grant. Two instances may give the same id to different grants. */
export function leadersWith(cluster: Cluster, host: string, id: string): readonly ClusterServer[] {
  const isIt = (grant: GrantView): boolean => grant.id === id && grant.host === host;
  return cluster.leaders().filter((leader) => [...ledgerOf(leader).grants()].some(isIt));
}

export function namesOf(servers: readonly ClusterServer[]): string[] {
  return servers.map(({ name }) => name);
}

/** Whether a leader has features that are still closed. */
export function isWaiting(cluster: Cluster): boolean {
  return cluster.leaders().some((leader) => !ledgerOf(leader).summary().isOpen);
}
