import { expect, it } from 'vitest';
import { AddressPace, addressPaceLimits } from './address-pace.ts';

const { burst, perSecond, delayMsMax, addressesMax } = addressPaceLimits;

it('delays no other address, and remembers a limited number', () => {
  const pace = new AddressPace({ monotonic: () => 0 });
  for (let counted = 0; counted < 2 * perSecond; counted++) pace.count('flood');
  expect([pace.reserveTurn('flood'), pace.reserveTurn('other')]).toEqual([delayMsMax, 0]);
  for (let other = 0; other < addressesMax; other++) pace.count(String(other));
  expect(pace.reserveTurn('flood')).toBe(0);
});

it('spreads out connections that wait together', () => {
  const pace = new AddressPace({ monotonic: () => 0 });
  for (let counted = 0; counted <= burst; counted++) pace.count('flood');
  expect([1, 2, 3].map(() => pace.reserveTurn('flood'))).toEqual([10, 20, 30]);
});
