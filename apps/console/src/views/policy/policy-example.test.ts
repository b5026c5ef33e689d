import { reviewPolicy } from '@lic/core/internal/policy-text';
import { expect, it } from 'vitest';
import { policyExample } from './policy-example.ts';

it('is a valid policy without warnings', () => {
  expect(reviewPolicy(policyExample).warnings).toEqual([]);
});
