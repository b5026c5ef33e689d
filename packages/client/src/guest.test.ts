// What a product may do to the client. labs/e2e/src/product/hosts.ci.test.ts has the cases that need a process.
import { silentLogger } from '@lic/interfaces';
import { expect, test, vi } from 'vitest';
import { createClient } from './client.ts';
import { servedProduct } from './testing/product.ts';

function fail(): never {
  throw new Error('a bug in the product');
}

test.each([
  ['throw', fail],
  ['reject', async () => fail()],
])('callbacks that %s are logged, and stop no heartbeat', async (_, callback: () => unknown) => {
  const { options, run, world } = await servedProduct([{ name: 'compare', count: 1 }]);
  const error = vi.fn<(message: string) => void>();
  const client = createClient({ ...options, logger: { ...silentLogger, error } }).on('connected', callback);
  const first = await run(client.checkout('compare'));
  const second = client.checkout('compare', { wait: 60_000, onQueued: callback });
  await world.run({ forMs: 20_000 });
  expect(first.holds).toBe(true);
  await run(first.checkin());
  expect((await run(second)).holds).toBe(true);
  expect(error.mock.calls.map(([message]) => message)).toEqual([
    'a listener for "connected" threw: a bug in the product',
    'onQueued threw: a bug in the product',
  ]);
});

test('a logger that throws neither stops a failover nor hides a lost seat', async () => {
  const { options, run, world, kill, triad } = await servedProduct();
  const logger = { debug: fail, info: fail, warn: fail, error: fail, child: () => logger };
  const grant = await run(createClient({ ...options, logger }).checkout('compare'));
  kill(1);
  triad.setLeader(2);
  await world.run({ forMs: 20_000 });
  expect(grant.holds).toBe(true);
  const onLost = vi.fn<() => void>();
  grant.on('lost', onLost);
  kill(2);
  await world.run({ forMs: 20_000 });
  expect(onLost).toHaveBeenCalledOnce();
});

test('ten grants and their client are disposed of in about 2 s without a server', async () => {
  const { client, run, world, killAll } = await servedProduct([{ name: 'compare', count: 10 }]);
  const grants = await run(Promise.all(Array.from({ length: 10 }, () => client.checkout('compare'))));
  killAll();
  const startMs = world.nowMs;
  for (const resource of [...grants, client]) await run(resource[Symbol.asyncDispose]());
  expect(world.nowMs - startMs).toBeLessThan(2_500);
});

test('disposal waits for its checkin again once a server has answered', async () => {
  const { client, run, world, kill, triad } = await servedProduct();
  const [first, second] = await run(Promise.all([client.checkout('compare'), client.checkout('compare')]));
  kill(1);
  await run(first[Symbol.asyncDispose]());
  triad.setLeader(2);
  await run(first.checkin());
  const startMs = world.nowMs;
  await run(second[Symbol.asyncDispose]());
  expect(world.nowMs).toBeGreaterThan(startMs);
});

test('a checkout that is aborted at any moment leaves no seat taken', { tags: 'slow' }, async () => {
  const { options, client, run, world } = await servedProduct([{ name: 'compare', count: 1 }]);
  const outcomes = new Set<unknown>();
  for (let afterMs = 0; afterMs < 15; afterMs++) {
    const abort = new AbortController();
    world.schedule(afterMs, () => abort.abort('aborted'));
    const work = createClient(options).withLicense('compare', () => 'done', { signal: abort.signal });
    outcomes.add(await run(work).catch((reason: unknown) => reason));
    await world.run({ forMs: 20 });
    await run(client.withLicense('compare', () => undefined));
  }
  expect([...outcomes]).toEqual(['aborted', 'done']);
});
