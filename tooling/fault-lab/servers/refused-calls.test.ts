import { isPassing } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { transientErrors } from './refused-calls.ts';

it.each(transientErrors)('%s passes: servers are to go on by themselves behind it', (code) => {
  expect(isPassing(Object.assign(new Error(code), { code }))).toBe(true);
});
