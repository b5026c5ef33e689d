import { expect, it } from 'vitest';
import { AddressRateLimiter } from './address-rate-limiter.ts';
import { limits } from './limits.ts';

const { delayMsMax, addressesMax } = limits.rates;
const { burst, perSecond } = limits.rates.address;

it('delays no other address, and remembers a limited number', () => {
  const limiter = new AddressRateLimiter({ monotonic: () => 0 });
  for (let counted = 0; counted < 2 * perSecond; counted++) limiter.count('flood');
  expect([limiter.reserve('flood'), limiter.reserve('other')]).toEqual([delayMsMax, 0]);
  for (let other = 0; other < addressesMax; other++) limiter.count(String(other));
  expect(limiter.reserve('flood')).toBe(0);
});

it('spreads out connections that wait together', () => {
  const limiter = new AddressRateLimiter({ monotonic: () => 0 });
  for (let counted = 0; counted <= burst; counted++) limiter.count('flood');
  expect([1, 2, 3].map(() => limiter.reserve('flood'))).toEqual([10, 20, 30]);
});
