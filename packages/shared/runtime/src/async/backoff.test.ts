import { expect, it } from 'vitest';
import { backoff, backoffAfter } from './backoff.ts';

const range = { min: 500, max: 3_000 };
const series = [500, 1_000, 2_000, 3_000, 3_000];

it('doubles with each retry, from the minimum to the maximum', () => {
  expect([0, 1, 2, 3, 4].map((retries) => backoff(retries, range))).toEqual(series);
});

it('stays at the maximum when the power of two overflows', () => {
  expect(backoff(5_000, range)).toBe(3_000);
});

it('gives the same series from the last pause', () => {
  expect([0, ...series.slice(0, -1)].map((last) => backoffAfter(last, range))).toEqual(series);
});

it('doubles a last pause that jitter has shortened, but stays above the minimum', () => {
  expect(backoffAfter(400, range)).toBe(800);
  expect(backoffAfter(200, range)).toBe(500);
});

it('prefers the maximum to a larger minimum', () => {
  expect(backoff(0, { min: 10, max: 5 })).toBe(5);
  expect(backoffAfter(0, { min: 10, max: 5 })).toBe(5);
});
