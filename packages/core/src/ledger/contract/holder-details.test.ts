import { expect, it } from 'vitest';
import { holderDetailsOf } from './holder-details.ts';

it('has only the details that a holder has', () => {
  const details = { project: 'bridge', via: 'web', label: 'job-1' };
  expect(holderDetailsOf(details)).toStrictEqual(details);
  expect(holderDetailsOf({})).toStrictEqual({});
});
