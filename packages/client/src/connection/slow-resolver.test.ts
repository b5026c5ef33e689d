import type { TransportFactory } from '@lic/interfaces';
import { lookupLimits, NameCache, type Resolver } from '@lic/runtime/internal/name-lookup';
import { expect, test } from 'vitest';
import { createClient } from '../client.ts';
import { defaultTiming } from '../logic/timing.ts';
import { servedProduct } from '../testing/product.ts';
import { connectTo } from './direct.ts';

/** A product whose resolver needs `lookupMs` for each name, and then answers, unless `isDown`. */
async function behindResolver(lookupMs: number) {
  const served = await servedProduct();
  const { runtime, network } = served;
  const resolver = { isDown: false };
  const lookup: Resolver = (_host, _options, found) =>
    void runtime.setTimer(lookupMs, () => found(resolver.isDown ? new Error('EAI_AGAIN') : null, '127.0.0.1'));
  const names = new NameCache(lookup);
  const transport: TransportFactory = (context) => {
    const memory = network.transport('laptop')(context);
    return {
      ...memory,
      prefetch: (address) => names.prefetch(address, runtime),
      async dial(address, options) {
        await names.addressesOf(address, { runtime, ...options });
        return memory.dial(address, options);
      },
    };
  };
  return { ...served, resolver, options: { ...served.options, transports: [transport] } };
}

test.each([5_000, 25_000])('lookups of %i ms use up no timeout of a checkout or a status', async (lookupMs) => {
  const { options, run } = await behindResolver(lookupMs);
  const client = createClient({ ...options, controlWaitMs: 1_000, connectTimeoutMs: 500 });
  const [grant] = await run(Promise.all([client.checkout('compare'), client.status()]));
  expect(grant.holds).toBe(true);
});

test('a block after a slow lookup does not use up the wait for a leader', async () => {
  const { options, run, world, runtime, triad } = await behindResolver(5_000);
  triad.setLeader(null);
  const checkout = createClient({ ...options, controlWaitMs: 2_000 }).checkout('compare');
  await world.run({ forMs: 5_700 });
  runtime.work(4_000);
  world.schedule(4_300, () => triad.setLeader(1));
  expect((await run(checkout)).holds).toBe(true);
});

test('a slow lookup does not use up the timeout of a connection to one server', async () => {
  const { options, run, addresses } = await behindResolver(5_000);
  const connection = await run(connectTo(addresses[0] ?? '', { ...options, connectTimeoutMs: 2_000 }));
  expect(connection.welcome.server.name).toBe('primary');
});

test.each([
  ['fails after 20 s', 20_000, 21_000],
  ['hangs', 3_600_000, lookupLimits.lookupMsMax + 1_000],
])('a checkout gives up with a resolver that %s, and names it for each server', async (_, lookupMs, withinMs) => {
  const { options, run, world, resolver, addresses } = await behindResolver(lookupMs);
  resolver.isDown = true;
  const servers = addresses.map((address) => ({ address, message: expect.stringContaining('DNS resolver') }));
  await expect(run(createClient(options).checkout('compare'))).rejects.toMatchObject({
    code: 'NO_SERVER',
    details: { servers },
  });
  expect(world.nowMs).toBeLessThan(withinMs);
});

test('quick lookups do not prolong the wait for servers that are down', async () => {
  const { options, run, world, killAll } = await behindResolver(20);
  killAll();
  await expect(run(createClient(options).checkout('compare'))).rejects.toMatchObject({ code: 'NO_SERVER' });
  expect(world.nowMs).toBeLessThan(defaultTiming.controlWaitMs + 1_000);
});

test('a seat follows control to a server that the client never dialled, while the resolver is down', async () => {
  const { options, run, world, resolver, addresses, kill, triad, hellos } = await behindResolver(1);
  const grant = await run(createClient({ ...options, servers: addresses.slice(0, 1) }).checkout('compare'));
  await world.run({ forMs: 100 });
  expect(hellos).toHaveLength(1);
  resolver.isDown = true;
  kill(1);
  triad.setLeader(3);
  await world.run({ forMs: 30_000 });
  expect(grant.holds).toBe(true);
});
