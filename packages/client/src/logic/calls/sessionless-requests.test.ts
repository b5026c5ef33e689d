import { expect, test } from 'vitest';
import { createClient } from '../../client.ts';
import { serveTriad } from '../../testing/served-triad.ts';

test('a report counts although it arrives after another server was asked', async () => {
  const { world, network, triad, addresses, vendorKey, run } = await serveTriad();
  triad.setLeader(1);
  const options = { servers: addresses, vendorKey, identity: { user: 'ann', host: 'laptop' } };
  const client = createClient({
    ...options,
    transports: [network.transport('laptop')],
    runtime: world.runtime('laptop'),
  });
  triad.statusMs = 2_500;
  expect(await run(client.status())).toMatchObject({ quorum: true });
});
