import { seededRandom } from '@lic/runtime/internal/virtual';
import { expect, it } from 'vitest';
import { checkGrowth, type Series } from './growth.ts';

const megabyte = 1e6;
const random = seededRandom('growth');
/** About twenty minutes, sampled every ten seconds. */
const seen = (valueAt: (at: number) => number): readonly number[] =>
  Array.from({ length: 120 }, (_, at) => valueAt(at) + random.float() * megabyte);
const heap = (values: readonly number[]): Series => ({
  what: 'heap',
  unit: 'bytes',
  values,
  shareMax: 0.1,
  slack: 2 * megabyte,
});

it.each([
  ['stays', seen(() => 60 * megabyte)],
  ['is filled and compacted again and again', seen((at) => (20 + 3 * (at % 7)) * megabyte)],
  ['is large at times, as while clients come back', seen((at) => (at % 30 < 6 ? 200 : 60) * megabyte)],
  ['shrinks', seen((at) => (200 - at) * megabyte)],
])('accepts a value that %s', (_, values) => {
  expect(checkGrowth(heap(values))).toBeUndefined();
});

it.each([
  ['leaks all the time', seen((at) => (60 + 0.2 * at) * megabyte)],
  ['leaks, and is compacted now and then', seen((at) => (20 + 3 * (at % 7) + 0.2 * at) * megabyte)],
  ['steps up with each fault', seen((at) => (60 + 5 * Math.floor(at / 20)) * megabyte)],
])('reports a value that %s', (_, values) => {
  expect(checkGrowth(heap(values))).toMatch(
    /^heap grows without bound: [\d.]+ MB in the first half, [\d.]+ MB in the second/,
  );
});

it('reports nothing from too few values', () => {
  expect(checkGrowth(heap([1, 1, 1]))).toMatch(/seen 3 times, and 8 are needed/);
});
