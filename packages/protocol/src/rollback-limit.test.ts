import { expect, it } from 'vitest';
import { withRollbackLimit } from './rollback-limit.ts';

it.each([
  ['0.9.0', '2.1.0'],
  ['2.0.0', '2.1.0'],
  ['2.1.0', '2.1.0'],
  ['10.0.0', '10.0.0'],
  [undefined, undefined],
])("a leader's oldest release %s becomes %s", (oldestRelease, limited) => {
  expect(withRollbackLimit({ oldestRelease }, '2.1.0')).toEqual({ oldestRelease: limited });
});
