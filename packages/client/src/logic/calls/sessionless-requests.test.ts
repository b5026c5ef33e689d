import { expect, test } from 'vitest';
import { createClient } from '../../client.ts';
import { fakeServers } from '../../testing/licenses.ts';
import { LogicWorld } from '../../testing/logic-world.ts';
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

function singleServer(): LogicWorld {
  const world = new LogicWorld({ addresses: fakeServers.slice(0, 1).map(({ address }) => address) });
  world.triad.setLeader(1);
  world.triad.kill(2);
  world.triad.kill(3);
  return world;
}

test('the only server is asked again after it has refused a report for the moment', () => {
  const world = singleServer();
  const client = world.client();
  world.triad.refusesStatus = true;
  const call = client.status();
  world.run(2_000);
  expect(world.triad.received.get('status')).toBeLessThan(10);
  world.triad.refusesStatus = false;
  world.runUntil(() => client.outcomes.has(call));
  expect(client.outcomes.get(call)).toEqual({ kind: 'answered' });
});

test('a server that is still working on a report is not asked again', () => {
  const world = singleServer();
  const client = world.client();
  world.triad.statusMs = 4_000;
  const call = client.status();
  world.runUntil(() => client.outcomes.has(call));
  expect(world.triad.received.get('status')).toBe(1);
});

test('an unanswered administrative request does not wake the client every millisecond', () => {
  const world = singleServer();
  const client = world.client();
  const first = client.status();
  world.runUntil(() => client.outcomes.has(first));
  client.deaden(1);
  const call = client.admin();
  world.runUntil(() => client.outcomes.has(call));
  expect(client.failure(call)).toMatchObject({ code: 'TIMEOUT' });
  expect(client.wakes).toBeLessThan(200);
});
