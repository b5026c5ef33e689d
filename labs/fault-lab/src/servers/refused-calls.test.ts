import { isTransient } from '@lic/runtime/internal/system-errors';
import { expect, it } from 'vitest';
import { transientErrors } from './refused-calls.ts';

it.each(transientErrors)('%s is temporary, so servers must recover from it', (code) => {
  expect(isTransient(Object.assign(new Error(code), { code }))).toBe(true);
});
