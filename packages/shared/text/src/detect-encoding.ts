import { decodeText, type Label } from './decode-text.ts';

/** The encoding of a text. */
export type Encoding = 'UTF-8' | 'UTF-16' | 'Windows-1252';

/** A file's text, and its encoding. */
export interface DecodedText {
  readonly text: string;
  readonly encoding: Encoding;
}

interface Decoding {
  readonly label: Label;
  readonly encoding: Encoding;
}

const utf8: Decoding = { label: 'utf-8', encoding: 'UTF-8' };

/** The detector's candidates, by its names. With more code pages, it would take a short list of names for a wrong one. */
const candidates: ReadonlyMap<string, Decoding> = new Map([
  ['ascii', utf8],
  ['utf-8', utf8],
  ['utf-8-sig', utf8],
  // This name stands for a text with a byte order mark, which overrides the label.
  ['utf-16', { label: 'utf-16le', encoding: 'UTF-16' }],
  ['utf-16-le', { label: 'utf-16le', encoding: 'UTF-16' }],
  ['utf-16-be', { label: 'utf-16be', encoding: 'UTF-16' }],
  ['cp1252', { label: 'windows-1252', encoding: 'Windows-1252' }],
]);

/**
 * Decodes a file whose format defines no encoding, such as CSV. Other code pages pass for Windows-1252, so callers ask
 * the user to check a name. The first call loads the detector, which takes about 0.1 s and 50 MB.
 *
 * @param subject Begins the error's message: `The staff list staff.csv`.
 * @throws `FILE_ENCODING`.
 */
export async function decodeAnyText(bytes: Uint8Array, subject: string): Promise<DecodedText> {
  const { chardet } = await import('jschardet');
  const detected = chardet.detect(bytes, {
    includeEncodings: [...candidates.keys()],
    compatNames: false,
    // The only accented name may be in the last row. The limit has to be positive.
    maxBytes: bytes.length + 1,
  });
  // The detector names no encoding for a text that begins like a binary format, as "BMW" begins like a bitmap.
  const { label, encoding } = candidates.get(detected.encoding ?? 'utf-8') ?? utf8;
  return { text: decodeText(bytes, subject, label), encoding };
}
