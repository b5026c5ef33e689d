import { plain } from '@lic/runtime/internal/text';
import fc from 'fast-check';
import Papa from 'papaparse';
import { expect, it } from 'vitest';
import { type CsvCell, csvRow, spreadsheetOf, withoutTextMarks } from './csv.ts';

/** Splits as spreadsheets do: a quote counts only at the start of a cell, and text after its partner is appended. */
function cellsSeenWith(separator: string, csv: string): string[] {
  const cell = new RegExp(`(?:"((?:[^"]|"")*)"?)?([^${separator}\\r]*)(?:[${separator}]|\\r\\n|$)`, 'gy');
  return [...csv.matchAll(cell)].map(([, quoted = '', rest = '']) => quoted.replaceAll('""', '"') + rest);
}

const text = fc.string({ unit: fc.constantFrom(...`aö07.,;;|\t\r\n ""'==+-@＝`, 'mar1'), maxLength: 8 });
const value = fc.oneof(text, fc.record({ verbatim: text }));
const table = fc.array(fc.array(value, { minLength: 2, maxLength: 4 }), { minLength: 1, maxLength: 3 });
const runs = { seed: 1, numRuns: 300 };

it.each([',', ';', '\t', ',;\t'])('no cell is a formula if the file is split at %j', (separator) => {
  const hasNoFormula = (rows: CsvCell[][]): void => {
    const cells = cellsSeenWith(separator, rows.map(csvRow).join(''));
    expect(cells.filter((cell) => /^ *[=+\-@＝]/.test(cell))).toEqual([]);
  };
  const examples = ['x;=1+1;', 'x;"=1+1', 'x; -1', { verbatim: '007' }].map((name): [CsvCell[][]] => [[[name, name]]]);
  fc.assert(fc.property<[CsvCell[][]]>(table, hasNoFormula), { ...runs, examples });
});

it('every name is read back, with its hidden characters escaped', () => {
  const names = fc.array(fc.array(fc.record({ verbatim: text }), { minLength: 2, maxLength: 4 }), { maxLength: 3 });
  fc.assert(
    fc.property(names, (rows) => {
      const { data } = Papa.parse<string[]>(spreadsheetOf(rows), { delimiter: ',', skipEmptyLines: true });
      const texts = rows.map((row) => row.map((cell) => plain(cell.verbatim)));
      expect(data.map((row) => row.map(withoutTextMarks))).toEqual(texts);
    }),
    runs,
  );
});

it.each<[CsvCell, string]>([
  ['x;=1+1;', `"x;'=1+1;"`],
  ['=1+1', "'=1+1"],
  ['a-b; c', '"a-b; c"'],
  ['12.0', '12.0'],
  [{ verbatim: '007' }, "'007"],
  [{ verbatim: 'ann' }, 'ann'],
  [{ verbatim: '3M' }, '3M'],
  [{ verbatim: '7-Eleven' }, '7-Eleven'],
  [{ verbatim: '.NET' }, '.NET'],
  [{ verbatim: '1e5' }, "'1e5"],
  [{ verbatim: '1-Mar' }, "'1-Mar"],
  [{ verbatim: '3 PM' }, "'3 PM"],
  ["'3M", "'3M"],
  [-1.5, '-1.5'],
  [false, 'false'],
  [null, ''],
  [undefined, ''],
])('writes %j as %s', (cell, written) => {
  expect(csvRow(['a', cell])).toBe(`a,${written}\r\n`);
});

it('removes the marks of other programs, and no other apostrophe', () => {
  expect(['="007"', "'12#A", "'t Hooft"].map(withoutTextMarks)).toEqual(['007', '12#A', "'t Hooft"]);
});
