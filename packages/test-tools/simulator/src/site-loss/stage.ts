import type { Ledger } from '@lic/core';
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

/** Whether a leader has features that are still closed. */
export function isWaiting(cluster: Cluster): boolean {
  return cluster.leaders().some((leader) => !ledgerOf(leader).summary().isOpen);
}
