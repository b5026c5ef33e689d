import { LedgerFixture } from '@lic/core/internal/testing';
import { expect, it } from 'vitest';
import type { Pool } from '../../api/pools.ts';
import { type Grant, poolOf, returnText, revocationText } from './grant-effects.ts';
import { assignmentText, freeingText } from './named-seat-effects.ts';

const ann = { user: 'ann', host: 'desk' };
const twoSeats: Grant = { ...ann, id: 'g1', feature: 'cad', version: '1', count: 2, since: '', state: 'active' };
const threeSeats: Pool = { feature: 'cad', version: '1', count: 3, inUse: 2, free: 1, queued: 0 };
const iso = (ms: number | undefined) => (ms === undefined ? undefined : new Date(ms).toISOString());

/** The ledger's pools, with the fields of a report that the texts read. */
const poolsOf = ({ ledger }: LedgerFixture): Pool[] =>
  ledger.pools().map(({ feature, version, count, inUse, free, queued, borrowed, overdraft, named, earlyReturns }) => ({
    ...{ feature, version, count, inUse, free, queued, borrowed, overdraft },
    named: named && { ...named, until: '' },
    earlyReturns: earlyReturns && { left: earlyReturns.left, until: iso(earlyReturns.untilMs) },
    tokens: feature === 'units' ? [] : undefined,
  }));

/** The dialog's text for the oldest grant, and the seats that the ledger then frees. */
function endOldest(fixture: LedgerFixture): { readonly text: string; readonly freed: number } {
  const { ledger } = fixture;
  const view = [...ledger.grants()][0]!;
  const { id } = view;
  const kept = ledger.seatsAtEnd?.([id]);
  const grant: Grant = { ...view, since: '', until: iso(view.untilMs), booked: view.booked?.count, kept };
  const pool = poolOf(grant, poolsOf(fixture))!;
  const isBorrow = view.state === 'borrowed';
  const text = isBorrow ? returnText(grant, pool, fixture.atMs) : revocationText(grant, pool);
  if (isBorrow) fixture.run({ kind: 'return', borrow: id });
  else {
    fixture.run({ kind: 'revoke', grants: [id], reason: '' });
    fixture.run({ kind: 'settle', grants: [id] });
  }
  return { text, freed: pool.inUse - fixture.pool(pool.feature)!.inUse };
}

const outcome = (freed: number, text: RegExp) => ({ freed, text: expect.stringMatching(text) });

it('counts only the seats that no other checkout shares', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, sharedBy: ['user'] }]);
  for (const [at, count] of [3, 1, 1].entries()) fixture.client(`c${at}`, ann).take('cad', { count });
  expect(endOldest(fixture)).toEqual(outcome(2, /2 seats will be freed.* 1 seat is shared/));
  expect(endOldest(fixture)).toEqual(outcome(0, /No seat will be freed\. 1 seat is shared/));
  expect(endOldest(fixture)).toEqual(outcome(1, /^The application that ann .* desk .* 1 seat will be freed [^.]+\.$/));
});

it('promises all seats of a grant that shares none', () => {
  expect(revocationText(twoSeats, undefined)).toContain('. 2 seats will be freed');
});

it.each([
  [{ lingering: 1 }, /\. 1 seat will be freed.* 1 seat will linger/],
  [{ lingering: 2 }, /No seat will be freed\. 2 seats will linger/],
])('does not count lingering seats as freed: %j', (kept, text) => {
  const grant = { ...twoSeats, kept: { shared: 0, assigned: 0, ...kept } };
  expect(revocationText(grant, undefined)).toMatch(text);
});

it.each<[Partial<Pool>, number, boolean]>([
  [{ inUse: 6, overdraft: 2 }, 0, false],
  [{ inUse: 7, overdraft: 2 }, 0, true],
  [{ inUse: 7, count: 'uncounted' }, 0, false],
  [{ inUse: 3 }, 2, false],
])('warns of a pool that stays exceeded, with its overdraft: %j, %i shared', (change, shared, isExceeded) => {
  const grant = { ...twoSeats, kept: { shared, lingering: 0, assigned: 0 } };
  expect(revocationText(grant, { ...threeSeats, ...change }).includes('no one else can check out')).toBe(isExceeded);
});

