// The clients of all languages decode license files and server settings by this rule, and installed files depend on it.
import { LicError } from '@lic/interfaces';

/** A lower bound for a license's size. Text without a zero byte in this many bytes is not UTF-16. */
const narrowBytesMin = 256;

/** The bytes 0x80 to 0x9F of Windows-1252. `TextDecoder` of Node 20 decodes them as control characters. */
const windowsOnly = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

/**
 * The text of a license file or a settings file. A byte order mark of UTF-16, or many zero bytes, mean UTF-16. Otherwise
 * each line is UTF-8 if that is valid, else Windows-1252, since the lines may come from different editors.
 *
 * @param subject Begins the error's message: `The license acme.lic`.
 * @throws `FILE_ENCODING` for UTF-32 and for binary data.
 */
export function decodeLicenseFile(content: Uint8Array, subject: string): string {
  const bytes = withoutPadding(content);
  const [a, b, c, d] = bytes;
  if ((a === 0xff && b === 0xfe && c === 0 && d === 0) || (a === 0 && b === 0 && c === 0xfe && d === 0xff))
    throw refusal(subject, 'it is in UTF-32. Save it as UTF-8');
  const wide = wideLabel(bytes);
  const unicode = decoded(bytes, wide ?? 'utf-8');
  if (unicode !== undefined) return unicode;
  if (wide !== undefined || bytes.includes(0)) throw refusal(subject, 'it is not text');
  return decodedByLine(a === 0xef && b === 0xbb && c === 0xbf ? bytes.subarray(3) : bytes);
}

/**
 * Removes the trailing zeros that a program leaves if it writes a whole buffer. One of them may belong to a character
 * in UTF-16.
 */
function withoutPadding(bytes: Uint8Array): Uint8Array {
  // A long text without a zero or a mark of UTF-16 ends at its first zero, whatever follows.
  if (bytes.indexOf(0) >= narrowBytesMin && bytes[0]! < 0xfe) return bytes.subarray(0, bytes.indexOf(0));
  const length = bytes.findLastIndex((byte) => byte !== 0) + 1 || bytes.length;
  return bytes.subarray(0, length + (bytes.subarray(0, length).includes(0) ? length % 2 : 0));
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

function decodedByLine(bytes: Uint8Array): string {
  const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });
  // Each character stands for one byte.
  return new TextDecoder('windows-1252')
    .decode(bytes)
    .replaceAll(/[\x80-\x9f]/g, (char) => windowsOnly[char.charCodeAt(0) - 0x80]!)
    .replaceAll(/[^\r\n]+/g, (line, at: number) => {
      const inUtf8 = utf8.decode(bytes.subarray(at, at + line.length));
      return inUtf8.includes('\uFFFD') ? line : inUtf8;
    });
}

function refusal(subject: string, why: string): LicError {
  return new LicError('FILE_ENCODING', `${subject} can't be read: ${why}.`);
}
