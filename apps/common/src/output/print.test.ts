import { csvRow } from '@lic/text/internal/csv';
import { expect, it } from 'vitest';
import { printedBy } from '../testing/printed.ts';
import { plain, print, printTable, style } from './print.ts';
import { momentText, spanText } from './readable.ts';

it('aligns columns by visible width', async () => {
  const { stdout } = await printedBy(() =>
    printTable(
      ['NAME', 'N', 'LAST'],
      [
        ['a', '1', 'x'],
        ['\u001b[32mlonger\u001b[39m', '22', ''],
      ],
    ),
  );
  expect(stdout.split('\n')).toEqual(['NAME    N   LAST', 'a       1   x', '\u001b[32mlonger\u001b[39m  22', '']);
});

it('colours on a terminal only', () => {
  expect(style('red', 'x', { isTTY: false })).toBe('x');
  expect(style('red', 'x', { isTTY: true })).toBe(
    process.env['NO_COLOR'] === undefined ? '\u001b[31mx\u001b[39m' : 'x',
  );
});

it('shows hidden characters in names, so that none moves the cursor or looks like another', () => {
  expect(plain('eve\u001b[2J\r\n\u009bA é')).toBe('eve\\u001b[2J\\u000d\\u000a\\u009bA é');
  for (const hidden of [
    '\u202e',
    '\u2066',
    '\u200b',
    '\u200d',
    '\u00ad',
    '\ufeff',
    '\u3164',
    '\u2800',
    '\u00a0',
    '\u2028',
  ])
    expect(plain(`an${hidden}a`)).toBe(`an\\u${hidden.charCodeAt(0).toString(16).padStart(4, '0')}a`);
  expect(plain('ana\u{e0061}')).toBe('ana\\udb40\\udc61');
  for (const name of ['CORP\\ana', 'Zoë Ångström', '山田 太郎', 'Мария', 'محمد']) expect(plain(name)).toBe(name);
});

it('keeps the joiners that are spelling, also in CSV, and no other control beside them', async () => {
  const names = ['علی\u200cرضا', 'PDF\u200cها', 'ශ්\u200dරී', 'രാമന്\u200d', '👩🏽\u200d💻'];
  for (const name of names) expect([plain(name), csvRow([name])]).toEqual([name, `${name}\r\n`]);
  expect((await printedBy(() => print(names.join(' ')))).stdout).toBe(`${names.join(' ')}\n`);
  expect(plain('\u200cعلی\u200c\u200c\u202eرضا\u200f')).toBe('\\u200cعلی\u200c\\u200c\\u202eرضا\\u200f');
});

it('prints JSON without hidden characters, with the same values', async () => {
  const value = { user: 'a\u202en\u200ba\u009b2J\u001b[2J\n' };
  const { stdout } = await printedBy(() => print(JSON.stringify(value)));
  expect(stdout).toMatch(/^[ -~]+\n$/);
  expect(JSON.parse(stdout)).toEqual(value);
});

it.each([
  [-5, '0 s'],
  [59_999, '59 s'],
  [60_000, '1 min'],
  [7_500_000, '2 h 5 min'],
  [7_200_000, '2 h'],
  [522_000_000, '6 d 1 h'],
])('formats %d ms as %s', (ms, text) => {
  expect(spanText(ms)).toBe(text);
});

it('formats a time to the minute', () => {
  expect(momentText('2027-11-24T23:59:59.999Z')).toBe('2027-11-24 23:59 UTC');
});
