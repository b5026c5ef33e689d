import { parseUsageLine } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { consumptionLimits, countedIn, firstConsumptions } from './first-consumptions.ts';

const { repeatMs } = consumptionLimits;
const consumed = { kind: 'consumed', feature: 'render', version: '1.0', count: 2, user: 'ann', host: 'desk', left: 9 };
const forkMs = Date.UTC(2026, 5, 1);
const lineAt = (atMs: number, changes = {}) =>
  JSON.stringify({ n: 1, at: new Date(forkMs + atMs).toISOString(), hash: '0'.repeat(64), ...consumed, ...changes });

function matches(theirs: readonly string[], own: readonly string[]): boolean[] {
  return own.flatMap((line) => parseUsageLine(line) ?? []).map(countedIn(firstConsumptions(theirs)));
}

it('matches each consumption of the other instance once', () => {
  expect(matches([lineAt(0)], [lineAt(1_000, { left: 3 }), lineAt(2_000)])).toEqual([true, false]);
});

it.each([{ user: 'bob' }, { host: 'laptop' }, { feature: 'mesh' }, { version: '2.0' }, { count: 3 }])(
  'does not match a consumption with %j',
  (changes) => {
    expect(matches([lineAt(0)], [lineAt(0, changes)])).toEqual([false]);
  },
);

it('matches only within the time in which a client repeats a request, and only at the fork', () => {
  expect(matches([lineAt(0)], [lineAt(repeatMs + 1), lineAt(repeatMs)])).toEqual([false, true]);
  expect(matches([lineAt(0, { user: 'bob' }), lineAt(repeatMs + 1)], [lineAt(repeatMs + 1)])).toEqual([false]);
  expect(matches([lineAt(0, { user: 'bob' }), lineAt(repeatMs)], [lineAt(repeatMs)])).toEqual([true]);
});

it('does not take a grant for a consumption, on either side', () => {
  const granted = lineAt(0, { kind: 'granted' });
  expect(matches([granted], [lineAt(0)])).toEqual([false]);
  expect(matches([lineAt(0)], [granted, lineAt(0)])).toEqual([false, true]);
});

it('matches nothing if the other instance has no record of its own', () => {
  expect(matches([], [lineAt(0)])).toEqual([false]);
});
