import { expect, it } from 'vitest';
import { awaitsReport, newsMsMax, planAfterFailedBackup, planAfterTrial, planStep } from './plan-move.ts';

const failure = (code: string) => ({ code, message: 'It has failed.' });
const hosted = { addresses: [], access: { id: 'id', secret: 'secret' }, serverKey: '', license: '', vendorKey: '' };
const issued = { customer: 'example', license: '', vendorKey: '', isFirst: false };
const answers = {
  waiting: { state: 'waiting', message: '' },
  accepted: { state: 'accepted', message: '', moveId: 'present', hosted },
  signed: { state: 'signed', message: '', moveId: 'present', issued },
} as const;

it.each([
  [{ role: 'admin' }, 0, 'register'],
  [{ role: 'operator' }, 0, 'lesserRole'],
  [failure('UNAUTHORIZED'), 0, 'unknownSecret'],
  [failure('DIAL_REFUSED'), 0, 'unreachable'],
  [failure('SERVER_NOT_TRUSTED'), 0, 'unreachable'],
  [failure('ACCESS_REFUSED'), newsMsMax - 1, 'tryAgain'],
  [failure('ACCESS_REFUSED'), newsMsMax, 'unreachable'],
])('judges a trial that ends with %j after %i ms: %s', (outcome, waitedMs, kind) => {
  expect(planAfterTrial(outcome, waitedMs).kind).toBe(kind);
});

it('waits a limited time for the service to hear of an admin whom the hosted server has confirmed', () => {
  const confirmed = { rank: 1, confirmedAtMs: 0 };
  expect(awaitsReport('FORBIDDEN', confirmed, newsMsMax - 1)).toBe(true);
  expect(awaitsReport('FORBIDDEN', confirmed, newsMsMax)).toBe(false);
  expect(awaitsReport('NEEDS_CLERK', confirmed, 0)).toBe(false);
  expect(awaitsReport('FORBIDDEN', { rank: 1 }, 0)).toBe(false);
});

it.each([
  ['waiting', { rank: 1 }, 'wait'],
  ['accepted', { rank: 2 }, 'wait'],
  ['accepted', { rank: 1 }, 'takeBackup'],
  ['accepted', { rank: 1, backupOf: 'called off' }, 'takeBackup'],
  ['accepted', { rank: 1, backupOf: 'present' }, 'wake'],
  ['signed', { rank: 2 }, 'arrive'],
] as const)('plans the step in the state %s for %j: %s', (state, progress, kind) => {
  expect(planStep(answers[state], progress).kind).toBe(kind);
});

it('repeats a backup unless its failure lasts', () => {
  const codes = ['ACCESS_REFUSED', 'DIAL_REFUSED', 'ENOSPC'];
  expect(codes.map(planAfterFailedBackup)).toEqual(['awaitClosing', 'tryAgain', 'giveUp']);
});
