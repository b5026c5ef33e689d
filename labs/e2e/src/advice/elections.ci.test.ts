// The advice for a triad whose leader changes again and again.
import { Cluster } from '@lic/simulator';
import { expect, it } from 'vitest';
import { ClusterTerminal } from './cluster-terminal.ts';
import { follow } from './follow.ts';

/** Kills and restarts the leader every 30 s. */
async function crashLeader(cluster: Cluster, times: number): Promise<void> {
  for (let done = 0; done < times; done++) {
    const leader = await cluster.leader();
    leader.kill();
    await cluster.run(2_000);
    await cluster.during(leader.start());
    await cluster.run(28_000);
  }
}

it('the seat of a vanished laptop is freed while the elections continue', async () => {
  const cluster = await Cluster.start({ features: [{ name: 'compare', version: '12.0', count: 1 }] });
  await using terminal = await ClusterTerminal.ofAdministrator(cluster);
  await cluster.during(cluster.client({ host: 'laptop' }).checkout('compare'));
  cluster.network.partition(['laptop'], ['primary', 'secondary-1', 'secondary-2']);
  await crashLeader(cluster, 5);
  expect((await terminal.lic('status')).stdout).toMatch(/^Unstable: .* laptop .* active/s);

  const after = async (): Promise<void> => {
    await crashLeader(cluster, 3);
    await cluster.during(cluster.client().checkout('compare'));
    await cluster.run(270_000);
  };
  await follow(terminal, 'FREQUENT_ELECTIONS', { 'lic remove --host HOST': { values: { HOST: 'laptop' }, after } });
  await terminal.untilStatus(/^In sync/);
});
