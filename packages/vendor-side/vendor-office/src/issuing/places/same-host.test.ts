import { hostBindingOf, hostIdOf, isHost } from '@lic/core';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { isSameHost, reducedHostId } from './same-host.ts';

const cards = ['00:11:22:33:44:01', '00:11:22:33:44:02', '00:11:22:33:44:03', '00:11:22:33:44:04'];
const machines = fc.record({
  machineId: fc.constantFrom('a1', 'a2'),
  productUuid: fc.constantFrom('', 'b1', 'b2'),
  cards: fc.subarray(cards, { maxLength: 2 }),
  macs: fc.subarray(cards),
  disks: fc.subarray(['1000001', '1000002']),
});

it('isSameHost tells from a host id what isHost tells from the facts', { tags: 'slow' }, () => {
  fc.assert(
    fc.property(machines, machines, (licensed, facts) => {
      const hostId = reducedHostId(hostBindingOf(licensed));
      const request = { hostId: hostBindingOf(facts), cardsVary: facts.cards.length === 0 };
      expect(isHost(hostId, licensed)).toBe(true);
      expect(isSameHost(hostId, request)).toBe(isHost(hostId, facts));
    }),
    { seed: 1, numRuns: 200 },
  );
});

it.each<[licensed: string, machine: string, cardsVary: boolean, isSame: boolean]>([
  ['host:m1.p1.c1.d1', 'host:m2.p1.c1.d1', false, true],
  ['host:m1.p1.c1.d1', 'host:m1.p1.c2.d2', false, false],
  ['host:m1.p1.c1.d1', 'host:m2.p2.c2.d2', false, false],
  // A kind that one of them lacks has no vote.
  ['host:m1', 'host:m1.p1.c1', false, true],
  ['host:m1.p1.c1', 'host:m1', false, true],
  ['host:m1', 'host:p1', false, false],
  // One device of several is enough.
  ['host:c1.c2', 'host:c2.c3', false, true],
  // Only cards may vary, and other cards never count for a machine.
  ['host:m1.c1', 'host:m1.c2', false, false],
  ['host:m1.c1', 'host:m1.c2', true, true],
  ['host:m1.d1', 'host:m1.d2', true, false],
  ['host:c1', 'host:c2', true, false],
  // Ids of a single fact must be equal.
  ['product:1', 'product:1', false, true],
  ['product:1', 'product:2', false, false],
  ['other:.m1', 'host:m1', false, false],
])('isSameHost of %s and %s, where cardsVary is %s, is %s', (licensed, hostId, cardsVary, isSame) => {
  expect(isSameHost(licensed, { hostId, cardsVary })).toBe(isSame);
});

it('an id of a single fact is not reduced', () => {
  const hostId = hostIdOf({ machineId: 'a1' });
  expect(reducedHostId(hostId)).toBe(hostId);
});

it('a reduced id of four cards matches one machine instead of four', () => {
  const matches = (hostId: string) => cards.filter((card) => isHost(hostId, { machineId: card, cards: [card] })).length;
  const handMade = hostBindingOf({ cards });
  expect([matches(handMade), matches(reducedHostId(handMade))]).toEqual([4, 1]);
});
