import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { ReturningCrowd, returningCrowd } from './returning-crowd.ts';

it('lasts while many clients reconnect, and ends once few do', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const crowd = new ReturningCrowd(world.runtime('server'));
  for (let client = 1; client < returningCrowd.clientsMin; client++) crowd.returned();
  expect(crowd.isThere).toBe(false);
  await world.run({ forMs: returningCrowd.withinMs - 1 });
  crowd.returned();
  expect(crowd.isThere).toBe(true);
  await world.run({ forMs: 1 });
  expect(crowd.isThere).toBe(false);
});
