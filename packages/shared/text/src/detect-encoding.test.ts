import fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeAnyText } from './detect-encoding.ts';

const wide = (text: string): Buffer => Buffer.from(text, 'utf16le');
const ansi = (text: string): Buffer => Buffer.from(text, 'latin1');
const decode = (bytes: Uint8Array) => decodeAnyText(bytes, 'The list');

/** Short lists with a single accented letter, which give the detector the least evidence. */
const shortLists = fc
  .tuple(
    fc.constantFrom('', 'login\n', 'name;team\r\n'),
    fc.stringMatching(/^[a-z]{2,5}$/),
    fc.constantFrom(...'àáâãäåæçèéêëìíîïðñòóôõöøùúûüýþÿßÀÂÃÄÅÇÉÑÖØÜ'),
    fc.stringMatching(/^[a-z]{0,5}$/),
    fc.constantFrom('', '\n', '\r\n'),
  )
  .map((parts) => parts.join(''));

it.each([
  ['UTF-8', 'without a mark', (text: string) => Buffer.from(text)],
  ['UTF-8', 'with a mark', (text: string) => Buffer.from(`\uFEFF${text}`)],
  ['UTF-16', 'little-endian', (text: string) => wide(`\uFEFF${text}`)],
  ['UTF-16', 'big-endian', (text: string) => wide(`\uFEFF${text}`).swap16()],
  ['Windows-1252', 'as Excel saves it', ansi],
])('reads a single accented name in %s, %s', async (encoding, _, encode) => {
  await fc.assert(
    fc.asyncProperty(shortLists, async (text) => {
      expect(await decode(encode(text))).toEqual({ text, encoding });
    }),
  );
});

it('reads UTF-16 without a mark, in either byte order', async () => {
  const text = 'login\r\njörg\r\n';
  for (const bytes of [wide(text), wide(text).swap16()])
    expect(await decode(bytes)).toEqual({ text, encoding: 'UTF-16' });
});

it('reads the characters in which Windows-1252 differs from Latin-1', async () => {
  expect((await decode(ansi('\x8akoda;\x93O\x92Neil\x94;5 \x80'))).text).toBe('Škoda;“O’Neil”;5 €');
});

it('finds the only accented name at the end of a large file', async () => {
  const text = `${'ann;sales\n'.repeat(30_000)}josé;sales\n`;
  for (const bytes of [ansi(text), Buffer.from(text)])
    expect((await decode(bytes)).text.slice(-11)).toBe('josé;sales\n');
});

it.each(['', 'ann\n', 'BMW AG;Jörg\n', 'MZIMMER\n', 'OTTO\n', 'ID3;name\n'])('reads %j as UTF-8', async (text) => {
  expect(await decode(Buffer.from(text))).toEqual({ text, encoding: 'UTF-8' });
});

it.each([
  ['Windows-1252 after a mark of UTF-8', ansi('\xef\xbb\xbfann\njos\xe9\n'), /Windows-1252.*line 2\./],
  ['Windows-1252 that begins like a bitmap', ansi('BMW AG;J\xf6rg\n'), /Windows-1252.*line 1\./],
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), /UTF-32/],
  ['an image', ansi('\x89PNG\r\n\x1a\n\0\0\0\rIHDR'), /not text/],
])('refuses %s', async (_, bytes, cause) => {
  await expect(decode(bytes)).rejects.toMatchObject({ code: 'FILE_ENCODING', message: expect.stringMatching(cause) });
});
