import { createClient } from '@lic/client';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';
import { vendor } from '../cluster/cluster-license.ts';

it('a client counts the seats that it draws from its own booking once', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start({ features: [{ name: 'compare', version: '12.0', count: 4 }] });
  const key = 'A'.repeat(22);
  const client = createClient({
    servers: cluster.servers.map(({ address }) => address),
    transports: [cluster.network.transport('node-1')],
    vendorKey: vendor.publicKey,
    identity: { user: 'ann', host: 'node-1' },
    runtime: cluster.world.runtime('node-1'),
    booking: key,
  });
  // The second round shows that the first has left nothing in the client's counts.
  for (let round = 0; round < 2; round++) {
    const booked = await cluster.during(client.book([{ feature: 'compare', count: 3 }], { key }));
    const drawn = await cluster.during(client.checkout('compare', { count: 3 }));
    const last = await cluster.during(client.checkout('compare'));
    await expect(cluster.during(client.checkout('compare'))).rejects.toMatchObject({ code: 'NO_SEATS' });
    for (const grant of [last, drawn, ...booked]) await cluster.during(grant.checkin());
  }
});
