import { expect, it } from 'vitest';
import { oldestReleaseFor } from './ledger-versions.ts';

it.each([
  [0, undefined],
  [14, '1.1.0'],
  [15, '1.1.0'],
  [16, '2.0.0'],
])('servers at ledger version %i can be rolled back as far as %s', (version, release) => {
  expect(oldestReleaseFor(version)).toBe(release);
});
