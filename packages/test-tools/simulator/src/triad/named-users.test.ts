import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const features = [
  { name: 'cad', version: '12.0', count: 1, leaseSeconds: 10, named: { changesMax: 1, per: 'year' as const } },
];

it('a named seat goes to another user once the one before has stopped, through any server and a failover', {
  tags: 'slow',
}, async () => {
  const cluster = await Cluster.start({ features });
  const leader = await cluster.leader();
  const [ann, bob] = [await cluster.session(leader), await cluster.session(leader)];
  const [free, user] = [ann, bob].map(({ link }) => `user of ${link.host}`);
  const grant = await ann.hold({ feature: 'cad' });
  expect(await bob.checkout({ feature: 'cad', waitMs: 60_000 })).toMatchObject({
    t: 'denied',
    denial: { code: 'NOT_NAMED', holders: [{ user: '***', host: '***' }] },
  });

  const standby = cluster.server(3);
  const admin = await cluster.link(standby);
  const change = { verb: 'name', feature: 'cad', free: free!, user: user! } as const;
  expect(await admin.admin(standby.adminToken, change)).toMatchObject({
    t: 'adminAnswer',
    result: { free, user, changesLeft: 0 },
  });
  expect((await ann.link.next('ending', { from: 0 })).grants).toMatchObject([{ grant: grant.id, reason: 'revoked' }]);

  leader.kill();
  const next = await cluster.leader();
  const later = await cluster.link(next);
  bob.link = later;
  expect(await bob.checkout({ feature: 'cad' })).toMatchObject({ t: 'denied', denial: { code: 'NO_SEATS' } });
  expect(await bob.checkout({ feature: 'cad', waitMs: 60_000 })).toMatchObject({ t: 'queued' });
  // The previous user is silent, so the seat is free after the reclaim timeout.
  expect(await later.next('granted', { from: 0 })).toMatchObject({ grant: { feature: 'cad' } });

  expect(await later.admin(next.adminToken, { verb: 'names', feature: 'cad' })).toMatchObject({
    message: '1 of 1 seats are assigned.',
    result: { seats: [{ feature: 'cad', version: '12.0', user }], cut: false },
  });
  expect((await later.status()).pools).toMatchObject([{ feature: 'cad', named: { seats: 1, changesLeft: 0 } }]);
  const back = { verb: 'name', feature: 'cad', free: user!, user: free! } as const;
  expect(await later.admin(next.adminToken, back)).toMatchObject({
    code: 'ADMIN_FAILED',
    details: { reason: 'CHANGES_USED' },
  });
});
