import { spread } from '@lic/support/quantiles';
import { expect, it } from 'vitest';
import { comparedCells, ratioCell } from './noise.ts';
import type { Result } from './report.ts';

const row = (unit: string, ...values: number[]): Result => ({ of: 'triad', what: 'x', unit, ...spread(values) });

it('gives a common letter to exactly those figures whose ranges overlap', () => {
  expect(comparedCells([row('ms', 1, 2, 4), row('ms', 3, 5, 7), row('ms', 6, 8, 9), row('ms', 10, 11, 12)])).toEqual([
    '2 ms (1–4)ᵃ',
    '5 ms (3–7)ᵃᵇ',
    '8 ms (6–9)ᵇ',
    '11 ms (10–12)',
  ]);
});

it('shows no order among single measurements that may differ by chance', () => {
  expect(comparedCells([row('/s', 20_570), row('/s', 32_100), row('/s', 402)])).toEqual([
    '≈21,000–32,000 /sᵃ',
    '≈21,000–32,000 /sᵃ',
    '≈400 /s',
  ]);
});

it('tells two medians of many samples apart although one sample is an outlier', () => {
  const sampled = (samples: number[]): Result => ({ ...row('ms', ...samples), samples });
  const fast = Array.from({ length: 20 }, (_, at) => 50 + at);
  const slow = [55, ...fast.map((ms) => ms + 100)];
  expect(comparedCells([sampled(fast), sampled(slow)])).toEqual(['60 ms (50–69)', '159 ms (55–169)']);
});

it('shows a ratio as a difference only if all rounds agree on its direction', () => {
  expect(ratioCell(row('', 0.9, 0.95, 1.1))).toBe('within the noise (0.9–1.1)');
  expect(ratioCell(row('', 1.1, 1.2, 1.3))).toBe('1.2 (1.1–1.3)');
});
