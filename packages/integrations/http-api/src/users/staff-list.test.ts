import { isLicError } from '@lic/interfaces';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeSheet } from '../spreadsheet/read-rows.ts';
import { keysCsv } from './keys-csv.ts';
import { readStaffList } from './staff-list.ts';

const subject = 'The list';
const read = (text: string, column?: string) => readStaffList({ text, encoding: 'UTF-8' }, { subject, column });
const readFile = async (bytes: Uint8Array) => readStaffList(await decodeSheet(bytes, subject), { subject });
const csvOf = (names: readonly string[]) => keysCsv(names.map((name) => ({ name, text: 'k' })));

it.each([
  ['one name on each line', 'ann\r\rjörg\r ann\u00a0\r'],
  ['semicolons, and commas in cells', '\ufeffName;User name\r\nLee, Ann;ann\r\n;\r\nBerg, J;jörg\r\n'],
  ['a title', 'Users,\n,\nteam,login\n"a\nb",ann\nc,"jörg"'],
  ['a title above one column', 'All staff\n\nlogin\nann\njörg'],
  ['a declared delimiter', 'sep=;\nlogin;a,b\nann;1,2\njörg;3,4'],
  ['an export of PowerShell', '#TYPE ADUser\n"Name","SamAccountName"\n"A","ann"\n"J","jörg"'],
  ['spaces around quotes', 'name, login\n "Lee, ""A"", B", "ann"\nBerg, "jörg" '],
  ['the fences of Markdown', '```csv\nlogin\nann\njörg\n```'],
  ['a repeated header', 'login\nann\nlogin\njo\u0308rg'],
  ['UTF-16 with tabs', Buffer.from('\ufeffteam\tlogin\na\tann\nb\tjörg', 'utf16le')],
  ['Windows-1252', Buffer.from('ann\njörg', 'latin1')],
])('reads a list with %s', async (_, content) => {
  expect((await readFile(Buffer.from(content))).names).toEqual(['ann', 'jörg']);
});

it('asks to check a name that was read as Windows-1252, and only such a name', async () => {
  const { warnings } = await readFile(Buffer.from('ann\njosé', 'latin1'));
  expect(warnings).toContainEqual(expect.stringContaining('If "josé" is wrong'));
  expect((await readFile(Buffer.from('ann\njosé'))).warnings.join()).not.toContain('Windows-1252');
});

it.each([
  ['', 'no names'],
  ['login;team\n;\n', 'no names'],
  ['name,email\nAnn,ann@example.com', '"name" or "email"'],
  ['ann,admin\nbo,user\ncy,guest', 'no recognized heading'],
  ['login\n"ann\nbo', 'row 2 has an unmatched quotation mark'],
  ['name,login\nLee, Ann,ann', 'row 2 has more cells'],
  ['login\n1.23E+11', 'row 2 has "1.23E+11"'],
  ['a'.repeat(129), 'more than 128'],
  ['PK\x03\x04', 'workbook'],
])('refuses %j', async (content, why) => {
  await expect(readFile(Buffer.from(content))).rejects.toThrow(why);
});

it('does not take a user for a heading', () => {
  expect(read('ann\nmail\nbo').names).toEqual(['ann', 'mail', 'bo']);
});

it('reads the chosen column, and warns of a row without a name', () => {
  expect(read('name,Badge\nAnn,a1\nBo,', 'badge')).toMatchObject({
    names: ['a1'],
    heading: 'Badge',
    warnings: ['In row 3, the name is missing.'],
  });
  expect(read('Ann,a1', '2').names).toEqual(['a1']);
  expect(() => read('login\nann', 'badge')).toThrow('no column');
});

it('writes names so that a spreadsheet keeps them as text', () => {
  expect(csvOf(['007', 'mar1', '=1+1', 'ann'])).toBe(`\ufeffname,key\r\n'007,k\r\n'mar1,k\r\n'=1+1,k\r\nann,k\r\n`);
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

it.each([
  ['Enabled', 'True', 'False'],
  ['accountEnabled', '1', '0'],
  ['Konto aktiv', 'WAHR', 'FALSCH'],
  ['License Status', 'not revoked', 'Revoked by support'],
  ['post_status', 'wc-completed', 'wc-refunded'],
  ['Zustand', 'aktiv', 'nicht aktiv'],
  ['Bemerkung', '', 'Gekündigt'],
  ['Fully Refunded?', '0', '1'],
  ['Amount refunded', '$0.00', '$49.00'],
  ['revoked_at', 'NULL', '2026-03-01 10:00'],
  ['Austrittsdatum', '31.12.9999', '31.03.2026'],
  ['userAccountControl', '512', '514'],
])('finds that the column %s marks not %j, but %j', (heading, live, dead) => {
  expect(read(`login,${heading}\nann,${live}\nbo,${dead}`)).toMatchObject({
    names: ['ann', 'bo'],
    unmarkedNames: ['ann'],
    markedRows: ['bo (row 3)'],
    markedColumns: [{ heading, only: `${heading}=${live}` }],
  });
});

it.each([
  ['Enabled', 'True'],
  ['PasswordExpired', 'True'],
  ['MFA status', 'Disabled'],
  ['Active devices', '0'],
  ['Department', 'Services for disabled people'],
])('finds no mark in %s=%s', (heading, value) => {
  expect(read(`login,${heading}\nann,${value}`).markedColumns).toEqual([]);
});

it('finds marks by their heading if the column of names was chosen by its number', () => {
  expect(read('Enabled,login\nTrue,ann\nFalse,bo', '2').markedRows).toEqual(['bo (row 3)']);
});

const statuses = 'login,Status,Site\nann,Active,"Ulm, Ost"\nbo,Disabled,Rome\ncy,,Rome\ndi,On leave,Rome';
const choose = (choice: { only?: string[]; ignore?: string[] }) =>
  readStaffList({ text: statuses, encoding: 'UTF-8' }, { subject, ...choice });

it.each([
  [{ only: ['status=ACTIVE,'] }, ['ann', 'cy']],
  [{ only: ['Status=Active', 'Status=On leave', 'Site=Rome'] }, ['di']],
  [{ only: ['Site="Ulm, Ost"'] }, ['ann']],
  [{ ignore: ['status'] }, ['ann', 'bo', 'cy', 'di']],
])('settles a marked column with %j', (choice, names) => {
  expect(choose(choice)).toMatchObject({ names, unmarkedNames: names, markedColumns: [] });
});

it('counts each excluded value', () => {
  expect(choose({ only: ['Status=Active'] }).exclusions).toEqual([
    'The column "Status" excludes 3 rows: 1 "Disabled", 1 blank, 1 "On leave".',
  ]);
});

it.each([
  [{ only: ['Status'] }, 'HEADING=VALUE'],
  [{ only: ['State=Active'] }, 'no column with the heading "State"'],
  [{ only: ['Status=Activ'] }, 'no row matches the selected values'],
  [{ ignore: ['login'] }, 'is in use'],
])('refuses the choice %j', (choice, why) => {
  expect(() => choose(choice)).toThrow(why);
});

it.each([
  ['Name,Vorname\nBerg,Ann\nLee,Bo\nBerg,Cy', 'Rows 2, 4 have the name "Berg"'],
  ['login,seats\nann,1\nTotal,1', 'Row 3 looks like a totals row'],
  ['team,login\na,ann\nSumme:,1', 'Row 3 looks like a totals row'],
  ['login,Enabled\nann,True\nb', 'Row 3 may be truncated'],
])('warns of a row of %j', (content, warning) => {
  expect(read(content).warnings).toEqual([expect.stringContaining(warning)]);
});
