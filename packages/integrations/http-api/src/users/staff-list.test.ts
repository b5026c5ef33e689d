import { isLicError } from '@lic/interfaces';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { keysCsv } from './keys-csv.ts';
import { readStaffList } from './staff-list.ts';

const read = (content: string | Uint8Array, column?: string) =>
  readStaffList(typeof content === 'string' ? Buffer.from(content) : content, { subject: 'The list', column });
const csvOf = (names: readonly string[]) => keysCsv(names.map((name) => ({ name, text: 'k' })));

it.each([
  ['one name on each line', 'ann\r\rjörg\r ann\u00a0\r'],
  ['semicolons, and commas in cells', '\ufeffName;User name\r\nLee, Ann;ann\r\n;\r\nBerg, J;jörg\r\n'],
  ['a title', 'Users,\n,\nteam,login\n"a\nb",ann\nc,"jörg"'],
  ['a title above one column', 'All staff\n\nlogin\nann\njörg'],
  ['a declared delimiter', 'sep=;\nlogin;a,b\nann;1,2\njörg;3,4'],
  ['an export of PowerShell', '#TYPE ADUser\n"Name","SamAccountName"\n"A","ann"\n"J","jörg"'],
  ['a repeated header', 'login\nann\nlogin\njo\u0308rg'],
  ['UTF-16 with tabs', Buffer.from('\ufeffteam\tlogin\na\tann\nb\tjörg', 'utf16le')],
  ['Windows-1252', Buffer.from('ann\njörg', 'latin1')],
])('reads a list with %s', (_, content) => {
  expect(read(content).names).toEqual(['ann', 'jörg']);
});

it.each([
  ['', 'no names'],
  ['login;team\n;\n', 'no names'],
  ['name,email\nAnn,ann@example.com', '"name" or "email"'],
  ['ann,admin\nbo,user\ncy,guest', 'no known heading'],
  ['login\n"ann\nbo', 'row 2 has an unmatched quotation mark'],
  ['name,login\nLee, Ann,ann', 'row 2 has more cells'],
  ['login\n1.23E+11', 'row 2 has "1.23E+11"'],
  ['a'.repeat(129), 'more than 128'],
  ['PK\x03\x04', 'workbook'],
])('refuses %j', (content, why) => {
  expect(() => read(content)).toThrow(why);
});

it('does not take a user for a heading', () => {
  expect(read('ann\nmail\nbo').names).toEqual(['ann', 'mail', 'bo']);
});

it('reads the chosen column, and warns of a row without a name', () => {
  expect(read('name,Badge\nAnn,a1\nBo,', 'badge')).toEqual({
    names: ['a1'],
    heading: 'Badge',
    warnings: ['In row 3, the name is missing.'],
  });
  expect(read('Ann,a1', '2').names).toEqual(['a1']);
  expect(() => read('login\nann', 'badge')).toThrow('no column');
});

it('writes names so that a spreadsheet keeps them as text', () => {
  expect(csvOf(['007', 'mar1', '=1+1', 'ann'])).toBe(
    `\ufeffname,key\r\n"=""007""",k\r\n"=""mar1""",k\r\n'=1+1,k\r\nann,k\r\n`,
  );
});

it('reads back the names of any file of keys', () => {
  const name = fc.string({ unit: fc.constantFrom(...'aö07,;"@-\\.'), minLength: 1 });
  const readsBack = (names: string[]) => void expect(read(csvOf(names)).names).toEqual(names);
  fc.assert(fc.property(fc.uniqueArray(name, { minLength: 1 }), readsBack), { seed: 1, numRuns: 50 });
});

it('returns names or refuses with a code, for any text', () => {
  const text = fc.string({ unit: fc.constantFrom('login', 'ann', 'sep=', ...',;\t"\r\n \0') });
  const isHandled = (content: string): boolean => {
    try {
      return read(content).names.length > 0;
    } catch (error) {
      return isLicError(error);
    }
  };
  fc.assert(fc.property(text, isHandled), { seed: 1, numRuns: 100 });
});
