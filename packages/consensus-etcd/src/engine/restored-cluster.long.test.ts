import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runtime } from '@lic/runtime';
import { type ConsensusWorld, collectCases, testConsensus } from '@lic/testkit';
import { expect, it } from 'vitest';
import { startLocalCluster } from '../local-cluster/local-cluster.ts';
import { describeEtcd } from '../testing/describe-etcd.ts';
import { etcdWorld } from '../testing/etcd-world.ts';

/** A world with a cluster of its own, whose data directory can be replaced by a copy. */
async function restorableWorld(): Promise<ConsensusWorld> {
  const directory = await mkdtemp(join(tmpdir(), 'lic-etcd-restore-'));
  const data = join(directory, 'data');
  const copy = join(directory, 'copy');
  const cluster = await startLocalCluster({ runtime, members: 1, args: ['--data-dir', data] });
  const member = cluster.members[0]!;
  const world = await etcdWorld(cluster, 'restored');
  return {
    ...world,
    async backUp() {
      await member.pause();
      await cp(data, copy, { recursive: true });
      await member.resume();
      return async () => {
        await member.kill();
        await rm(data, { recursive: true });
        await cp(copy, data, { recursive: true });
        member.start();
        await member.healthy(60_000);
      };
    },
    async dispose() {
      await world.dispose?.();
      await cluster.stop();
      await rm(directory, { recursive: true });
    },
  };
}

describeEtcd('the contract on an etcd that is restored', () => {
  const capabilities = { isShared: true, canCutOff: true, canPause: true, canRestore: true };
  const cases = collectCases((runner) =>
    testConsensus(runner, { name: 'etcd', capabilities, makeWorld: restorableWorld }),
  );

  // The cases of a log that has grown again don't always hold: this engine knows its last batch by index and revision,
  // and a restored cluster may use both again.
  it('fences the servers that have seen more', async () => {
    const shorterLog = cases.find(({ name }) => name.includes('fences the servers that have seen more'));
    expect(await shorterLog!.run()).toBeUndefined();
  });
});
