import { expect, it } from 'vitest';
import { ownBuild, startTriad } from '../build.ts';
import { triadClient } from '../contenders/triad.ts';
import { startFloods } from './flood.ts';
import { floodKinds } from './kinds.ts';

const floodMs = 10_000;

it('all kinds of sustained flood together cause no failover, exhaust no small heap, and stop no checkout', async () => {
  await using triad = await startTriad(ownBuild, { env: { NODE_OPTIONS: '--max-old-space-size=256' } });
  await triad.healthyLeader();
  await using client = triadClient(triad, 'regular');
  const held = await client.checkout('compare');
  const { term } = await triad.status();

  const floods = await startFloods(triad, floodKinds);
  try {
    const endMs = performance.now() + floodMs;
    do await (await client.checkout('compare'))[Symbol.asyncDispose]();
    while (performance.now() < endMs);
  } finally {
    expect(await floods.stop()).toBeGreaterThan(floodKinds.length);
  }
  expect(held.signal.aborted).toBe(false);
  await triad.healthyLeader();
  expect((await triad.status()).term, await triad.logs()).toBe(term);
});
