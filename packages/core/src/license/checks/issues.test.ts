import { expect, it } from 'vitest';
import { parseTerms } from '../parse-license.ts';
import { sampleTerms } from '../sample-license.test.data.ts';

const compare = { name: 'compare', version: '12.0', count: 1 };

it.each([
  [10, /features\[9\]\.count: [^\n]*$/],
  [12, /features\[9\]\.count: [^\n]*\n {2}and 2 more$/],
])('the message for %d wrong fields lists ten, and counts the others', (length, end) => {
  const features = Array.from({ length }, () => ({ ...compare, count: 0 }));
  expect(() => parseTerms(sampleTerms({ features }))).toThrow(end);
});

it.each([
  ['a document of another type', [], 'the terms: wrong type: expected an object, got a list of 0'],
  ['a value that JSON does not have', { ...sampleTerms(), vendor: 1n }, 'got a bigint'],
  [
    'a limit on early returns without a period',
    sampleTerms({ features: [{ ...compare, borrow: { countMax: 1, longestSeconds: 60, returnsMax: 1 } }] }),
    'returnsPer: a limit on early returns without a period',
  ],
  [
    'a period without early returns',
    sampleTerms({ features: [{ ...compare, borrow: { countMax: 1, longestSeconds: 60, returnsPer: 'day' } }] }),
    'returnsPer: a period without a number of early returns',
  ],
])('the message explains %s', (_, terms, message) => {
  expect(() => parseTerms(terms)).toThrow(message);
});

it('an undefined field is no issue, even where the field is not allowed', () => {
  const features = [
    { name: 'studio', version: '1', count: 1, suite: [{ name: 'compare', version: '12.0' }] },
    { ...compare, partOf: 'studio', overdraft: undefined },
    { ...compare, name: 'render', metered: 'day', leaseSeconds: undefined },
  ];
  expect(parseTerms({ ...sampleTerms(), features }).features).toEqual(features);
});
