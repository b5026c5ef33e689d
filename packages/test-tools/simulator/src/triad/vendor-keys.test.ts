import { expect, it } from 'vitest';
import { borrowStore } from '../cluster/borrow-store.ts';
import { Cluster } from '../cluster/cluster.ts';
import { keyPair, vendor } from '../cluster/cluster-license.ts';
import type { ClusterServer } from '../cluster/cluster-server.ts';

const next = await keyPair(99);
const both = [vendor.publicKey, next.publicKey];

/** Restarts the servers one by one with another configuration. */
async function configure(cluster: Cluster, vendorKey: ClusterServer['vendorKey']): Promise<void> {
  for (const server of cluster.servers) {
    await cluster.during(server.stop());
    server.vendorKey = vendorKey;
    await cluster.during(server.start());
    await cluster.until(`${server.name} to be back`, () => ['in-control', 'standby'].includes(server.state));
  }
}

async function reload(cluster: Cluster, license: string) {
  const leader = await cluster.leader();
  return (await cluster.link(leader)).admin(leader.adminToken, { verb: 'reload', license });
}

it('a vendor key is rotated while seats are held, and servers drop the old one', { tags: 'guarantee' }, async () => {
  const cluster = await Cluster.start();
  const product = cluster.client({ vendorKey: both });
  const grant = await cluster.during(product.checkout('compare'));
  const license = await cluster.signLicense({ id: 'license-2', signedBy: next });
  expect(await reload(cluster, license)).toMatchObject({
    code: 'LICENSE_REFUSED',
    details: { reason: 'LICENSE_SIGNATURE' },
  });
  await configure(cluster, both);
  expect(await reload(cluster, license)).toMatchObject({ result: { changed: true } });

  await configure(cluster, next.publicKey);
  const old = await cluster.signLicense({ id: 'license-3' });
  expect(await reload(cluster, old)).toMatchObject({ details: { reason: 'LICENSE_SIGNATURE' } });
  expect(grant.holds).toBe(true);
  // The log begins with a license by the old key.
  const third = cluster.server(3);
  third.kill();
  third.disk.wipe();
  await cluster.during(third.start());
  await cluster.until('the emptied server to be resynced', () => third.state === 'standby');
  expect((await cluster.status(await cluster.leader())).notices).toEqual([]);
  const newest = cluster.client({ vendorKey: next.publicKey });
  expect(await cluster.during(newest.checkout('compare'))).toMatchObject({ holds: true });
  await expect(cluster.during(cluster.client().checkout('compare'))).rejects.toMatchObject({
    code: 'SERVER_NOT_TRUSTED',
  });
});

it('a server whose configuration lost the key of the active license keeps running, and reports it', {
  tags: 'slow',
}, async () => {
  const borrow = { longestSeconds: 7_200, countMax: 1 };
  const cluster = await Cluster.start({ features: [{ name: 'compare', version: '12.0', count: 3, borrow }] });
  const store = borrowStore();
  const client = cluster.client();
  await cluster.during(client.borrow('compare', { store, for: 3_600_000 }));
  await configure(cluster, next.publicKey);
  // The license that proves the borrow is in the log.
  await cluster.during(client.presentBorrow(store));
  const { notices } = await cluster.status(await cluster.leader());
  expect(notices).toContainEqual(expect.stringMatching(/^primary: .*not the vendor's key/));
  expect(await cluster.during(cluster.client().checkout('compare'))).toMatchObject({ holds: true });
});
