import { createVirtualWorld } from '@lic/testkit';
import { expect, test } from 'vitest';
import { waitAtMost, waitWhileClosing } from './wait-at-most.ts';

test.for([
  ['a call leaves out', waitAtMost, 25],
  ['closing includes', waitWhileClosing, 20],
] as const)('the wait of %s the time of a blocked thread', async ([, wait, seconds]) => {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('desk');
  const endedMs = wait(runtime, new Promise(() => {}), 5000).then(() => world.nowMs);
  runtime.work(20_000);
  await world.run();
  expect(Math.round((await endedMs) / 1000)).toBe(seconds);
});
