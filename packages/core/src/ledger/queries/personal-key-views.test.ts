import { expect, it } from 'vitest';
import { allSteps } from '../../steps/all-steps.ts';
import { LedgerFixture, startMs } from '../testing/ledger-fixture.ts';

const features = [
  { name: 'cad', count: 9, borrow: { longestSeconds: 3600, countMax: 3 } },
  { name: 'own', count: 2, named: { changesMax: 0, per: 'day' } },
] as const;

it.each([
  [15, {}],
  [16, { sinceMs: startMs }],
])('shows under ledger version %i only the fields that a key has', (ledgerVersion, since) => {
  const fixture = new LedgerFixture(features, { ledgerVersion });
  const untilMs = startMs + 1000;
  fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'a' }] });
  fixture.run({ kind: 'userAdd', users: [{ name: 'bob', key: 'b' }], untilMs });
  expect([...fixture.ledger.walkPersonalKeys()]).toStrictEqual([
    { name: 'ann', key: 'a', isJob: false, standing: 'valid' },
    { name: 'bob', key: 'b', isJob: false, standing: 'valid', untilMs, ...since },
  ]);
});

it('adds up what each user holds, and counts a seat that a service holds for its user and for the service', () => {
  const fixture = new LedgerFixture(features);
  const [ann, web] = [fixture.client('ann', { user: 'ann' }), fixture.client('web', { user: 'web' })];
  fixture.run({ kind: 'revoke', grants: [ann.take('cad')], reason: '' });
  const forAnn = web.take('cad', { user: 'ann', count: 2 });
  ann.borrow('cad', { count: 2 });
  fixture.client('other').borrow('cad');
  for (const user of ['ann', 'web']) fixture.run({ kind: 'name', feature: 'own', user });
  fixture.run({ kind: 'name', feature: 'own', free: 'web' });
  const names = ['ann', 'web'];
  const holdings = allSteps(fixture.ledger.holdingsInSteps(names));
  expect(Object.fromEntries(holdings)).toMatchObject({
    ann: { seats: 5, activeGrants: [{ id: forAnn }], borrows: [{ count: 2 }], namedSeats: [{ feature: 'own' }] },
    web: { seats: 2, activeGrants: [{ id: forAnn }], borrows: [], namedSeats: [] },
  });
  const records = 6;
  expect([...fixture.ledger.holdingsInSteps(names)]).toHaveLength(names.length + records);
});
