import { expect, it } from 'vitest';
import { networkOf } from './network-of.ts';

it('finds the /64 wherever an address leaves out zeros', () => {
  for (let zeros = 0; zeros < 2 ** 7; zeros++) {
    const groups = ['2001', ...Array.from({ length: 7 }, (_, at) => (zeros & (1 << at) ? '0' : `a${at}`))];
    const address = new URL(`http://[${groups.join(':')}]`).hostname.slice(1, -1);
    expect(networkOf(address), address).toBe(`${groups.slice(0, 4).join(':')}::/64`);
  }
});

it.for(['192.0.2.1', '::ffff:192.0.2.1', '64:ff9b::c000:201', '::1', ''])('counts %j by itself', (address) => {
  expect(networkOf(address)).toBe(address);
});
