import { expect, it } from 'vitest';
import { LedgerFixture, type TestFeature } from '../testing/ledger-fixture.ts';
import { newClient } from '../testing/policy-fixture.ts';

const named: TestFeature = { name: 'cad', version: '2.0', count: 1, named: { changesMax: 1, per: 'year' } };

it('serves a user who waits for a floating seat as soon as a named seat is assigned to them', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }, named]);
  fixture.run({ kind: 'name', feature: 'cad', user: 'ann' });
  newClient(fixture, 'cem').take('cad');
  const bob = newClient(fixture, 'bob');
  expect(bob.checkout('cad', { waitMs: 1000 }).kind).toBe('queued');
  fixture.run({ kind: 'name', feature: 'cad', free: 'ann', user: 'bob' });
  expect(fixture.ledger.grantsOf(bob.session)).toMatchObject([{ version: '2.0', state: 'active' }]);
});

it('denies the waiting checkout of a user when their seat is freed, but not when it is assigned to them again', () => {
  const fixture = new LedgerFixture([{ ...named, sharersMax: 1 }]);
  const ann = newClient(fixture, 'ann');
  ann.take('cad');
  expect(ann.checkout('cad', { waitMs: 1000 }).kind).toBe('queued');
  fixture.run({ kind: 'name', feature: 'cad', user: 'ann' });
  expect(ann.checkout('cad', {}, 2).kind).toBe('queued');
  fixture.run({ kind: 'name', feature: 'cad', free: 'ann' });
  expect(ann.checkout('cad', {}, 2)).toMatchObject({ kind: 'denied' });
});
