import { activityLimits } from '@lic/protocol/internal';
import { grantPageSchema } from '@lic/protocol/internal/api';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const feature = { name: 'compare', version: '12.0', count: 9 };

async function grantsAt(cluster: Cluster, server: ClusterServer) {
  const answer = await (await cluster.link(server)).admin(server.adminToken, { verb: 'grants' });
  return grantPageSchema.parse('result' in answer ? answer.result : answer);
}

it('every server lists a client as silent after half of its lease, or soon after it has lost its connection', {
  tags: 'slow',
}, async () => {
  const cluster = await Cluster.start({ features: [{ ...feature, leaseSeconds: 40 }] });
  const leader = await cluster.leader();
  await cluster.during(cluster.client().checkout('compare'));
  const [hung, crashed] = [await cluster.session(leader), await cluster.session(leader)];
  await hung.hold();
  await crashed.hold();
  crashed.link.abort();
  const silence = async (server: ClusterServer) =>
    (await grantsAt(cluster, server)).rows.map(({ silentMs = 0 }) => Math.floor(silentMs / 1_000));

  await cluster.run(activityLimits.disconnectedMsMin - 2_000);
  expect(await silence(leader)).toEqual([0, 0, 0]);
  await cluster.run(4_000);
  expect(await silence(leader)).toEqual([0, 0, 12]);
  await cluster.run(10_000);
  for (const server of cluster.servers) expect(await silence(server)).toEqual([0, 22, 22]);
  hung.beat();
  await cluster.run(2_000);
  expect(await silence(cluster.server(3))).toEqual([0, 0, 24]);

  leader.kill();
  cluster.server(2).kill();
  await cluster.run(3_000);
  expect(await grantsAt(cluster, cluster.server(3))).toMatchObject({ total: 3, isActivityUnknown: true });
});

it('lists the idle time that a client reports for its own grant, until it reports activity', async () => {
  const cluster = await Cluster.start({ features: [feature] });
  const leader = await cluster.leader();
  const [session, other] = [await cluster.session(leader), await cluster.session(leader)];
  const ids = [(await session.hold()).id, (await other.hold()).id];
  const reported = async (ms: number) => {
    const idle = ids.map((grant) => ({ grant, ms }));
    session.link.send({ t: 'heartbeat', session: session.id, epoch: session.epoch, number: 1, idle });
    await cluster.run(2_000);
    return (await grantsAt(cluster, cluster.server(2))).rows.map(({ idleMs }) => idleMs);
  };
  expect(await reported(activityLimits.idleMsMin)).toEqual([activityLimits.idleMsMin, undefined]);
  expect(await reported(activityLimits.idleMsMin - 1)).toEqual([undefined, undefined]);
});
