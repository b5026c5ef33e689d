import { AsyncLocalStorage } from 'node:async_hooks';
import { silentLogger } from '@lic/interfaces';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../client.ts';
import { servedProduct } from '../testing/product.ts';

test("no callback sees another request's context, even if that request has created the client", async () => {
  const { options, run, runtime, world } = await servedProduct([{ name: 'compare', count: 1 }]);
  const request = new AsyncLocalStorage<string>();
  onTestFinished(() => request.disable());
  const seen = new Set<string>();
  const note = (callback: string) => () => void seen.add(`${callback}: ${request.getStore() ?? 'none'}`);

  // The network and the timers run in the first request's context, as they do after that request has connected.
  await request.run('first', async () => {
    const client = createClient({ ...options, logger: { ...silentLogger, warn: note('logger') } });
    client.on('connected', note('connected'));
    const first = await run(client.checkout('compare'));
    const second = request.run('second', async () => {
      const grant = await client.checkout('compare', { wait: 60_000, onQueued: note('onQueued') });
      grant.signal.addEventListener('abort', note('abort'));
      return grant.on('lost', note('lost'));
    });
    await world.run({ forMs: 1_000 });
    await run(first.checkin());
    const grant = await run(second);
    runtime.work(grant.leaseMs);
    expect(grant.holds).toBe(false);
  });
  expect(seen).toEqual(new Set(['connected: none', 'onQueued: second', 'abort: none', 'logger: none', 'lost: none']));
});
