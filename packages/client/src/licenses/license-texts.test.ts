import fc from 'fast-check';
import { expect, test } from 'vitest';
import { fileLicensesMax, licensesIn, oneLicenseIn } from './license-texts.ts';

test('each license is found in any prose, and keeps its line', () => {
  const prose = fc.stringMatching(/^([a-z"}\\ \n]|\{x){0,20}$/);
  const license = fc.record({ lic: fc.jsonValue({ maxDepth: 2 }) }).map((value) => JSON.stringify(value));
  const property = fc.property(prose, license, prose, license, (before, first, between, second) => {
    const found = licensesIn(before + first + between + second + before);
    expect(found.map((text) => text.trim())).toEqual([first, second]);
    expect(found[1]?.split('\n')).toHaveLength((before + between).split('\n').length);
  });
  fc.assert(property, { seed: 1 });
});

test('too many licenses are refused', () => {
  expect(licensesIn('{""}'.repeat(fileLicensesMax))).toHaveLength(fileLicensesMax);
  expect(() => licensesIn('{""}'.repeat(fileLicensesMax + 1))).toThrow('more than');
  expect(() => JSON.parse(oneLicenseIn('{"a":1} and {"a":2}'))).toThrow(SyntaxError);
});
