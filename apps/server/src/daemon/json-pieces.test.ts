import { expect, it } from 'vitest';
import { jsonPieces } from './json-pieces.ts';

it('gives the text of JSON.stringify, with a piece for each item of a list', () => {
  const value = {
    absent: undefined,
    'a"b': null,
    inner: { none: [], empty: {}, rows: [{ user: 'ann' }, undefined, 2] },
  };
  const pieces = [...jsonPieces(value)];
  expect(pieces.join('')).toBe(JSON.stringify(value));
  expect(pieces).toContain('{"user":"ann"}');
});
