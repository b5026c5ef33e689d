import type { GrantView, LedgerCommand, LedgerEvent } from '@lic/core';
import { expect, it } from 'vitest';
import { StepChecks } from './step-checks.ts';

const borrow = { id: 'b1', user: 'ann', host: 'h', feature: 'cad', count: 1, untilMs: 5_000_000 } as GrantView;
const expired: LedgerEvent = { kind: 'borrowEnded', grant: borrow, reason: 'expired' };
const revived: LedgerEvent = { kind: 'borrowed', grant: borrow };
const reset: LedgerEvent = { kind: 'timeReset', fromMs: 0, step: 7 };
const incident: LedgerEvent = { kind: 'incident', code: 'TIME_RESET', text: '' };

type Entry = readonly [command: LedgerCommand, timeMs: number, ...events: LedgerEvent[]];
const tick = (at: number, ...events: LedgerEvent[]): Entry => [{ kind: 'tick', at }, at, ...events];
const resetTo = (toMs: number, ...events: LedgerEvent[]): Entry => [
  { kind: 'resetTime', at: 0, toMs },
  toMs,
  ...events,
];

/** The guarantees that entries break, after a start whose step went from 1 000 to 9 000 seconds. */
function brokenBy(entries: readonly Entry[]): readonly string[] {
  const broken: string[] = [];
  const checks = new StepChecks((promise) => void broken.push(promise));
  const clock = { kind: 'clock', ranMs: 0, step: 'start' } as const;
  const start: Entry = [{ ...clock, at: 9_000_000 }, 9_000_000, { ...clock, fromMs: 1_000_000 }];
  for (const [command, timeMs, ...events] of [tick(1_000_000), start, ...entries])
    checks.check(command, { reply: { kind: 'ok' }, events, lines: [{ n: 7, line: '' }] }, timeMs, 1);
  return broken;
}

it.each([
  ['a correct reset', [tick(9_600_000, expired), resetTo(1_600_000, reset, incident, revived)], []],
  ['an end by a provisional step', [tick(9_599_999, expired)], ['I7']],
  ['a reset that takes back running time', [tick(9_600_000), resetTo(1_599_999, reset, incident)], ['I7']],
  ['a reset without an incident', [resetTo(1_000_000, reset)], ['I7']],
  ['a borrow that a reset makes up', [resetTo(1_000_000, reset, incident, revived)], ['I2']],
])('judges %s', (_, entries, broken) => {
  expect(brokenBy(entries)).toEqual(broken);
});
