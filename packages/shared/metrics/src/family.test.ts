import { expect, it } from 'vitest';
import { type Family, Histogram, single, writeFamilies } from './index.ts';

function linesOf(family: Family<void>) {
  const writer = writeFamilies([family], undefined);
  let step = writer.next();
  while (!step.done) step = writer.next();
  return step.value.trimEnd().split('\n');
}

it('writes a name that ends in _total as a counter', () => {
  expect(linesOf(single('checkouts_total', 'Checkouts.', () => 3))).toEqual([
    '# HELP checkouts_total Checkouts.',
    '# TYPE checkouts_total counter',
    'checkouts_total 3',
  ]);
});

it('escapes label values, and leaves out a series without a value', () => {
  const samples = () => [[true, 'a"b\\c\nd'] as const, [undefined, 'absent'] as const];
  expect(linesOf({ name: 'up', help: 'Up.', labels: ['server'], samples }).slice(1)).toEqual([
    '# TYPE up gauge',
    'up{server="a\\"b\\\\c\\nd"} 1',
  ]);
});

it('writes the buckets of a histogram cumulatively', () => {
  const histogram = new Histogram([1, 2]);
  for (const seconds of [1, 1.5, 4]) histogram.observe(seconds);
  expect(linesOf({ ...single('wait', 'Waits.', () => histogram), type: 'histogram' }).slice(2)).toEqual([
    'wait_bucket{le="1"} 1',
    'wait_bucket{le="2"} 2',
    'wait_bucket{le="+Inf"} 3',
    'wait_sum 6.5',
    'wait_count 3',
  ]);
});
