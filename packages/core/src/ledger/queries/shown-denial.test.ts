import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { LedgerFixture, licenseText, startMs, type TestFeature } from '../testing/ledger-fixture.ts';
import { type DeniedAttempt, knownEndsMax } from './shown-denial.ts';

const borrow = { longestSeconds: 30 * 86_400, countMax: 2_000 };
const ending = { expiresAt: '2026-06-10' };
const renewed = { startsAt: '2026-06-11' };
const renewalMs = Date.UTC(2026, 5, 11);

/** A ledger with one license for each entry. */
function ledgerWith(...entries: readonly Partial<TestFeature>[]): LedgerFixture {
  const [license = '', ...others] = entries.map((entry, at) =>
    licenseText([{ name: 'cad', count: 2, ...entry }], { id: `L${at}` }),
  );
  return new LedgerFixture([], { license, ...(others.length > 0 && { others }) });
}

/** The denial as its client sees it. The stored one must have made a promise. */
function shown({ ledger }: LedgerFixture, reply: LedgerReply, attempt: DeniedAttempt = {}) {
  if (reply.kind !== 'denied') throw new Error(`expected a denial, got ${reply.kind}`);
  expect(reply.denial.earliestMs).toBeDefined();
  const hash = ledger.hash();
  const denial = ledger.shownDenial(reply.denial, attempt);
  expect(ledger.hash()).toBe(hash);
  return denial;
}

/** The promise to one more client. If there is one, the ledger must keep it, and not sooner. */
function promiseOf(fixture: LedgerFixture, attempt: Pick<DeniedAttempt, 'version'> = {}): number | undefined {
  const { earliestMs } = shown(fixture, fixture.client('late').checkout('cad', attempt), attempt);
  for (const [beforeMs, kind] of earliestMs === undefined
    ? []
    : ([
        [1, 'denied'],
        [0, 'granted'],
      ] as const)) {
    fixture.atMs = earliestMs! - beforeMs;
    expect(fixture.client(`later-${beforeMs}`).checkout('cad', attempt).kind).toBe(kind);
  }
  return earliestMs;
}

