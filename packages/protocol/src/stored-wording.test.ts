// The sentences are copied from the commits of the releases. Never reword them.
import { expect, test } from 'vitest';
import { isDefaultReason } from './stored-wording.ts';

test('the stored default reasons are recognized', () => {
  const reasons = ['revoked by an administrator', 'removed by an administrator', 'left the company'];
  expect(reasons.map(isDefaultReason)).toEqual([true, true, false]);
});
