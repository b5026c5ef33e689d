// The ledgers of all releases store these sentences. Never reword them.
import { expect, it } from 'vitest';
import {
  measuredDigits,
  withMaskedHoldersAdvice,
  withMaskedLimitSubject,
  withMaskedRuleSubject,
  withWait,
} from './stored-wording.ts';

const mask = (name: string, by: string | undefined) => `<${by}:${name}>`;

it.each([
  ['cad: reserve user cy 1', 'cad: reserve user <user:cy> 1'],
  ['cad: max group night shift 2', 'cad: max group <group:night shift> 2'],
  ['cad: excludeBorrow user ann', 'cad: excludeBorrow user <user:ann>'],
])('masks the subject of the rule %s', (stored, shown) => {
  expect(withMaskedRuleSubject(stored, mask)).toBe(shown);
});

it('masks the subject of a limit', () => {
  const stored = 'Line 3 of the policy lets user ann have 1 seats of "cad", and 1 are held or waited for.';
  expect(withMaskedLimitSubject(stored, mask)).toBe(stored.replace('ann', '<user:ann>'));
});

it('does not send a client to holders that it does not see', () => {
  const stored = 'Too few seats are free for this checkout. Wait in the queue, or ask one of the holders to check in.';
  expect(withMaskedHoldersAdvice(stored)).toMatch(/queue, or ask the administrator, who can see the holders\.$/);
});

it('replaces the wait until checkouts open', () => {
  expect(withWait('Checkouts open in about 62 s.', '5 s')).toBe('Checkouts open in about 5 s.');
});

it('counts the digits of the first number of a notice', () => {
  expect([measuredDigits('120 denials in 5 min.'), measuredDigits('No number.')]).toEqual([3, undefined]);
});
