import { expect, it } from 'vitest';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { applyRules, newClient } from '../testing/policy-fixture.ts';

it('orders the checkouts that already wait by the priorities of a new policy', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  for (const user of ['holder', 'ann', 'bob']) newClient(fixture, user).checkout('cad', { waitMs: 1000 });
  const waiting = () => [...fixture.ledger.queue('cad')].map(({ user }) => user);
  applyRules(fixture, [{ kind: 'priority', feature: 'cad', by: 'user', name: 'bob', count: 1 }]);
  expect(waiting()).toEqual(['bob', 'ann']);
  applyRules(fixture, []);
  expect(waiting()).toEqual(['ann', 'bob']);
});
