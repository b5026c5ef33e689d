import { expect, test } from 'vitest';
import { LogicWorld } from '../testing/logic-world.ts';
import { closeExtensionMs, closeWaitMs } from './timing.ts';

test('a close replaces a silent connection, even if the process has stalled for all of its usual wait', () => {
  const world = new LogicWorld({ features: [{ name: 'compare', count: 1 }] });
  world.triad.setLeader(1);
  const client = world.client();
  client.hold();
  world.run(1_000);
  client.deaden(1);
  client.close();
  world.run(100);
  world.nowMs += closeWaitMs;
  client.input({ kind: 'wake' });
  world.run(closeExtensionMs);
  expect(world.triad.ledger.summary().grants).toBe(0);
});
