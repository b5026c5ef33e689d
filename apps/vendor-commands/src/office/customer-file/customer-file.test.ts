import { decodeSheet } from '@lic/http-api/internal';
import { isLicError } from '@lic/interfaces';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { byColumn } from './columns.ts';
import { readLastDay } from './last-day.ts';
import { readCustomers } from './read-customers.ts';
import { writeCustomers } from './write-customers.ts';

const key = 'SESAME-7F3K-99QX';
const header = 'customer,licensee,email,key,product,seats,until,kind';
const line = `007,Müller AG,it@example.com,${key},studio,25,2027-12-31,hosted`;
const file = `${header}\n${line}\n`;
const row = {
  customer: '007',
  licensee: 'Müller AG',
  email: 'it@example.com',
  key,
  product: 'studio',
  seats: 25,
  until: '2027-12-31',
  kind: 'hosted',
} as const;

const subject = 'The file';
const read = (text: string, options?: Parameters<typeof readCustomers>[2]) =>
  readCustomers({ text, encoding: 'UTF-8' }, subject, options);
const readFile = async (bytes: Uint8Array) => readCustomers(await decodeSheet(bytes, subject), subject);

it.each([
  ['semicolons and local values', file.replaceAll(',', ';').replace('25;2027-12-31', '25,00;31.12.2027'), 2],
  ['a title and empty rows', `Customer,all\n\n${header}\n,,,\n${line}\n${header}`, 5],
  ['a space before a quote', file.replace(key, ` "${key}"`), 2],
  ['other letter case', `${header.toUpperCase()}\r\n${line.replace('hosted', 'Hosted')}`, 2],
  ['common headings', `Customer ID,Licensee,E-mail,License key,Product,Quantity,Expires,Kind\n${line}`, 2],
  ['UTF-16 and tabs', Buffer.from(`\ufeff${file.replaceAll(',', '\t')}`, 'utf16le'), 2],
])('reads a file with %s', async (_, content, number) => {
  expect(await readFile(Buffer.from(content))).toEqual({
    rows: [{ ...row, line: number }],
    problems: [],
    warnings: [],
    ignoredColumns: [],
    excluded: [],
    exclusions: [],
  });
});

it.each(['1 200', "1'200", '１２００'])('reads %s seats', (seats) => {
  expect(read(file.replace('25', seats)).rows).toMatchObject([{ seats: 1200 }]);
});

it('warns that Windows-1252 is a guess', async () => {
  expect(await readFile(Buffer.from(file, 'latin1'))).toMatchObject({
    rows: [row],
    warnings: [{ code: 'ENCODING_GUESSED' }],
  });
});

it("maps another system's columns, and fills in what it lacks", () => {
  const { rows, ignoredColumns } = read('Nr,Customer,Serial,Product,Seats,Until,Price\n7,Acme,NULL,studio,2,,9', {
    headings: byColumn('--column', ['customer=nr', 'Licensee=Customer', 'key=Serial']),
    defaults: byColumn('--default', ['kind=desktop', 'until=permanent', 'seats=1']),
  });
  expect(rows).toEqual([
    { line: 2, customer: '7', licensee: 'Acme', product: 'studio', seats: 2, until: null, kind: 'desktops' },
  ]);
  expect(ignoredColumns).toEqual(['Price']);
});

it('refuses options that name no column, or would put keys into the journal', () => {
  expect(() => byColumn('--column', ['Serial=key'])).toThrow('must begin with a column');
  expect(() => byColumn('--column', ['key=a', 'key=b'])).toThrow('twice');
  expect(() => read(file, { headings: { email: 'Contact' } })).toThrow('no column with the heading "Contact"');
  expect(() => read(file, { headings: { customer: 'key' } })).toThrow('keys are secret');
});

it.each([
  ['is empty', ''],
  ['no rows', header],
  ['no heading for customer', `${line},subscription`],
  ['--default key=', file.replace('key', 'code')],
  ['two of its headings map to key', file.replace('email', 'Key')],
])('refuses a file with "%s"', (why, content) => {
  expect(() => read(content)).toThrow(why);
  expect(() => read(content)).not.toThrow(key);
});

it.each([
  [key, '1.23457E+15', 'key'],
  [key, `"${key}, OTHER-1234"`, 'key'],
  [key, `${key} ${key}`, 'key'],
  [key, 'A1B2C3D4;E5F6A7B8', 'key'],
  ['007', 'NULL', 'customer'],
  ['25', '1.000', 'seats'],
  ['25', '0', 'seats'],
  ['25', key, 'seats'],
  ['2027-12-31', key, 'until'],
  ['hosted', key, 'kind'],
  ['007', '', 'customer'],
  ['Müller AG', 'Müller, AG', undefined],
])('reports the row in which %s is %j, and quotes no cell', (from, to, column) => {
  const { rows, problems } = read(file + line.replace(from, to));
  expect(rows).toHaveLength(1);
  expect(problems.map((problem) => [problem.line, problem.column])).toEqual([[3, column]]);
  expect(JSON.stringify(problems)).not.toContain(key);
});

