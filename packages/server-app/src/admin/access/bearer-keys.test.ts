import { adminKeyOf } from '@lic/core/internal';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { BearerKeys } from './bearer-keys.ts';

it('behind a flood of guesses, a known token does not wait, and one from another address waits for one other request', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const { publicKey: annKey } = await adminKeyOf('ann');
  const keys = new BearerKeys(world.runtime('server'), (key) => key === annKey);
  const order: string[] = [];
  const derive = (secret: string, address: string) => keys.keyOf(secret, address).then(() => void order.push(secret));
  void derive('ann', 'shared');
  await world.run({ forMs: 1_000, until: () => order.length === 1 });

  for (let at = 0; at < 20; at++) void derive('guess', 'shared');
  void derive('ben', 'other');
  expect(await keys.keyOf('ann', 'shared')).toBe(annKey);
  expect(order).toEqual(['ann']);
  await world.run({ forMs: 1_000, until: () => order.includes('ben') });
  expect(order).toEqual(['ann', 'guess', 'ben']);
});
