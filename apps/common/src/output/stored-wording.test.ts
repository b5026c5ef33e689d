// The sentences are copied from the commits of the releases. Never reword them.
import { expect, it } from 'vitest';
import { countsUnits, readHoldComment, readLicenseRule, splitQueueAdvice } from './stored-wording.ts';

it.each([
  ['0.0.0 to 0.9.0', '3 units of "pages" were asked for, 2 are licensed.'],
  ['1.0.0', 'Requested 3 units of "pages", but the license allows 2.'],
])('recognizes units in the wording of %s: %s', (_releases, sentence) => {
  expect([countsUnits(sentence), countsUnits('30 seats permanently')]).toEqual([true, false]);
});

it.each([
  ['Held after a refusal on node1: No. (MAX_REACHED)', { mark: 'Held', host: 'node1' }],
  ['Released after a refusal on node1', { mark: 'Released', host: 'node1' }],
  ['Waiting for seats', undefined],
])('reads the job comment of 0.4.0 to 1.0.0: %s', (comment, hold) => {
  expect(readHoldComment(comment)).toEqual(hold);
});

it.each([
  ['0.0.0 to 0.9.0', 'Too few seats are free for this checkout.', 'or ask one of the holders to check in.'],
  ['0.1.0 to 0.9.0', 'Too few seats are free for this checkout.', 'or ask the administrator, who can see the holders.'],
  ['1.0.0', 'Not enough seats are available.', 'or ask one of the holders to check in.'],
  ['1.0.0', 'Not enough seats are available.', 'or ask the administrator, who can see the holders.'],
])('splits off the advice to wait of %s: %s %s', (_releases, explanation, alternative) => {
  const facts = '2 of 2 seats of "cad" are in use.';
  expect(splitQueueAdvice(`${facts} ${explanation} Wait in the queue, ${alternative}`)).toEqual({ facts, alternative });
});

it.each([
  ['count', '1.0: 1 and 1 of overdraft', { numbers: [1, 1], isAbsent: false }],
  ['borrow', '1.0: none', { isAbsent: true }],
  ['named', '1.0: 1 users, 0 changes a month', { numbers: [1, 0], lastWord: 'month' }],
  ['expiresAt', '1.0: to 2026-02-02T00:00:00.000Z', { lastWord: '2026-02-02T00:00:00.000Z' }],
])('reads the stored rule for %s: %s', (field, text, term) => {
  const rule = readLicenseRule({ source: 'license', where: `features[cad].${field}`, text });
  expect(rule).toMatchObject({ field, terms: [{ feature: 'cad', version: '1.0', ...term }], isCut: false });
});
