import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { findRejoinTarget, type RejoinTargetParts } from './rejoin-target.ts';

const cedar = { id: 'c', name: 'cedar', rank: 3, addresses: [] };

it.each([
  [50, 2_000],
  [1_000, 6_000],
])('with rounds of %d ms, gives up on a silent server after %d ms', async (roundMs, searchMs) => {
  const world = createVirtualWorld({ seed: 1 });
  let looks = 0;
  const isUp = (): boolean => {
    if (++looks > 100) throw new Error('The search does not pause.');
    return false;
  };
  const parts = {
    runtime: world.runtime('ash'),
    timing: { roundMs },
    self: 'a',
    roster: { nameOf: () => 'ash' },
    peers: { isUp, isHeard: () => false, failureOf: () => undefined },
    sightings: { since: () => undefined },
  };
  let refusal: unknown;
  findRejoinTarget(parts as unknown as RejoinTargetParts, cedar).catch((error: unknown) => {
    refusal = error;
  });
  await world.run({ forMs: searchMs - 1 });
  expect(refusal).toBeUndefined();
  await world.run({ forMs: 2 });
  expect(refusal).toMatchObject({ code: 'REPAIR_NOT_POSSIBLE', details: { reason: 'NOT_REACHED' } });
});
