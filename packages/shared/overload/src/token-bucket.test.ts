import { expect, it } from 'vitest';
import { TokenBucket } from './token-bucket.ts';

const rate = { perSecond: 10, burst: 2 };

it('allows a burst, then the rate, and one more after a refund', () => {
  const bucket = new TokenBucket(rate);
  expect([0, 0, 0, 99, 100, 100].map((nowMs) => bucket.take(nowMs))).toEqual([true, true, false, false, true, false]);
  bucket.refund();
  expect(bucket.take(100)).toBe(true);
});

it('goes into debt for a limited time', () => {
  const bucket = new TokenBucket(rate);
  bucket.charge(0, 5, 1_000);
  expect(bucket.repaidAtMs).toBe(300);
  bucket.charge(0, 500, 1_000);
  expect(bucket.repaidAtMs).toBe(1_000);
});
