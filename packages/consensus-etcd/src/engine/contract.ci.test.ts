// @module-tag long
import { runtime } from '@lic/runtime';
import { testConsensus } from '@lic/testkit';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { type LocalCluster, startLocalCluster } from '../local-cluster/local-cluster.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { etcdWorld } from '../testing/etcd-world.ts';

describeEtcd('the contract on etcd', () => {
  let cluster: LocalCluster;
  let worlds = 0;
  beforeAll(async () => {
    // A single member can't lose an election, and a short timeout speeds up its restarts.
    cluster = await startLocalCluster({ runtime, members: 1, heartbeatMs: 20, electionMs: 100 });
  });
  afterAll(() => cluster.stop());

  testConsensus(
    { describe, it },
    {
      name: 'etcd',
      capabilities: {
        isShared: true,
        canCutOff: true,
        canPause: true,
        canDelay: true,
        canBreak: true,
        canRestart: true,
        canCrash: true,
        canStepWall: true,
        canCountConnections: true,
      },
      makeWorld() {
        worlds += 1;
        return etcdWorld(cluster, `contract/${worlds}`);
      },
    },
  );
});
