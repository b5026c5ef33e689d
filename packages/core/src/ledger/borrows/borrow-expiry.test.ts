import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { borrowsWithinCountVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture, licenseText, sessionId, startMs, type TestFeature } from '../testing/ledger-fixture.ts';

const compare = { name: 'compare', count: 3, borrow: { longestSeconds: 30 * 86_400, countMax: 9 } };
/** Lasts for the fixture's first ten days. */
const ending = { ...compare, expiresAt: '2026-06-10' };

/** Borrows one seat for each of these numbers of days, and returns the days that were granted. */
function borrowed(
  [first, second]: [TestFeature, TestFeature],
  days: readonly number[],
  open = {},
  feature = 'compare',
) {
  const fixture = new LedgerFixture([first], { others: [licenseText([second], { id: 'license-2' })], ...open });
  return days.map((wanted, at) => {
    const request = { borrow: sessionId(`borrow-${at}`), untilMs: startMs + wanted * dayMs };
    const reply = fixture.client(`user-${at}`).borrow(feature, request);
    return reply.kind === 'borrowed' ? (reply.borrow.untilMs! - startMs) / dayMs : reply.kind;
  });
}

it('only as many borrowed seats as stay licensed outlast a drop in seats', () => {
  expect(borrowed([ending, { ...compare, count: 2 }], [5, 30, 10, 20, 30])).toEqual([5, 30, 10, 20, 10]);
});

it('counts the tokens that a borrow takes', () => {
  const tokens = { count: 4, tokens: [{ name: 'mesh', version: '1.0', tokens: 3 }] };
  const parts: [TestFeature, TestFeature] = [
    { ...ending, ...tokens },
    { ...compare, ...tokens },
  ];
  expect(borrowed(parts, [30, 30], {}, 'mesh')).toEqual([30, 10]);
});

it.each([
  ['ends at a gap', ending, '2026-06-20', 10],
  ['spans a renewal without a gap', ending, '2026-06-11', 30],
  ['spans a gap that the grace period bridges', { ...ending, graceDays: 9 }, '2026-06-20', 30],
])('a borrow %s', (_, first, startsAt, days) => {
  expect(borrowed([first, { ...compare, startsAt }], [30])).toEqual([days]);
});

it('a gap in the past shortens no borrow', () => {
  const expired = { ...compare, expiresAt: '2026-05-10' };
  expect(borrowed([expired, { ...compare, startsAt: '2026-05-20' }], [30])).toEqual([30]);
});

it('all borrows of one named seat span its renewal', () => {
  const named = { count: 1, named: { changesMax: 1, per: 'month' } } as const;
  const renewal = licenseText([{ ...compare, ...named, startsAt: '2026-06-11' }], { id: 'license-2' });
  const fixture = new LedgerFixture([{ ...ending, ...named }], { others: [renewal] });
  const untilMs = startMs + 30 * dayMs;
  for (const host of ['laptop', 'tablet'])
    expect(fixture.client(host, { user: 'ann' }).borrow('compare', { untilMs })).toMatchObject({ borrow: { untilMs } });
});

it.each([
  [borrowsWithinCountVersion - 1, 30],
  [borrowsWithinCountVersion, 10],
])('under ledger version %i, a borrow across a gap lasts %i days', (ledgerVersion, days) => {
  expect(borrowed([ending, { ...compare, startsAt: '2026-06-20' }], [30], { ledgerVersion })).toEqual([days]);
});
