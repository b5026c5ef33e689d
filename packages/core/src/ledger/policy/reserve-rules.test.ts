import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { PolicyRule } from '../../policy/document.ts';
import { orderedReservationsVersion, usableSeatsVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture, type TestClient } from '../testing/ledger-fixture.ts';
import { applyRules } from '../testing/policy-fixture.ts';

type Reservation = Pick<PolicyRule, 'feature' | 'name' | 'count'>;

/** The groups overlap, and each has a user of its own name. */
const groups = { north: ['north', 'both'], south: ['south', 'both'], west: ['west'] };
const twoEach = ['north', 'south'].map((name) => ({ feature: 'cad', name, count: 2 }));
const cad = { name: 'cad', count: 3, borrow: { longestSeconds: 86_400, countMax: 3 } };
const reserved = { kind: 'denied', denial: { code: 'RESERVED' } };

function reserve(fixture: LedgerFixture, reservations: readonly Reservation[]): void {
  const rules = reservations.map((one, at): PolicyRule => ({ line: at + 1, kind: 'reserve', by: 'group', ...one }));
  const document = { groups, hostGroups: {}, rules };
  expect(fixture.reply({ kind: 'policy', text: 'policy: 1', document }).kind).toBe('ok');
}

const clientOf = (fixture: LedgerFixture, user: string): TestClient => fixture.client(`c${fixture.index}`, { user });

it.each([
  ['checkouts', (client: TestClient) => client.checkout('cad')],
  ['borrows', (client: TestClient) => client.borrow('cad')],
  ['bookings', (client: TestClient) => client.checkout('cad', { book: true, booking: client.secretHash })],
])('serves %s in the order of the rules, the last rule partly', (_, ask) => {
  const fixture = new LedgerFixture([cad]);
  reserve(fixture, twoEach);
  const replies = ['west', 'south', 'south', 'north', 'north'].map((user) => ask(clientOf(fixture, user)));
  expect(replies).toMatchObject([reserved, {}, reserved, {}, {}]);
  expect(fixture.pool('cad')?.inUse).toBe(3);
});

it('lets only the share pass the queue, and explains that share', () => {
  const fixture = new LedgerFixture([cad]);
  reserve(fixture, twoEach);
  // With the key of a booking, an outsider may wait although all seats are reserved.
  expect(clientOf(fixture, 'west').checkout('cad', { waitMs: 60_000, booking: 'b'.repeat(64) }).kind).toBe('queued');
  const requester = { user: 'south', host: '', project: '', product: '', display: '', address: '' };
  expect(fixture.ledger.explainPolicy('cad', requester)).toMatchObject({ reserved: [{ unused: 1 }], keptForOthers: 2 });
  expect(clientOf(fixture, 'south').checkout('cad', { count: 2 })).toMatchObject(reserved);
  expect(clientOf(fixture, 'south').checkout('cad', { count: 2, countMin: 1 })).toMatchObject({ grant: { count: 1 } });
});

it('lets a single reserved seat pass the queue', () => {
  const fixture = new LedgerFixture([cad]);
  reserve(fixture, [{ feature: 'cad', name: 'north', count: 1 }]);
  clientOf(fixture, 'west').take('cad');
  expect(clientOf(fixture, 'south').checkout('cad', { count: 2, waitMs: 60_000 }).kind).toBe('queued');
  expect(clientOf(fixture, 'north').checkout('cad').kind).toBe('granted');
});

it.each([
  [usableSeatsVersion, { grant: { version: '2', count: 2 } }],
  [usableSeatsVersion - 1, { kind: 'denied' }],
])('lets a part of a count pass the queue in the version that keeps it (ledger version %d)', (ledgerVersion, reply) => {
  const fixture = new LedgerFixture([cad, { ...cad, version: '2' }], { ledgerVersion });
  reserve(fixture, twoEach.slice(0, 1));
  clientOf(fixture, 'west').take('cad');
  clientOf(fixture, 'west').take('cad', { version: '2' });
  for (const [version, count] of [
    ['1', 3],
    ['2', 1],
  ] as const)
    clientOf(fixture, 'south').checkout('cad', { version, count, waitMs: 60_000 });
  expect(clientOf(fixture, 'north').checkout('cad', { count: 3, countMin: 1 })).toMatchObject(reply);
});

it('keeps the earlier rule after an expiry, until the ledger version is raised', () => {
  const base = { name: 'cad', count: 2 };
  const addOn = { ...base, version: '2', expiresAt: '2026-06-01' };
  const fixture = new LedgerFixture([base, addOn], { ledgerVersion: orderedReservationsVersion - 1 });
  reserve(fixture, twoEach);
  expect(fixture.ledger.overReserved?.()).toEqual([]);
  fixture.atMs += 2 * 86_400_000;
  expect(clientOf(fixture, 'north').checkout('cad')).toMatchObject(reserved);
  expect(fixture.ledger.overReserved?.()).toEqual([{ feature: 'cad', reserved: 4, seats: 2, isOrdered: false }]);
  fixture.run({ kind: 'raiseVersion', ledgerVersion: orderedReservationsVersion });
  expect(clientOf(fixture, 'south').checkout('cad')).toMatchObject(reserved);
  expect(clientOf(fixture, 'north').checkout('cad', { count: 2 }).kind).toBe('granted');
});

