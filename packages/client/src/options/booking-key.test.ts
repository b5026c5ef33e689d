import { afterEach, expect, it, vi } from 'vitest';
import { shownKey } from './booking-key.ts';
import { checkedLogger } from './client-logger.ts';

const key = 'q0V3mJx1T8uYw5cN2rLk7A';
const silent = checkedLogger(undefined);

afterEach(() => vi.unstubAllEnvs());

it('takes the key from the option, else from the environment', () => {
  vi.stubEnv('LIC_BOOKING', key);
  const other = '-'.repeat(22);
  expect(([undefined, other, false] as const).map((option) => shownKey(option, silent))).toEqual([
    key,
    other,
    undefined,
  ]);
});

it('ignores a malformed variable and refuses a malformed option, and shows neither', () => {
  vi.stubEnv('LIC_BOOKING', `${key}\n`);
  const warn = vi.fn<typeof silent.warn>();
  expect(shownKey(undefined, { ...silent, warn })).toBeUndefined();
  expect(warn.mock.calls).toEqual([[expect.not.stringContaining(key)]]);
  const refusal = { code: 'INVALID_ARGUMENT', message: expect.not.stringContaining(key) };
  expect(() => shownKey(`${key}=`, silent)).toThrow(expect.objectContaining(refusal));
});
