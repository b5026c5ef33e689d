import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import {
  adding,
  answered,
  recover,
  restartAlone,
  roleAt,
  rolesAt,
  triadWith,
  unauthorized,
} from './ended-roles.test.fixture.ts';

describe('a server that restarts without a quorum', () => {
  it('refuses roles that ended after its snapshot, gives none from later entries, and is recovered by a rightful admin', {
    tags: 'slow',
  }, async () => {
    const { cluster, leader, run } = await triadWith(['ann', 'removed', 'replaced', 'lowered', 'shortened']);
    for (const request of [
      { verb: 'adminRemove', name: 'removed' } as const,
      await adding('replaced', 'admin', { secret: 'replacement' }),
      await adding('lowered', 'viewer'),
      await adding('lowered', 'operator'),
      await adding('shortened', 'admin', { forMs: 3_000 }),
      await adding('late', 'admin'),
    ])
      expect(await run(request)).toMatchObject(answered);
    await restartAlone(cluster, leader);

    const ended = { removed: null, replaced: null, shortened: null };
    const roles = { ...ended, ann: 'admin', lowered: 'viewer', replacement: null, late: null };
    expect(await rolesAt(cluster, leader, Object.keys(roles))).toEqual(roles);
    for (const secret of [...Object.keys(ended), 'lowered', 'late'])
      expect(await recover(cluster, leader, secret)).toMatchObject(unauthorized);

    expect(await recover(cluster, leader, 'ann')).toMatchObject(answered);
    await cluster.leader();
    const committed = { ...roles, lowered: 'operator', replacement: 'admin', late: 'admin' };
    expect(await rolesAt(cluster, leader, Object.keys(roles))).toEqual(committed);
  });

  it('refuses a role that expired while it was down', { tags: 'guarantee' }, async () => {
    const { cluster, leader } = await triadWith(['ann', 'temp']);
    await restartAlone(cluster, leader);
    expect(await roleAt(cluster, leader, 'temp')).toBe('admin');
    leader.clock = { wallOffsetMs: 2 * hourMs };
    await restartAlone(cluster, leader);
    expect(await rolesAt(cluster, leader, ['ann', 'temp'])).toEqual({ ann: 'admin', temp: null });
  });

  it('accepts only its admin.token if its log is damaged, since a removal may be unreadable', {
    tags: 'slow',
  }, async () => {
    const { cluster, leader, run } = await triadWith(['ann', 'removed']);
    await run({ verb: 'adminRemove', name: 'removed' });
    for (const server of cluster.servers) server.kill();
    expect(leader.disk.damage()).toBeDefined();
    await restartAlone(cluster, leader);
    const refusal = { ...unauthorized, message: expect.stringContaining('part of its log is unreadable') as string };
    for (const secret of ['removed', 'ann']) expect(await recover(cluster, leader, secret)).toMatchObject(refusal);
    expect(await recover(cluster, leader, leader.adminToken)).toMatchObject(answered);
  });
});

it('the leader checks the role of a forwarded request again', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start();
  const leader = await cluster.leader();
  await (await cluster.link(leader)).admin(leader.adminToken, await adding('ann', 'viewer', { forMs: 30_000 }));
  await cluster.run(500);
  const standby = await cluster.link(cluster.server(3));
  expect(await standby.admin('ann', { verb: 'admins' })).toMatchObject(answered);
  leader.runtime.stepWall(40_000);
  expect(await standby.admin('ann', { verb: 'me' })).toMatchObject(answered);
  expect(await standby.admin('ann', { verb: 'admins' })).toMatchObject(unauthorized);
});

it('with a shared log, a server that is cut off refuses a role that its own clock has ended', {
  tags: 'slow',
}, async () => {
  const { cluster, leader } = await triadWith(['ann', 'temp'], { log: 'shared' });
  cluster.service.cutOff(leader.name);
  await cluster.run(3_000);
  leader.runtime.stepWall(2 * hourMs);
  expect(await rolesAt(cluster, leader, ['ann', 'temp'])).toEqual({ ann: 'admin', temp: null });
});
