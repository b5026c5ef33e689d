import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import { LedgerFixture, sessionId, startMs } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const borrow = { longestSeconds: 30 * 86_400, countMax: 5 };
const cad = { name: 'cad', count: 5, borrow };
const stepMs = 25 * dayMs;
const { borrowMarginMs } = ledgerLimits;

function lend(fixture: LedgerFixture, user: string, days: number): void {
  const request = { borrow: sessionId(user), untilMs: fixture.atMs + days * dayMs };
  expect(fixture.client(`${user}${fixture.index}`, { user }).borrow('cad', request).kind).toBe('borrowed');
}

/** A step ends the borrows of these users, which were made for that many days. */
function lapsed(days: Readonly<Record<string, number>>, feature = cad): LedgerFixture {
  const fixture = new LedgerFixture([feature]);
  fixture.pass(dayMs);
  for (const [user, count] of Object.entries(days)) lend(fixture, user, count);
  fixture.step(stepMs, 'agreed');
  return fixture;
}

async function remembered({ ledger }: LedgerFixture): Promise<string[]> {
  const state = await readSnapshot(ledger.snapshot());
  return [...state.lapsedBorrows.walk()].map(({ user }) => user);
}

const borrowers = ({ ledger }: LedgerFixture): string[] => [...ledger.grants()].map(({ user }) => user);

it('remembers a borrow until its seats would be free without the step', async () => {
  const fixture = lapsed({ ann: 2, bob: 7 });
  fixture.pass(2 * dayMs + borrowMarginMs - 1);
  expect(await remembered(fixture)).toEqual(['ann', 'bob']);
  fixture.pass(1);
  expect(await remembered(fixture)).toEqual(['bob']);
  fixture.reset(stepMs);
  expect([borrowers(fixture), await remembered(fixture)]).toEqual([['bob'], []]);
  await expectRestoredServersAgree(fixture);
});

it('does not remember a borrow that was made after the step, or that has run its time since', async () => {
  const fixture = new LedgerFixture([cad]);
  lend(fixture, 'ann', 1);
  fixture.step(60_000, 'agreed');
  lend(fixture, 'bob', 1);
  fixture.pass(dayMs + borrowMarginMs);
  expect([borrowers(fixture), await remembered(fixture)]).toEqual([[], []]);
});

it('forgets the borrow that ends first if there are too many', () => {
  lowerLimits({ lapsedBorrowsMax: 2 });
  const fixture = lapsed({ ann: 1, bob: 2, cem: 3 });
  fixture.reset(stepMs);
  expect(borrowers(fixture)).toEqual(['bob', 'cem']);
});

it('counts a borrow again only once a reset reaches the time in which it takes seats', () => {
  const fixture = lapsed({ ann: 7 });
  const freeMs = startMs + 8 * dayMs + borrowMarginMs;
  fixture.reset(fixture.atMs - freeMs);
  expect(borrowers(fixture)).toEqual([]);
  fixture.reset(1);
  expect(borrowers(fixture)).toEqual(['ann']);
});

it('counts a borrow once if its id was used again, also if both have lapsed', async () => {
  const fixture = lapsed({ ann: 7 });
  fixture.pass(dayMs);
  lend(fixture, 'ann', 7);
  fixture.step(stepMs, 'agreed');
  expect(await remembered(fixture)).toEqual(['ann']);
  fixture.pass(dayMs);
  lend(fixture, 'ann', 7);
  fixture.reset(2 * stepMs);
  expect(borrowers(fixture)).toEqual(['ann']);
});

it('drops a borrow whose feature is no longer licensed', () => {
  const fixture = lapsed({ ann: 7 });
  fixture.install([{ name: 'other', count: 1 }]);
  expect([fixture.reset(stepMs).reply, borrowers(fixture)]).toEqual([{ kind: 'ok' }, []]);
});

it('sends the return of a lapsed borrow through the log only once', () => {
  const fixture = new LedgerFixture([cad]);
  const command = { kind: 'return', borrow: sessionId('ann') } as const;
  lend(fixture, 'ann', 7);
  fixture.step(stepMs, 'agreed');
  const replyWithoutLog = () => fixture.ledger.replyWithoutEffect({ ...command, at: fixture.atMs });
  expect(replyWithoutLog()).toBeUndefined();
  fixture.run(command);
  expect(replyWithoutLog()).toEqual({ kind: 'ok' });
});

it.each([
  ['frees the seat', borrow, []],
  ['that the license limits keeps the seat', { ...borrow, returnsMax: 0 }, ['ann']],
])('a return after a provisional step past the expiry %s', (_, terms, expected) => {
  const fixture = new LedgerFixture([{ ...cad, borrow: terms }]);
  lend(fixture, 'ann', 7);
  fixture.step(stepMs, 'start');
  expect(fixture.reply({ kind: 'return', borrow: sessionId('ann') })).toEqual({ kind: 'ok' });
  expect(borrowers(fixture)).toEqual(expected);
});

it('forgets only a limited number of borrows in one command', async () => {
  const fixture = lapsed({ ann: 1, bob: 2, cem: 3 });
  lowerLimits({ endsPerCommandMax: 2 });
  fixture.pass(4 * dayMs);
  expect(await remembered(fixture)).toEqual(['cem']);
});

it('counts the time that a borrow had run before the step', async () => {
  const fixture = new LedgerFixture([cad]);
  lend(fixture, 'ann', 3);
  fixture.pass(2 * dayMs);
  fixture.step(stepMs, 'agreed');
  fixture.pass(dayMs + borrowMarginMs - 1);
  expect(await remembered(fixture)).toEqual(['ann']);
  fixture.pass(1);
  expect(await remembered(fixture)).toEqual([]);
});

it('forgets no borrow for the sake of one that has run its time', () => {
  lowerLimits({ lapsedBorrowsMax: 1 });
  const fixture = lapsed({ ann: 7 });
  lend(fixture, 'bob', 1);
  fixture.step(60_000, 'agreed');
  fixture.pass(dayMs + borrowMarginMs);
  fixture.reset(stepMs + 60_000);
  expect(borrowers(fixture)).toEqual(['ann']);
});

it('neither previews nor records a borrow whose seats are free at the time that a reset reaches', () => {
  const fixture = lapsed({ ann: 7 });
  const toMs = startMs + 8 * dayMs + borrowMarginMs;
  expect(fixture.ledger.previewTimeReset({ toMs })).toMatchObject({ toMs, borrows: 0 });
  expect(fixture.reset(fixture.atMs - toMs).events.map(({ kind }) => kind)).toEqual(['timeReset', 'incident']);
});

it('answers a repeated return without the log, also if the license keeps the lapsed borrow', async () => {
  const fixture = new LedgerFixture([{ ...cad, borrow: { ...borrow, returnsMax: 0 } }]);
  const command = { kind: 'return', borrow: sessionId('ann') } as const;
  lend(fixture, 'ann', 7);
  fixture.step(stepMs, 'agreed');
  fixture.run(command);
  expect(await remembered(fixture)).toEqual(['ann']);
  expect(fixture.ledger.replyWithoutEffect({ ...command, at: fixture.atMs })).toEqual({ kind: 'ok' });
});
