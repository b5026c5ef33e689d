import fc from 'fast-check';
import { expect, it } from 'vitest';
import { hostBindingOf, isHost, isSameHost, reducedHostId } from './host-binding.ts';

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

it('a reduced id of four cards matches one machine instead of four', () => {
  const matches = (hostId: string) => cards.filter((card) => isHost(hostId, { machineId: card, cards: [card] })).length;
  const handMade = hostBindingOf({ cards });
  expect([matches(handMade), matches(reducedHostId(handMade))]).toEqual([4, 1]);
});
