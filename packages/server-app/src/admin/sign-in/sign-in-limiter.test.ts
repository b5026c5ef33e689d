import { limits } from '@lic/overload';
import { expect, it } from 'vitest';
import { SignInLimiter } from './sign-in-limiter.ts';

it('limits the requests that wait for a slow provider, and leaves room for other addresses', async () => {
  const limiter = new SignInLimiter({ monotonic: () => 0 });
  for (let n = 0; n < limits.signIns.pending.perKeyMax; n++) void limiter.admit('a', () => new Promise(() => {}));
  await expect(limiter.admit('a', async () => 'done')).rejects.toMatchObject({ code: 'BUSY' });
  expect(await limiter.admit('b', async () => 'done')).toBe('done');
});
