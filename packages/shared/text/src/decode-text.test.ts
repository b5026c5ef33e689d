import fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeLeniently, decodeText } from './decode-text.ts';

const wide = (text: string): Buffer => Buffer.from(text, 'utf16le');
const ansi = (text: string): Buffer => Buffer.from(text, 'latin1');

it('reads any text in UTF-8, and in UTF-16 with a byte order mark', () => {
  const texts = fc.string({ unit: fc.constantFrom(...'a\r\nö€Я山\uFFFD🔑') });
  fc.assert(
    fc.property(texts, (text) => {
      const marked = `\uFEFF${text}`;
      for (const bytes of [Buffer.from(text), Buffer.from(marked), wide(marked), wide(marked).swap16()]) {
        expect(decodeText(bytes, 'It')).toBe(text);
        expect(decodeLeniently(bytes)).toBe(text);
      }
    }),
  );
});

it('accepts a replacement character that the text really has', () => {
  expect(decodeText(Buffer.from('# K\uFFFDln'), 'It')).toBe('# K\uFFFDln');
});

it('returns only text that encodes to the same bytes, and refuses all else with a code', () => {
  const someBytes = fc.array(fc.constantFrom(0, 0x0a, 0x61, 0x80, 0xa9, 0xc3, 0xe2, 0xed, 0xf0), { maxLength: 6 });
  fc.assert(
    fc.property(someBytes, (values) => {
      const bytes = Buffer.from(values);
      const isText = !bytes.includes(0) && Buffer.from(bytes.toString()).equals(bytes);
      if (isText) expect(decodeText(bytes, 'It')).toBe(bytes.toString());
      else expect(() => decodeText(bytes, 'It')).toThrow(expect.objectContaining({ code: 'FILE_ENCODING' }));
    }),
  );
});

it.each([
  ['Windows-1252', ansi('a\r\r\nb\rK\xf6ln\n'), /not in UTF-8, but in Windows-1252.*line 3\./],
  ['Windows-1252 after a mark of UTF-8', ansi('\xef\xbb\xbfa\nJos\xe9'), /Windows-1252.*line 2\./],
  ['UTF-16 without a mark', wide('name: Köln'), /UTF-16 without a byte order mark/],
  ['UTF-16 that is cut off', wide('\uFEFFa\nbc').subarray(0, -1), /not valid UTF-16.*line 2\./],
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), /UTF-32/],
  ['a program', ansi('\x7fELF\x02\x01\x01\0\0\xff'), /not text/],
])('names the cause for %s', (_, bytes, cause) => {
  const error = { code: 'FILE_ENCODING', message: expect.stringMatching(cause) };
  expect(() => decodeText(bytes, 'It')).toThrow(expect.objectContaining(error));
});
