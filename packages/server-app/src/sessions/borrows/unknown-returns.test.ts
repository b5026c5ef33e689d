import { limits } from '@lic/overload';
import { expect, it } from 'vitest';
import { UnknownReturns } from './unknown-returns.ts';

it('gives each address its own quota, anew when the ledger has forgotten its first return', () => {
  const { unknownPerAddressMax: quota } = limits.borrows;
  let nowMs = 5_000;
  const returns = new UnknownReturns({ monotonic: () => nowMs }, () => 1_000);
  const drain = (address: string): number => {
    let taken = 0;
    while (taken <= quota && returns.take(address)) taken++;
    return taken;
  };
  expect(drain('a')).toBe(quota);
  nowMs += 999;
  expect([drain('a'), drain('b')]).toEqual([0, quota]);
  nowMs += 1;
  expect([drain('a'), drain('b')]).toEqual([quota, 0]);
});
