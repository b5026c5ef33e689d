import type { LedgerEvent } from '@lic/core';
import { expect, it } from 'vitest';
import { EndingAges } from './ending-ages.ts';

const event = (kind: 'ending' | 'ended', id: string) => ({ kind, grant: { id, session: 's' } }) as LedgerEvent;

it('counts from when this server learned of an end, and anew after a snapshot', () => {
  let nowMs = 1_000;
  const ages = new EndingAges({ now: () => nowMs });
  const agesMs = () => ['g1', 'g2', 'g3'].map((id) => ages.ageMs(id));
  for (const id of ['g1', 'g2', 'g3']) ages.applied(event('ending', id), 7);
  ages.applied(event('ended', 'g3'), 8);
  nowMs += 500;
  expect(agesMs()).toEqual([500, 500, 0]);
  ages.restored([{ id: 'g1' }]);
  nowMs += 20;
  expect(agesMs()).toEqual([20, 0, 0]);
});

it("adopts another server's age only if it is higher, and of the same end", () => {
  let nowMs = 0;
  const clock = { now: () => nowMs };
  const peer = new EndingAges(clock);
  for (const id of ['g1', 'g2', 'g3']) peer.applied(event('ending', id), 7);
  nowMs = 500;
  const restarted = new EndingAges(clock);
  restarted.restored([{ id: 'g1' }]);
  restarted.applied(event('ending', 'g2'), 7);
  restarted.applied(event('ending', 'g3'), 9);
  expect(restarted.oldest(3).map((age) => peer.adopt(age))).toEqual([false, false]);
  expect(peer.oldest(3).map((age) => restarted.adopt(age))).toEqual([false, true, false]);
  expect(['g1', 'g2', 'g3'].map((id) => restarted.ageMs(id))).toEqual([0, 500, 0]);
  expect(peer.oldest(1)).toMatchObject([{ grant: 'g1' }]);
});