it.each([
  ['02/01/2027', 'dmy', '2027-01-02'],
  ['2/1/2027 6:00 PM', 'mdy', '2027-02-01'],
  ['2027-02-01', 'dmy', '2027-02-01'],
  ['12/31/2027', undefined, '2027-12-31'],
  ['3.3.2027', undefined, '2027-03-03'],
  ['20271231', undefined, '2027-12-31'],
  ['1. März 2027', undefined, '2027-03-01'],
  ['2 juil. 2027', undefined, '2027-07-02'],
  ['2027-12-31T23:59:59-08:00', undefined, '2027-12-31'],
  ['31.12.9999', undefined, null],
  ['1830297599', undefined, '2027-12-31'],
  ['1830297599000', undefined, '2027-12-31'],
  ['Perpetual', undefined, null],
] as const)('reads the date %s with the order %s', (cell, order, day) => {
  expect(readLastDay(cell, order)).toEqual({ day });
});

it.each([
  ['02/01/2027', undefined, 'either order. Add --date-order'],
  ['12/31/2027', 'dmy', 'contradict'],
  ['31.04.2027', 'dmy', 'not a valid date'],
  ['31.12.27', 'dmy', 'two digits'],
  ['1970-01-01', undefined, '"never"'],
  ['12/31/1969 16:00', undefined, '"never"'],
  ['0', undefined, '"never"'],
  ['46752', undefined, 'a number'],
  ['', undefined, '--default until=permanent'],
] as const)('refuses the date %j with the order %s', (cell, order, why) => {
  expect(readLastDay(cell, order)).toEqual({ problem: expect.stringContaining(why) });
});

it('exports names as text', () => {
  expect(writeCustomers([{ ...row, line: 2, licensee: '=1+1' }])).toContain(`\r\n'007,'=1+1,`);
});

it('reads back any export', { tags: 'slow' }, () => {
  const names = fc.string({ unit: fc.constantFrom(...`aö07,;|"'=@-+.`), minLength: 1 });
  const readsBack = (licensee: string) => {
    const rows = [{ ...row, line: 2, licensee, until: null, subscription: 'sub_1', hasServers: true }];
    expect(read(writeCustomers(rows)).rows).toEqual(rows);
  };
  fc.assert(fc.property(names, readsBack), { seed: 1, numRuns: 50, examples: [["'90s"], ["'=a"], ['="a"'], ['1E+5']] });
});

it('reads any text or refuses it with a code, and never quotes a key', () => {
  const texts = fc.string({ unit: fc.constantFrom(line, key, '1/2/2027', ...',;\t"\r\n \0') });
  const isHandled = (text: string): boolean => {
    try {
      return !JSON.stringify(read(`${header}\n${text}`).problems).includes(key);
    } catch (error) {
      return isLicError(error) && !error.message.includes(key);
    }
  };
  fc.assert(fc.property(texts, isHandled), { seed: 1, numRuns: 50 });
});

it.each(['AB12CD34 EF56AB78 CD90EF12', 'q83vEjRWeJq8/3vASNFZ4mrze'])('reads %s as one key', (one) => {
  expect(read(file.replace(key, one)).rows).toMatchObject([{ key: one }]);
});

it.each(['b,KE', 'b,KEY2,5\n', 'b,KEY2,5,', 'b,KEY2,5,2027-12-3'])('refuses the last row %j as cut off', (last) => {
  const defaults = { product: 'studio', kind: 'hosted', seats: '1', until: 'permanent' };
  const { problems } = read(`customer,key,seats,until\na,KEY1,5,2027-12-31\n${last}`, { defaults });
  expect(problems).toMatchObject([{ line: 3, message: expect.stringContaining('truncated') }]);
});

it('reads NULL as an empty cell', () => {
  const { rows } = read(file.replaceAll(/Müller AG|2027-12-31/g, 'NULL'), { defaults: { until: 'permanent' } });
  expect(rows).toMatchObject([{ licensee: '007', until: null }]);
});

it('warns of a total', () => {
  expect(read(file + line.replace('007', 'Total')).warnings).toMatchObject([{ line: 3, code: 'ROW_TOTAL' }]);
});

it('takes "expired" for a mark only if the key would work', () => {
  const text = `${header},Status\n${line},expired`;
  expect(read(text, { today: '2027-12-31' }).problems).toMatchObject([{ code: 'ROWS_MARKED' }]);
  expect(read(text, { today: '2028-01-01' }).problems).toEqual([]);
});

it('quotes no key among the values of a column', () => {
  const text = `${header},Note\n${line},revoked\n${line},replaces ${key}`;
  expect(JSON.stringify([read(text).problems, read(text, { only: ['Note=revoked'] }).exclusions])).not.toContain(key);
  expect(() => read(text, { only: ['key=a'] })).toThrow('keys are secret');
});
