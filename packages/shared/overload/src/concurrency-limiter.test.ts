import { expect, it } from 'vitest';
import { ConcurrencyLimiter } from './concurrency-limiter.ts';

it('lowers the limit of each key while half of the total is in use', async () => {
  const limiter = new ConcurrencyLimiter({ allMax: 8, perKeyMax: 3, busyPerKeyMax: 1 }, () => new Error('busy'));
  for (let round = 0; round < 2; round++) {
    const asked = [...'aaaabbcdefg'].map((key) => limiter.admit(key, async () => key).catch(() => '-'));
    expect((await Promise.all(asked)).join('')).toBe('aaa-b-cdef-');
  }
});