describe('a denial promises more seats', () => {
  it.each<[string, Partial<TestFeature>[], number | undefined]>([
    ['not by a renewal with as many', [ending, renewed], undefined],
    ['not by a renewal with fewer', [ending, { ...renewed, count: 1 }], undefined],
    ['by a renewal with more', [ending, { ...renewed, count: 3 }], renewalMs],
    ['by a renewal with overdraft', [ending, { ...renewed, overdraft: 1 }], renewalMs],
    ['by a renewal while the old seats are in grace', [{ ...ending, graceDays: 1 }, renewed], renewalMs],
    ['by an add-on after a renewal', [ending, renewed, { startsAt: '2026-06-12' }], renewalMs + 24 * hourMs],
    ['by a newer version', [{}, { ...renewed, version: '2' }], renewalMs],
    [
      'not by tokens that are too few for a seat',
      [{}, { ...renewed, name: 'credits', tokens: [{ name: 'cad', version: '1', tokens: 3 }] }],
      undefined,
    ],
  ])('%s', (_, entries, expected) => {
    const fixture = ledgerWith(...entries);
    fixture.client('ann').take('cad', { count: 2 });
    expect(promiseOf(fixture)).toBe(expected);
  });

  it('by the start of the license, but not by that of an older version', () => {
    expect(promiseOf(ledgerWith({ ...renewed, version: '2' }, { startsAt: '2026-06-05' }), { version: '2' })).toBe(
      renewalMs,
    );
  });

  it('not by a borrow that lasts until the license expires', () => {
    const fixture = ledgerWith({ ...ending, borrow });
    fixture.client('ann').borrow('cad', { count: 2, untilMs: renewalMs + hourMs });
    expect(promiseOf(fixture)).toBeUndefined();
  });

  it('not by lingering that ends after the license', () => {
    const fixture = ledgerWith({ expiresAt: '2026-06-01', lingerSeconds: 200_000 });
    const ann = fixture.client('ann');
    ann.checkin(ann.take('cad', { count: 2 }));
    expect(promiseOf(fixture)).toBeUndefined();
  });

  it('only when enough borrows have ended to fit a smaller license', () => {
    const fixture = ledgerWith({ count: 3, borrow });
    for (const hours of [1, 2, 3]) fixture.client(`b${hours}`).borrow('cad', { untilMs: startMs + hours * hourMs });
    fixture.install([{ name: 'cad', count: 2, borrow }]);
    expect(promiseOf(fixture)).toBe(startMs + 2 * hourMs + ledgerLimits.borrowMarginMs);
  });

  it('by the first of more borrows than are searched', { tags: 'slow' }, () => {
    const fixture = ledgerWith({ count: knownEndsMax + 1, borrow });
    for (let i = 0; i <= knownEndsMax; i++) fixture.client(`b${i}`).borrow('cad', { untilMs: startMs + hourMs + i });
    expect(promiseOf(fixture)).toBe(startMs + hourMs + ledgerLimits.borrowMarginMs);
  });

  it('not by overdraft to a borrower', () => {
    const fixture = ledgerWith({ ...ending, borrow }, { ...renewed, borrow, overdraft: 1 });
    fixture.client('ann').take('cad', { count: 2 });
    expect(shown(fixture, fixture.client('bob').borrow('cad'), { isBorrow: true }).earliestMs).toBeUndefined();
  });

  it("not by another user's named seat", () => {
    const fixture = ledgerWith({ borrow, sharersMax: 1, named: { changesMax: 1, per: 'day' }, count: 3 });
    fixture.client('bob').borrow('cad');
    const ann = fixture.client('ann');
    ann.take('cad');
    expect(shown(fixture, ann.checkout('cad'), { session: ann.session }).earliestMs).toBeUndefined();
  });

  it("by the end of a borrow on the user's own named seat", () => {
    const fixture = ledgerWith({ borrow, sharersMax: 1, named: { changesMax: 1, per: 'day' } });
    const ann = fixture.client('ann');
    ann.borrow('cad');
    const { earliestMs } = shown(fixture, ann.checkout('cad'), { session: ann.session });
    expect(earliestMs).toBe(startMs + hourMs + ledgerLimits.borrowMarginMs);
  });

  it("by the end of the previous user's borrow on a named seat, once that is its only use", () => {
    const cad: TestFeature = { name: 'cad', count: 3, borrow, sharersMax: 2, named: { changesMax: 0, per: 'day' } };
    const fixture = new LedgerFixture([cad], { ledgerVersion: 15 });
    const [upper, lower] = [fixture.client('upper', { user: 'Ann' }), fixture.client('lower', { user: 'ann' })];
    for (let uses = 0; uses < 2; uses++) upper.take('cad');
    const grant = lower.take('cad');
    lower.borrow('cad');
    fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
    for (const user of ['cem', 'bob']) fixture.run({ kind: 'name', feature: 'cad', user });
    const opening = { user: 'bob', host: 'desk' };
    const bob = fixture.client('bob', opening);
    const promise = () => shown(fixture, bob.checkout('cad'), { opening }).earliestMs;
    expect(promise()).toBeUndefined();
    lower.checkin(grant);
    expect(promise()).toBe(startMs + hourMs + ledgerLimits.borrowMarginMs);
  });

  it('not by a suite from which the policy excludes the user', () => {
    const fixture = ledgerWith({}, { ...renewed, name: 'studio', suite: [{ name: 'cad', version: '1' }] });
    const rules = [{ kind: 'exclude', feature: 'studio', line: 1, by: 'user', name: 'bob' }] as const;
    fixture.run({ kind: 'policy', text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules: [...rules] } });
    fixture.client('ann').take('cad', { count: 2 });
    const promiseTo = (user: string) =>
      shown(fixture, fixture.client(user, { user }).checkout('cad'), { opening: { user, host: 'h' } }).earliestMs;
    expect(['bob', 'cy'].map(promiseTo)).toEqual([undefined, renewalMs]);
  });
});

it.each<[string, Partial<TestFeature>[], number | undefined]>([
  ['the next month', [{}], Date.UTC(2026, 6, 1)],
  ['an add-on that begins sooner', [{}, renewed], renewalMs],
  ['nothing if the license expires first', [{ expiresAt: '2026-06-30' }], undefined],
])('promises units by %s', (_, entries, expected) => {
  const fixture = ledgerWith(...entries.map((entry) => ({ ...entry, metered: 'month' as const })));
  fixture.client('ann').consume('cad', { count: 2 });
  const { earliestMs, message } = shown(fixture, fixture.client('bob').consume('cad'));
  expect(earliestMs).toBe(expected);
  expect(message.includes('counter resets')).toBe(expected === Date.UTC(2026, 6, 1));
});

it('promises no change of a named user where the license never allows one', () => {
  const fixture = ledgerWith({ count: 1, named: { changesMax: 0, per: 'month' } });
  const ann = fixture.client('ann', { user: 'ann' });
  ann.checkin(ann.take('cad'));
  fixture.run({ kind: 'name', feature: 'cad', free: 'ann' });
  const denial = shown(fixture, fixture.client('bob').checkout('cad'));
  expect(denial).toMatchObject({ code: 'CHANGES_USED', message: expect.stringContaining('used). The') });
  expect(denial.earliestMs).toBeUndefined();
});
