import { LicError } from '../errors.ts';

/** The encoding of a text. */
export type Encoding = 'UTF-8' | 'UTF-16' | 'Windows-1252';

/** A file's text, and its encoding. */
export interface DecodedText {
  readonly text: string;
  readonly encoding: Encoding;
}

/** The bytes 0x80 to 0x9F of Windows-1252. `TextDecoder` of Node 20 decodes them as control characters. */
const windowsOnly = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

/**
 * Detects the encoding and decodes the bytes. A byte order mark decides. Without one, the text is UTF-16 if many bytes
 * are 0, as in Latin text; else UTF-8 if it is valid; else Windows-1252, since code pages can't be distinguished.
 *
 * @param subject Begins the error's message: `The catalog catalog.yaml`.
 * @returns `text` without its byte order mark.
 * @throws `FILE_ENCODING` for UTF-32 and for binary data.
 */
export function decodeText(bytes: Uint8Array, subject: string): DecodedText {
  const [a, b, c, d] = bytes;
  if ((a === 0xff && b === 0xfe && c === 0 && d === 0) || (a === 0 && b === 0 && c === 0xfe && d === 0xff))
    throw refusal(subject, 'it is in UTF-32. Save it as UTF-8');
  const wide = wideLabel(bytes);
  const unicode = decoded(bytes, wide ?? 'utf-8');
  if (unicode !== undefined) return { text: unicode, encoding: wide === undefined ? 'UTF-8' : 'UTF-16' };
  if (wide !== undefined || bytes.includes(0)) throw refusal(subject, 'it is not text');
  // Someone joined texts of several encodings after a UTF-8 mark.
  const unmarked = a === 0xef && b === 0xbb && c === 0xbf ? bytes.subarray(3) : bytes;
  const text = new TextDecoder('windows-1252').decode(unmarked);
  return {
    text: text.replaceAll(/[\x80-\x9f]/g, (char) => windowsOnly[char.charCodeAt(0) - 0x80]!),
    encoding: 'Windows-1252',
  };
}

/** The text, unless its encoding is a guess. Then it throws `FILE_ENCODING`, with the first line that depends on it. */
export function unicodeText({ text, encoding }: DecodedText, subject: string): string {
  if (encoding !== 'Windows-1252') return text;
  const line = lineAt(text, text.search(/[^\0-\x7f]/));
  const why = `it is not in UTF-8, but in Windows-1252 ("ANSI") or another code page: see line ${line}. Save it as UTF-8`;
  throw refusal(subject, why);
}

/** Converts all line ends to line feeds. CR CR LF, which two conversions in a row produce, is one line end. */
export function withLineFeeds(text: string): string {
  return text.replaceAll(/\r+\n?/g, (end) => (end.endsWith('\n') ? '\n' : '\n'.repeat(end.length)));
}

/** The line of the character at `offset`, from 1. */
export function lineAt(text: string, offset: number): number {
  return withLineFeeds(text.slice(0, offset)).split('\n').length;
}

function refusal(subject: string, why: string): LicError {
  return new LicError('FILE_ENCODING', `${subject} can't be read: ${why}.`);
}

/** The byte order of a text in UTF-16. */
function wideLabel(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  const sample = bytes.subarray(0, 1024);
  const zeros = [0, 0];
  for (const [at, byte] of sample.entries()) if (byte === 0) zeros[at % 2]! += 1;
  const [even = 0, odd = 0] = zeros;
  if (4 * (even + odd) < sample.length) return undefined;
  return odd > even ? 'utf-16le' : 'utf-16be';
}

/** Decodes the bytes. Returns undefined if they are invalid in this encoding, or contain a NUL character. */
function decoded(bytes: Uint8Array, label: string): string | undefined {
  try {
    const text = new TextDecoder(label, { fatal: true }).decode(bytes);
    return text.includes('\0') ? undefined : text;
  } catch {
    return undefined;
  }
}
