import { describe } from 'vitest';
import { whyNoLocalCluster } from '../local-cluster/why-no-local-cluster.ts';

/** Declares tests that need real etcd servers. They are skipped with a reason if etcd can't be started. */
export function describeEtcd(name: string, body: () => void): void {
  const missing = whyNoLocalCluster();
  describe.skipIf(missing !== undefined)(missing === undefined ? name : `${name} (${missing})`, body);
}
