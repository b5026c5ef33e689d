import fc from 'fast-check';
import { expect, it } from 'vitest';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { newClient } from '../testing/policy-fixture.ts';

const step = fc.record({
  kind: fc.constantFrom('checkout', 'checkout', 'borrow', 'checkin'),
  user: fc.constantFrom('ann', 'bob'),
  count: fc.integer({ min: 1, max: 3 }),
});
const terms = fc.record(
  { sharedBy: fc.constant(['user', 'host'] as const), lingerSeconds: fc.constant(60) },
  { requiredKeys: [] },
);

it('predicts how many seats are freed by any revocations, or by any return', () => {
  fc.assert(
    fc.property(terms, fc.array(step, { size: 'small' }), fc.array(fc.boolean()), (more, steps, chosen) => {
      const borrow = { longestSeconds: 86_400, countMax: 50 };
      const fixture = new LedgerFixture([{ name: 'cad', count: 50, borrow, ...more }]);
      for (const [at, { kind, user, count }] of steps.entries()) {
        const client = fixture.client(`c${at}`, { user, host: 'desk' });
        if (kind === 'borrow') client.borrow('cad', { count });
        else if (kind === 'checkout') client.take('cad', { count });
        else client.checkin(client.take('cad', { count }));
      }
      const held = [...fixture.ledger.grants()].filter(({ state }, at) => state !== 'lingering' && chosen[at]);
      const borrowed = held.find(({ state }) => state === 'borrowed');
      const ended = borrowed === undefined ? held : [borrowed];
      const predicted = fixture.ledger.seatsAtEnd?.(ended.map(({ id }) => id));
      const before = fixture.pool('cad')!.inUse;
      for (const { id, state } of ended) {
        if (state === 'borrowed') fixture.run({ kind: 'return', borrow: id });
        else {
          fixture.run({ kind: 'revoke', grants: [id], reason: '' });
          fixture.run({ kind: 'settle', grants: [id] });
        }
      }
      expect(predicted?.freed).toBe(before - fixture.pool('cad')!.inUse);
    }),
    { seed: 1, numRuns: 200 },
  );
});

it('frees no seat of a named user for others', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, named: { changesMax: 1, per: 'year' } }]);
  const grants = [newClient(fixture, 'ann').take('cad')];
  expect(fixture.ledger.seatsAtEnd?.(grants)).toEqual({ freed: 0, shared: 0, lingering: 0, assigned: 1 });
  fixture.run({ kind: 'revoke', grants, reason: '' });
  fixture.run({ kind: 'settle', grants });
  expect(newClient(fixture, 'bob').checkout('cad').kind).toBe('denied');
});

const borrowable = {
  name: 'cad',
  count: 9,
  sharedBy: ['user', 'host'],
  lingerSeconds: 60,
  borrow: { longestSeconds: 86_400, countMax: 9 },
} as const;

it.each<[string, (fixture: LedgerFixture) => unknown, number]>([
  ['immediately', () => {}, 2],
  [
    'when the linger ends',
    (fixture) => {
      fixture.atMs += 60_000;
      fixture.run({ kind: 'tick' });
    },
    0,
  ],
  ['after the feature was removed', (fixture) => fixture.install([{ name: 'cam', count: 1 }]), 0],
])('tells shared seats from those that linger, for a borrow that is returned %s', (_, happen, lingering) => {
  const fixture = new LedgerFixture([borrowable]);
  const ann = fixture.client('ann');
  const grant = ann.take('cad', { count: 2 });
  ann.borrow('cad', { count: 3 });
  const borrows = [...fixture.ledger.grants()].filter(({ state }) => state === 'borrowed').map(({ id }) => id);
  expect(fixture.ledger.seatsAtEnd?.(borrows)).toEqual({ freed: 1, shared: 2, lingering: 0, assigned: 0 });
  ann.checkin(grant);
  happen(fixture);
  const seats = fixture.ledger.seatsAtEnd?.([...borrows, grant]);
  expect(seats).toEqual({ freed: 3 - lingering, shared: 0, lingering, assigned: 0 });
});
