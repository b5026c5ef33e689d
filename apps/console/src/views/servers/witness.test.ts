import { expect, it } from 'vitest';
import { mayBeWitness } from './witness.ts';

it.each([
  { drained: [false, false, true], rank: 3, expected: true },
  { drained: [true, false, false], rank: 1, expected: false },
  { drained: [false, true, false], rank: 2, expected: false },
  { drained: [false, true, true], rank: 3, expected: false },
  { drained: [true], rank: 1, expected: false },
])('with the drains $drained, rank $rank may be a witness: $expected', ({ drained, rank, expected }) => {
  const servers = drained.map((one, at) => ({ rank: at + 1, drained: one }));
  expect(mayBeWitness(rank, servers)).toBe(expected);
});
