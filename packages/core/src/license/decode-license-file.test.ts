import fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeLicenseFile } from './decode-license-file.ts';

const wide = (text: string): Buffer => Buffer.from(text, 'utf16le');
const ansi = (text: string): Buffer => Buffer.from(text, 'latin1');

it('reads a license in each encoding, with or without a mark and final zeros', () => {
  const encoders = [(text: string) => Buffer.from(text), wide, (text: string) => wide(text).swap16()];
  const cases = fc.record({
    name: fc.string({ unit: 'grapheme', maxLength: 4 }),
    mark: fc.constantFrom('', '\uFEFF'),
    padding: fc.constantFrom('', '\0', '\0\0\0'),
    encode: fc.constantFrom(...encoders),
  });
  fc.assert(
    fc.property(cases, ({ name, mark, padding, encode }) => {
      const text = `{ "licensee": "${name}", "vendor": "acme" }\r\n`;
      expect(decodeLicenseFile(encode(mark + text + padding), 'It')).toBe(text);
    }),
  );
});

it('reads each line that is not UTF-8 as Windows-1252', () => {
  const bytes = Buffer.concat([Buffer.from('\uFEFFKöln\r\n'), ansi('\x93Gr\xfc\xdfe\x94 \x80\n'), Buffer.from('Łódź')]);
  expect(decodeLicenseFile(bytes, 'It')).toBe('Köln\r\n“Grüße” €\nŁódź');
});

it.each([
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0])],
  ['not text', ansi('\x7fELF\x02\x01\x01\0\0\0\0\0\xff')],
])('refuses a file that is %s', (cause, bytes) => {
  const error = { code: 'FILE_ENCODING', message: expect.stringContaining(cause) };
  expect(() => decodeLicenseFile(bytes, 'It')).toThrow(expect.objectContaining(error));
});