it('keeps the reserved seats in the version in which the status shows them', () => {
  const fixture = new LedgerFixture([cad, { ...cad, version: '2', count: 2 }]);
  reserve(fixture, twoEach.slice(0, 1));
  expect(fixture.ledger.pools().map((pool) => pool.reserved)).toEqual([undefined, 2]);
  const west = clientOf(fixture, 'west');
  expect([west.checkout('cad', { version: '2' }), west.borrow('cad', { version: '2' })]).toMatchObject([
    reserved,
    reserved,
  ]);
  expect(west.checkout('cad', { count: 3 }).kind).toBe('granted');
  expect(clientOf(fixture, 'north').checkout('cad', { version: '2', count: 2 }).kind).toBe('granted');
});

it.each(['user', 'project'] as const)('counts a lingering seat for a reservation of its %s', (by) => {
  const fixture = new LedgerFixture([{ ...cad, lingerSeconds: 600 }]);
  const rules = [{ feature: 'cad', kind: 'reserve', by, name: 'ann', count: 1 }] as const;
  applyRules(fixture, rules);
  const ann = fixture.client('ann', { user: 'ann', project: 'ann' });
  ann.checkin(ann.take('cad'));
  expect(fixture.pool('cad')?.reserved).toBeUndefined();
  ann.checkin(ann.take('cad'));
  // A new policy counts all seats again.
  applyRules(fixture, rules);
  const bo = fixture.client('bo');
  bo.take('cad');
  expect(clientOf(fixture, 'cem').checkout('cad').kind).toBe('granted');
  fixture.atMs += 600_000;
  expect(bo.checkout('cad')).toMatchObject(reserved);
});

const licenses = fc
  .array(fc.record({ count: fc.integer({ min: 1, max: 6 }), overdraft: fc.constantFrom(undefined, 1, 2) }), {
    minLength: 1,
    maxLength: 2,
  })
  .map((pools) =>
    pools.map(({ count, overdraft }, at) => ({
      name: 'cad',
      version: `${at + 1}`,
      count,
      ...(overdraft && { overdraft }),
    })),
  );
const policies = fc.uniqueArray(
  fc.record({
    feature: fc.constantFrom('cad', '*'),
    name: fc.constantFrom(...Object.keys(groups)),
    count: fc.integer({ min: 1, max: 4 }),
  }),
  { selector: ({ feature, name }) => `${feature} ${name}` },
);
const changes = fc.oneof(
  fc.record({ license: licenses }),
  fc.record({ policy: policies }),
  fc.record({ takers: fc.array(fc.constantFrom(...Object.keys(groups), 'both', 'outsider'), { maxLength: 4 }) }),
);

/** Counts the seats that a user can get, and gives them back. */
function seatsWithinReach(fixture: LedgerFixture, user: string): number {
  const client = clientOf(fixture, user);
  let seats = 0;
  while (client.checkout('cad').kind === 'granted') seats++;
  client.goodbye();
  return seats;
}

// This property knows no rule of reservations. It only compares the status with what checkouts get.
it('lets each free seat be taken by those for whom the status shows it, or else by anybody', { tags: 'slow' }, () => {
  fc.assert(
    fc.property(licenses, fc.array(changes, { minLength: 2 }), (license, history) => {
      const fixture = new LedgerFixture(license);
      for (const change of history) {
        if ('license' in change) expect(fixture.install(change.license).kind).toBe('ok');
        else if ('policy' in change) reserve(fixture, change.policy);
        else for (const user of change.takers) clientOf(fixture, user).checkout('cad');

        const pools = fixture.ledger.pools();
        const free = pools.reduce(
          (sum, { count, overdraft = 0, inUse }) => sum + Math.max(0, Number(count) + overdraft - inUse),
          0,
        );
        const shown = pools.flatMap((pool) => fixture.ledger.reservations?.(pool, Infinity) ?? []);
        for (const user of [...Object.keys(groups), 'outsider']) {
          const own = shown.filter(({ name }) => name === user);
          const expected = shown.reduce((left, one) => left - (own.includes(one) ? 0 : one.count), free);
          const reached = seatsWithinReach(fixture, user);
          expect(reached).toBeLessThanOrEqual(expected);
          // One seat uses up a seat of each of its holder's reservations, so the shares of two need not add up.
          expect(reached).toBeGreaterThanOrEqual(Math.max(Math.min(1, expected), ...own.map(({ count }) => count)));
        }
      }
    }),
  );
});
