import { denialCodes } from '@lic/core/internal/ledger';
import { expect, it } from 'vitest';
import { denialLines, withWaitHint } from './denial.ts';

it('lists the holders whose names are shown, and no masked ones', () => {
  const holders = [
    { user: 'ann', host: 'ws1', count: 1, sinceMs: 0 },
    { user: '***', host: '***', count: 1, sinceMs: 0 },
  ];
  expect(denialLines({ holders }, 5_000)).toEqual(['ann@ws1 has held 1 seat for 5 s']);
});

it.each([
  ['features[merge].count', '12.0: 5', 'License limit: 5 seats of merge 12.0'],
  [
    'features[merge].count',
    '12.0: 1 and 2 of overdraft, credits 1.0: 30 ...',
    'License limit: 1 seat of merge 12.0, plus an overdraft of 2; credits 1.0 has a count of 30; ...',
  ],
  [
    'features[merge].named.changesMax',
    '12.0: 1 users, 2 changes a month, 11.0: for all',
    'License terms: merge 12.0 allows 1 named user and 2 reassignments per month; merge 11.0 has floating seats',
  ],
  [
    'features[merge].borrow.countMax',
    '1: 2 for 60 s',
    'License terms: 2 seats of merge 1 can be borrowed for up to 60 s',
  ],
  [
    'features[merge].expiresAt',
    '1: to 2026-02-02T00:00:00.000Z',
    'License terms: merge 1 is valid until 2026-02-02T00:00:00.000Z',
  ],
  ['features[merge].version', '11.0, 12.0', 'Licensed versions: 11.0, 12.0'],
  ['features[].name', 'compare, merge', 'Licensed features: compare, merge'],
])('puts the license rule %s = %s into words', (where, text, line) => {
  expect(denialLines({ feature: 'merge', rule: { source: 'license', where, text } }, 0)).toEqual([line]);
});

it("shows a policy's line and a server's limit, but not a state that the message describes", () => {
  const rules = [
    { source: 'policy', where: 'line 3', text: 'merge: exclude user ann' },
    { source: 'server', where: 'sessionsMax', text: '1000000' },
    { source: 'server', where: 'stateHash', text: 'the same on all servers' },
  ] as const;
  expect(rules.flatMap((rule) => denialLines({ rule }, 0))).toEqual([
    'Policy line 3: merge: exclude user ann',
    'Server limit: 1000000 (sessionsMax)',
  ]);
});

it('turns the advice to wait into a hint that shows the option', () => {
  const message = '5 of 5 seats of "merge" are in use.';
  expect(withWaitHint(`${message} ${denialCodes.NO_SEATS.explanation}`)).toEqual({
    message,
    hint: 'Hint: wait in the queue with --wait SECONDS, or ask one of the holders to check in.',
  });
  expect(withWaitHint(message)).toEqual({ message });
});