it('counts a return as early only before the borrow ends, and only if the license has a limit', () => {
  const until = '2030-01-01T00:00:00.000Z';
  const borrow: Grant = { ...twoSeats, state: 'borrowed', until };
  const endMs = Date.parse(until);
  const limited = { ...threeSeats, earlyReturns: { left: 1, until } };
  expect(returnText(borrow, limited, endMs - 1)).toMatch(/1 more early return.* needs 2.* refused/);
  for (const text of [returnText(borrow, limited, endMs), returnText(borrow, threeSeats, endMs - 1)]) {
    expect(text).toContain('2 seats will be freed');
    expect(text).not.toContain('early');
  }
});

it('counts tokens', () => {
  const tokens = [{ name: 'mesh', version: '1.0', tokens: 30 }];
  const fixture = new LedgerFixture([{ name: 'units', count: 100, tokens }]);
  fixture.client('one').take('mesh');
  expect(endOldest(fixture)).toEqual(outcome(30, /30 tokens of units will be freed/));
});

it('counts the unused seats of a booking, whose checkouts continue', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 5 }]);
  const booking = 'a'.repeat(64);
  fixture.client('job').take('cad', { count: 3, booking, book: true });
  fixture.client('step').take('cad', { booking });
  expect(endOldest(fixture)).toEqual(outcome(2, /drawn from it continue\. 2 seats will be freed/));
  expect(endOldest(fixture)).toEqual(outcome(1, /do not return to their booking/));
});

it('says that a pool stays full after its license has shrunk', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
  for (const name of ['one', 'two']) fixture.client(name).take('cad');
  fixture.install([{ name: 'cad', count: 1 }]);
  expect(endOldest(fixture).text).toContain('no one else can check out');
  expect(fixture.client('three').checkout('cad').kind).toBe('denied');
  expect(endOldest(fixture).text).not.toContain('no one else can check out');
});

it.each([
  [0, [outcome(0, /does not allow early returns/)]],
  [1, [outcome(1, /1 seat will be freed immediately.*leaves 0 early returns/), outcome(0, /will be refused/)]],
])('follows a limit of %i early returns', (returnsMax, outcomes) => {
  const period = returnsMax === 0 ? {} : ({ returnsPer: 'month' } as const);
  const borrow = { longestSeconds: 86_400, countMax: 2, returnsMax, ...period };
  const fixture = new LedgerFixture([{ name: 'cad', count: 5, borrow }]);
  for (const name of ['one', 'two']) fixture.client(name).borrow('cad');
  expect(outcomes.map(() => endOldest(fixture))).toEqual(outcomes);
});

it('says who can get a named seat', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, named: { changesMax: 1, per: 'year' } }]);
  const pool = () => poolsOf(fixture)[0]!;
  const name = (change: object) => fixture.reply({ kind: 'name', feature: 'cad', ...change }).kind;
  fixture.client('one', ann).take('cad');
  expect(endOldest(fixture).text).toContain('No seat will be freed. The seat stays assigned to ann');
  expect([assignmentText(pool()), name({ user: 'bob' })]).toEqual([expect.stringContaining('refused'), 'rejected']);

  expect(freeingText(pool(), 'ann')).toContain('goes to the next user');
  expect(name({ free: 'ann', user: 'bob' })).toBe('ok');
  expect(freeingText(pool(), 'bob')).toContain('only bob can get the seat');
  expect([name({ free: 'bob' }), name({ user: 'cy' }), name({ user: 'bob' })]).toEqual(['ok', 'rejected', 'ok']);
});

it.each([
  [0, /only a seat that was never assigned/],
  [2, /counts as a reassignment.* 2 more/],
])('offers an unassigned seat while %i reassignments are left', (changesLeft, text) => {
  expect(assignmentText({ ...threeSeats, named: { seats: 2, changesLeft, until: '' } })).toMatch(text);
});

it('warns that a named seat cannot be freed while it is borrowed, if the pool has borrows', () => {
  expect(freeingText({ ...threeSeats, borrowed: 1 }, 'ann')).toContain('refused');
  expect(freeingText(threeSeats, 'ann')).not.toContain('refused');
});
