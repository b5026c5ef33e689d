import type { UsageLine } from '@lic/core';
import { expect, it } from 'vitest';
import { shownMax, UnsharedRecords } from './unshared-records.ts';

function listsOf(...records: readonly object[]) {
  const unshared = new UnsharedRecords((file) => file);
  for (const [at, record] of records.entries()) unshared.add({ n: at + 1, at: 'noon', ...record } as UsageLine);
  return unshared.lists();
}

const seats = { user: 'ann', host: 'desk', feature: 'cad', version: '1.0', count: 2 };

it('leaves out borrows that have ended, and units that were given back', () => {
  const { borrows, consumed } = listsOf(
    { kind: 'borrowed', grant: 'b1', until: 'Monday', ...seats },
    { kind: 'borrowed', grant: 'b2', until: 'Friday', ...seats },
    { kind: 'borrowEnded', grant: 'b1', ...seats },
    { kind: 'consumed', ...seats, count: 7 },
    { kind: 'unconsumed', ...seats },
  );
  expect(borrows).toEqual({ count: 1, first: ['ann on desk: 2 of cad 1.0, until Friday'] });
  expect(consumed).toEqual({ count: 1, first: ['cad 1.0: 5'] });
});

it('lists no feature whose units were all given back', () => {
  const { consumed } = listsOf({ kind: 'consumed', ...seats }, { kind: 'unconsumed', ...seats });
  expect(consumed).toEqual({ count: 0, first: [] });
});

it('counts all entries, and shows only the first', () => {
  const many = Array.from({ length: 1_000 }, (_, at) => [
    { kind: 'borrowed', grant: `b${at}`, until: 'Monday', ...seats },
    { kind: 'borrowEnded', grant: `earlier${at}`, reason: 'returned', ...seats },
    { kind: 'borrowEnded', grant: `expired${at}`, reason: 'expired', ...seats },
    { kind: 'consumed', ...seats, feature: `f${at}` },
    { kind: 'unconsumed', ...seats, request: `r${at}` },
    { kind: 'license', files: ['one'] },
    { kind: 'policy' },
    { kind: 'administrator', name: `a${at}` },
    { kind: 'personalKey', user: `u${at}`, change: 'added' },
  ]);
  for (const { count, first } of Object.values(listsOf(...many.flat())))
    expect([count, first.length]).toEqual([1_000, shownMax]);
});

it('tells a removed administrator from one who was given a role', () => {
  const { administrators } = listsOf(
    { kind: 'administrator', name: 'ann', role: 'viewer' },
    { kind: 'administrator', name: 'bob' },
  );
  expect(administrators.first).toEqual([
    'ann was given the role viewer (record 1, noon)',
    'bob was removed (record 2, noon)',
  ]);
});

it.each([
  [shownMax, 'x, x (record'],
  [shownMax + 1, 'x, x and 1 more (record'],
])('shows the first of %d licenses, and counts the rest', (length, text) => {
  const { licenses } = listsOf({ kind: 'license', files: Array.from({ length }, () => 'x') });
  expect(licenses.first).toEqual([expect.stringContaining(text)]);
});

it('lists the return of a borrow only if the other instance knows the borrow', () => {
  const { returned } = listsOf(
    { kind: 'borrowed', grant: 'b3', until: 'Monday', ...seats },
    { kind: 'borrowEnded', grant: 'b1', reason: 'returned', ...seats },
    { kind: 'borrowEnded', grant: 'b2', reason: 'expired', ...seats },
    { kind: 'borrowEnded', grant: 'b3', reason: 'returned', ...seats },
  );
  expect(returned).toEqual({ count: 1, first: [expect.stringContaining('`lic return b1`')] });
});
