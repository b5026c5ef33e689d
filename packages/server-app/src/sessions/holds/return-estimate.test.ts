import { expect, it } from 'vitest';
import { ReturnEstimate } from './return-estimate.ts';

/** A term that begins with these sessions. Each client takes 10 ms. */
function termWith(sessions: number) {
  const facts = { nowMs: 100_000, sessions };
  const table = { settled: 0, returnMsWith: (absent: number): number => 10 * (table.settled + absent) };
  const runtime = { monotonic: () => facts.nowMs };
  const estimate = new ReturnEstimate({ runtime, ledger: { summary: () => facts }, table, leaseMs: 60_000 });
  return { facts, table, estimate };
}

it.each([
  [49, {}],
  [50, { spreadOverMs: 1_500 }],
  [499, { spreadOverMs: 14_970 }],
  [500, { returnOverMs: 5_000, spreadOverMs: 15_000 }],
])('announces for %i sessions: %o', (sessions, times) => {
  expect(termWith(sessions).estimate.times).toStrictEqual(times);
});

it('does not count the sessions that clients abandon during the term', () => {
  const { facts, estimate } = termWith(10);
  facts.sessions = 10_000;
  expect(estimate.times).toStrictEqual({});
});

it('awaits holders until all are back, or for their spread and half a lease', () => {
  const { facts, table, estimate } = termWith(100);
  table.settled = 100;
  expect(estimate.isAwaitingHolders).toBe(false);
  table.settled = 99;
  facts.nowMs += 32_999;
  expect(estimate.isAwaitingHolders).toBe(true);
  facts.nowMs += 1;
  expect(estimate.isAwaitingHolders).toBe(false);
});

it('awaits no holders that are too few to delay their return', () => {
  expect(termWith(49).estimate.isAwaitingHolders).toBe(false);
});
