import { expect, it } from 'vitest';
import { chosenVariant, curveOf, namerAmong, type Versioned, variantOf, variantText } from './variants.ts';

const inSuite = (version: string): Versioned => ({ version: '9.0', pool: { feature: 'studio', version } });
const rows: Versioned[] = [
  { version: '9.0' },
  inSuite('1'),
  inSuite('2'),
  { version: '11.0', replaces: ['10.0'] },
  { version: '12.0' },
  { version: '13.0', licensed: 0 },
];

it.each([
  [{}, '12.0'],
  [{ version: '7' }, '12.0'],
  [{ version: '13.0' }, '13.0'],
  [{ version: '10.0' }, '11.0'],
  [{ version: '9.0' }, '9.0'],
  [{ version: '9.0', pool: 'studio' }, '9.0 from studio 1'],
  [variantOf(inSuite('2')), '9.0 from studio 2'],
])('for %j, chooses %s from rows in any order', (named, text) => {
  for (const order of [rows, rows.toReversed()]) expect(variantText(chosenVariant(order, named)!)).toBe(text);
});

it('chooses the newest curve that is still licensed', () => {
  const curves = [
    { version: '11.0', licensed: [0, 2] },
    { version: '12.0', licensed: [2, 0] },
  ];
  expect(chosenVariant(curves, {})?.version).toBe('11.0');
});

it('finds the curve of a row, and none in place of a missing one', () => {
  const curves = [
    { version: '10.0' },
    ...['1', '2'].map((poolVersion) => ({ version: '9.0', pool: 'studio', poolVersion })),
  ];
  expect(rows.map((row) => curveOf(curves, row))).toEqual([
    undefined,
    curves[1],
    curves[2],
    curves[0],
    undefined,
    undefined,
  ]);
});

it('names a version only if its feature has several', () => {
  const all = [
    { feature: 'cad', version: '11.0' },
    { feature: 'cad', version: '12.0' },
    { feature: 'mesh', version: '1' },
  ];
  expect(all.map(namerAmong(all))).toEqual(['cad 11.0', 'cad 12.0', 'mesh']);
});
