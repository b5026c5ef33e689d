import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import type { ClusterOptions } from '../cluster/cluster.ts';
import { answered, recover, restartAlone, roleAt, rolesAt, triadWith } from './ended-roles.test.fixture.ts';

it('a server without a quorum refuses a role that expired by the time in its log, although its clock was set back', async () => {
  const { cluster, leader, run } = await triadWith(['ann', 'temp']);
  for (const { runtime } of cluster.servers) runtime.stepWall(2 * hourMs);
  await cluster.run(3_000);
  expect(await run({ verb: 'timeAccept' })).toMatchObject(answered);
  await restartAlone(cluster, leader);
  expect(await rolesAt(cluster, leader, ['ann', 'temp'])).toEqual({ ann: 'admin', temp: null });
});

it('a server without a quorum keeps the role of the last admin, whose removal is in the log but was rejected', async () => {
  const { cluster, leader, run } = await triadWith(['ann']);
  expect(await run({ verb: 'adminRemove', name: 'ann' })).toMatchObject({
    details: { reason: 'LAST_ADMINISTRATOR' },
  });
  await restartAlone(cluster, leader);
  expect(await recover(cluster, leader, 'ann')).toMatchObject(answered);
});

it('a role whose removal was never committed counts again once the entry is replaced', async () => {
  const { cluster, leader } = await triadWith(['ann', 'ben'], { failback: 'sticky' });
  const others = cluster.servers.filter((server) => server !== leader);
  const { consensus: before } = leader.server.inspect();
  const link = await cluster.link(leader);
  await link.sendAdmin('ann', { verb: 'adminRemove', name: 'ben' });
  // The first entry records the action, the second one removes.
  await cluster.until('the removal', () => leader.server.inspect().consensus?.lastIndex === before!.lastIndex + 2);
  for (const server of others) server.kill();
  await restartAlone(cluster, leader);
  expect(await roleAt(cluster, leader, 'ben')).toBe(null);

  leader.kill();
  await cluster.during(Promise.all(others.map((server) => server.start())));
  await cluster.leader();
  await cluster.during(leader.start());
  await cluster.run(3_000);
  expect(await roleAt(cluster, leader, 'ben')).toBe('admin');
});

it('with an engine that does not show its unapplied commands, named roles count only with a leader', async () => {
  const wrapConsensus: ClusterOptions['wrapConsensus'] = (factory) => (context) =>
    Object.defineProperty(factory(context), 'unappliedCommands', { value: undefined });
  const { cluster, leader, run } = await triadWith(['ann', 'removed'], { wrapConsensus });
  await run({ verb: 'adminRemove', name: 'removed' });
  expect(await roleAt(cluster, leader, 'ann')).toBe('admin');
  await restartAlone(cluster, leader);
  expect(await roleAt(cluster, leader, 'removed')).toBe(null);
});
