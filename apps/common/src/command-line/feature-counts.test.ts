import { Command } from '@commander-js/extra-typings';
import { expect, it } from 'vitest';
import { type CountOptions, featureCounts } from './feature-counts.ts';
import { collect, withSeatOptions } from './options.ts';
import { seatRequestOf } from './seat-options.ts';

function parsed(line: string): readonly [readonly string[], CountOptions] {
  const command = withSeatOptions(new Command().argument('[features...]').option('--feature <feature>', '', collect));
  const options = command.parse(line.split(' '), { from: 'user' }).opts();
  return [options.feature ?? command.args, options];
}

const countsOf = (line: string): string =>
  featureCounts(...parsed(line))
    .map(({ count, countMin }) => (countMin === undefined ? count : `${countMin}-${count}`))
    .join(' ');

it.each([
  ['--feature a --count 1 --feature b --count 16', '1 16'],
  ['--feature a --count 1 --feature b --count-min 4 --count 16', '1 4-16'],
  ['--count 8 --feature a --count-min 2 --feature b --count-min 4 --feature c', '2-8 4-8 8'],
  ['--feature a --feature b', '1 1'],
  ['--count 3 --feature a --feature b', '3 3'],
  ['--feature a --count 3 --count-min 2 --feature b', '2-3 2-3'],
  ['--feature a --feature b --count 3', '3 3'],
  ['--count 3 --feature a --count 3 --feature b', '3 3'],
  ['--count 1 --feature a --count 2', '2'],
  ['a b --count 2', '2 2'],
])('reads %s as %s', (line, counts) => {
  expect(countsOf(line)).toBe(counts);
});

it.each([
  ['--count 1 --feature a --count 16 --feature b', '--count 1 comes before the first --feature'],
  ['--count-min 1 --feature a --count 2 --feature b --count 3', '--count-min 1 comes before the first --feature'],
  ['--feature a --feature b --count 1 --count 16', '--feature a is not followed by --count'],
  ['--feature a --count 1 --feature b --count 2 --feature c', '--feature c is not followed by --count'],
  ['--feature a --count 1 --count 2 --feature b --count 3', '--feature a is followed by more than one --count'],
  ['--feature a --count 1 --count-min 2 --feature b --count 3', '--count-min 2 must not be greater than --count 1'],
  ['a b --count 1 --count 16', 'one --count and one --count-min, which apply to all features'],
])('refuses %s', (line, message) => {
  expect(() => countsOf(line)).toThrow(
    expect.objectContaining({ code: 'USAGE', message: expect.stringContaining(message) }),
  );
});

it('lists the counts in a request only if they differ', () => {
  const features = ['a', 'b'];
  expect(seatRequestOf(...parsed('--feature a --count 2 --feature b --count 2'))).toEqual({ features, count: 2 });
  expect(seatRequestOf(...parsed('--feature a --count 1 --feature b --count 2'))).toEqual({
    features,
    count: 1,
    counts: [{ count: 1 }, { count: 2 }],
  });
});
