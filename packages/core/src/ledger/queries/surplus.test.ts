import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { anyHash, LedgerFixture, licenseText, startMs, type TestFeature } from '../testing/ledger-fixture.ts';

const borrow = { longestSeconds: 86_400, countMax: 1 };

/** A pool of ten seats, which a test fills and then reduces. */
function poolWith(terms: Partial<TestFeature> = {}) {
  const fixture = new LedgerFixture([{ name: 'cad', count: 10, ...terms }]);
  const clientOf = (user: string) => fixture.client(`client-${fixture.index}`, { user });
  return {
    fixture,
    clientOf,
    take: (user: string, count = 1) => clientOf(user).take('cad', { count }),
    surplusAt(count: number) {
      expect(fixture.install([{ name: 'cad', ...terms, count }])).toEqual({ kind: 'ok' });
      return fixture.ledger.surplusGrants?.('cad', '1.0');
    },
  };
}

it("finds the newest grants above the license's overdraft, even if the policy allows less", () => {
  const { fixture, take, surplusAt } = poolWith({ overdraft: 1 });
  const grants = ['ann', 'bob', 'cy', 'dee'].map((user) => take(user));
  const rules = [{ line: 1, feature: 'cad', kind: 'overdraft', count: 0 }] as const;
  fixture.run({ kind: 'policy', text: 'no overdraft', document: { groups: {}, hostGroups: {}, rules } });
  expect(fixture.pool('cad')?.overdraft).toBeUndefined();
  expect(surplusAt(3)).toEqual([]);
  expect(fixture.ledger.surpluses?.()).toEqual([]);
  expect(surplusAt(1)).toEqual(grants.slice(2));
  expect(fixture.ledger.surpluses?.()).toEqual([{ feature: 'cad', version: '1.0', inUse: 4, allowed: 2 }]);
});

it('spares a newer grant that fits once a larger one has ended', () => {
  const { take, surplusAt } = poolWith();
  take('ann');
  const large = take('bob', 4);
  take('cy');
  expect(surplusAt(2)).toEqual([large]);
});

it('ends no grant for the sake of ending or lingering seats', () => {
  const { fixture, clientOf, take, surplusAt } = poolWith({ lingerSeconds: 600 });
  const ann = clientOf('ann');
  ann.checkin(ann.take('cad'));
  fixture.run({ kind: 'revoke', grants: [take('bob')], reason: '' });
  take('cy');
  expect(surplusAt(1)).toEqual([]);
});

it.each<Partial<TestFeature>>([{ sharedBy: ['user'] }, { named: { changesMax: 1, per: 'day' } }])(
  'keeps or ends all grants of one seat with %j',
  (terms) => {
    const { take, surplusAt } = poolWith(terms);
    take('ann');
    const bobs = [take('bob'), take('bob')];
    take('ann');
    expect(surplusAt(1)).toEqual(bobs);
  },
);

it('counts a borrow against newer grants only', () => {
  const { clientOf, take, surplusAt } = poolWith({ borrow });
  take('ann');
  clientOf('bob').borrow('cad');
  const newest = take('cy');
  expect(surplusAt(2)).toEqual([newest]);
  expect(surplusAt(1)).toEqual([newest]);
});

it('spares a named user whose borrow keeps the seat anyway', () => {
  const { clientOf, take, surplusAt } = poolWith({ borrow, named: { changesMax: 1, per: 'day' } });
  take('ann');
  take('bob');
  clientOf('bob').borrow('cad');
  expect(surplusAt(1)).toEqual([]);
});

it('counts the tokens that a grant takes', () => {
  const { clientOf, surplusAt } = poolWith({ tokens: [{ name: 'mesh', version: '1.0', tokens: 3 }] });
  const grants = ['ann', 'bob', 'cy'].map((user) => clientOf(user).take('mesh'));
  expect(surplusAt(5)).toEqual(grants.slice(1));
});

it('takes no used units for a surplus', () => {
  const { fixture, clientOf, surplusAt } = poolWith({ metered: 'month' });
  expect(clientOf('ann').consume('cad', { count: 5 }).kind).toBe('consumed');
  expect(surplusAt(1)).toEqual([]);
  expect(fixture.ledger.surpluses?.()).toEqual([]);
});

it('takes no borrow of an expired pool for a surplus', () => {
  const { fixture, clientOf } = poolWith({ borrow, expiresAt: new Date(startMs + hourMs).toISOString() });
  clientOf('ann').borrow('cad');
  fixture.pass(hourMs);
  expect([fixture.pool('cad')?.inUse, fixture.ledger.surpluses?.()]).toEqual([1, []]);
});

it.each([
  ['at its beginning', hourMs, 1],
  ['at its end', 3 * hourMs, 0],
  ['after it', 4 * hourMs, 1],
])(
  'hides a surplus during a provisional step only if seats expire within it: an expiry %s',
  (_, expiresInMs, surpluses) => {
    const expiresAt = new Date(startMs + expiresInMs).toISOString();
    const others = [licenseText([{ name: 'cad', count: 1, expiresAt }], { id: 'add-on' })];
    const fixture = new LedgerFixture([{ name: 'cad', count: 3 }], { others });
    fixture.client('ann').take('cad', { count: 4 });
    fixture.run({ kind: 'install', license: licenseText([{ name: 'cad', count: 1 }]), others, licenseHash: anyHash });
    fixture.pass(hourMs);
    fixture.step(2 * hourMs, 'start');
    expect(fixture.ledger.surpluses?.()).toHaveLength(surpluses);
  },
);
