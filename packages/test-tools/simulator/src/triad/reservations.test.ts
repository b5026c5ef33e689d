import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const orderedReservationsVersion = 14;
const compare = { name: 'compare', version: '12.0', count: 2 };
const text = `policy: 1
groups: { north: [ann], south: [bob] }
features:
  compare:
    reserve:
      - { group: north, count: 2 }
      - { group: south, count: 2 }
`;

it('serves the first reservation after an add-on has expired, once all servers are upgraded', {
  tags: 'slow',
}, async () => {
  const addOn = { ...compare, version: '13.0', expiresAt: new Date(virtualEpochMs + 10_000).toISOString() };
  const cluster = await Cluster.make({ features: [compare, addOn] });
  const last = cluster.server(3);
  last.ledgerVersions = { min: 1, max: orderedReservationsVersion - 1 };
  await cluster.startAll();
  const leader = await cluster.leader();
  const apply = async () => (await cluster.link(leader)).admin(leader.adminToken, { verb: 'policyApply', text });
  const ann = cluster.client({ user: 'ann' });
  const bob = cluster.client({ user: 'bob' });
  const noticeText = async () =>
    (await cluster.during(bob.status())).noticeDetails.find(({ code }) => code === 'OVER_RESERVED')?.text;
  expect(await apply()).toMatchObject({ result: { remarks: [] } });
  expect(await noticeText()).toBeUndefined();

  await cluster.run(12_000);
  expect(await noticeText()).toMatch(/4 of 2.*block each other/);
  await expect(cluster.during(ann.checkout('compare'))).rejects.toMatchObject({ code: 'RESERVED' });
  const waiting = ann.checkout('compare', { wait: 60_000 });

  await cluster.during(last.stop());
  last.ledgerVersions = { min: 1, max: orderedReservationsVersion };
  await cluster.during(last.start());
  expect((await cluster.during(waiting)).holds).toBe(true);
  await expect(cluster.during(bob.checkout('compare'))).rejects.toMatchObject({ code: 'RESERVED' });
  expect(await noticeText()).toMatch(/4 of 2.*in the order in which the policy lists them/);
  expect(await apply()).toMatchObject({ result: { remarks: [{ line: 7 }] } });
});
