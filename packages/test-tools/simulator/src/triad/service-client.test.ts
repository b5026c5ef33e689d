import { createClient } from '@lic/client';
import { errorCode } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { vendorKeys } from '../cluster/cluster-license.ts';

const cad = { name: 'cad', version: '1', count: 3, named: { changesMax: 0, per: 'year' }, sharersMax: 2 } as const;
const mesh = { name: 'mesh', version: '1', count: 2, sharedBy: ['user' as const] };

async function holdersIn(cluster: Cluster): Promise<readonly unknown[]> {
  const { ledger } = (await cluster.leader()).server.inspect();
  return [...ledger.grants()].map(({ feature, user, project, label, via }) => ({ feature, user, project, label, via }));
}

it("a service's users take their own seats, and keep them when the leader dies", { tags: 'slow' }, async () => {
  const cluster = await Cluster.make({ features: [cad, mesh] });
  await cluster.startAll();
  const client = cluster.client({ user: 'service' });
  const take = (user: string) => cluster.during(client.checkout('cad', { user }));
  const both = [{ feature: 'cad' }, { feature: 'mesh' }];
  const held = [
    ...(await cluster.during(client.checkoutAll(both, { user: 'ann', project: 'apollo', label: 'trace-1' }))),
    ...(await cluster.during(client.checkoutAll(both, { user: 'bob' }))),
    await take('cy'),
    await take('ANN'),
  ];
  await expect(take('dee')).rejects.toMatchObject({ name: 'DenialError' });
  const holders = await holdersIn(cluster);
  expect(holders).toContainEqual({ feature: 'mesh', user: 'ann', project: 'apollo', label: 'trace-1', via: 'service' });
  expect(holders).toContainEqual({ feature: 'cad', user: 'cy', via: 'service' });

  await cluster.during((await cluster.leader()).stop());
  held.push(await take('bob'));
  expect(held.map(({ holds }) => holds)).not.toContain(false);
  expect(await holdersIn(cluster)).toEqual([...holders, { feature: 'cad', user: 'bob', via: 'service' }]);
});

it('a service runs during a held upgrade, and can name users once it is finalized', { tags: 'slow' }, async () => {
  const cluster = await Cluster.make({ features: [mesh] });
  for (const server of cluster.servers) server.ledgerVersions = { min: 1, max: 15 };
  await cluster.startAll();
  for (const server of cluster.servers) {
    await cluster.during(server.stop());
    server.ledgerVersions = undefined;
    server.holdsUpgrade = true;
    await cluster.during(server.start({ isNew: false }));
    await cluster.run(3_000);
  }
  const client = cluster.client({ user: 'service' });
  const takeForAnn = () => cluster.during(client.checkout('mesh', { user: 'ann', label: 'trace-2' }));
  expect(await takeForAnn().catch(errorCode)).toBe('UPGRADE_REQUIRED');
  await cluster.during(client.checkout('mesh', { label: 'trace-1' }));

  for (const server of cluster.servers) server.holdsUpgrade = false;
  await cluster.run(5_000);
  await takeForAnn();
  expect(await holdersIn(cluster)).toEqual([
    { feature: 'mesh', user: 'service' },
    { feature: 'mesh', user: 'ann', label: 'trace-2', via: 'service' },
  ]);
});

it('the seats of a checkout of several features are taken again for their holder', { tags: 'slow' }, async () => {
  const cluster = await Cluster.make({ features: [cad, mesh] });
  await cluster.startAll();
  const client = createClient({
    servers: cluster.servers.map(({ address }) => address),
    transports: [cluster.network.transport('pod')],
    vendorKey: vendorKeys,
    identity: { user: 'service', host: 'pod' },
    runtime: cluster.world.runtime('pod'),
    retake: true,
  });
  const holder = { user: 'ann', project: 'apollo', label: 'trace-1' };
  const grants = await cluster.during(client.checkoutAll([{ feature: 'cad' }, { feature: 'mesh' }], holder));
  const { ledger } = (await cluster.leader()).server.inspect();
  cluster.network.partition(
    ['pod'],
    cluster.servers.map(({ name }) => name),
  );
  await cluster.until('the reclaim', () => ledger.summary().grants === 0, 120_000);
  cluster.network.heal();
  await cluster.until('the retake', () => grants.every(({ holds }) => holds), 60_000);
  expect(await holdersIn(cluster)).toMatchObject([holder, holder]);
});
