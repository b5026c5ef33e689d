import { getBOMEncoding, legacyHookDecode, TextDecoder } from '@exodus/bytes/encoding-lite.js';
import { LicError } from '@lic/interfaces';
import { lineAt } from '@lic/runtime/internal/text';

/** An encoding, as the WHATWG Encoding Standard names it. */
export type Label = 'utf-8' | 'utf-16le' | 'utf-16be' | 'windows-1252';

/**
 * Decodes a text in the encoding of its byte order mark, and removes the mark.
 *
 * @param subject Begins the error's message: `The policy policy.yaml`.
 * @param unmarked The encoding of a text without a mark.
 * @throws `FILE_ENCODING` for invalid bytes, and for NUL characters, which no text of ours has.
 */
export function decodeText(bytes: Uint8Array, subject: string, unmarked: Label = 'utf-8'): string {
  const label = getBOMEncoding(bytes) ?? unmarked;
  let text: string;
  try {
    text = new TextDecoder(label, { fatal: true }).decode(bytes);
  } catch {
    throw refusal(bytes, subject, label);
  }
  if (text.includes('\0')) throw refusal(bytes, subject, label);
  return text;
}

/** Like {@link decodeText}, but it never throws: invalid bytes become U+FFFD. */
export function decodeLeniently(bytes: Uint8Array): string {
  return legacyHookDecode(bytes);
}

function refusal(bytes: Uint8Array, subject: string, label: Label): LicError {
  const why = causeOf(legacyHookDecode(bytes, label), label);
  return new LicError('FILE_ENCODING', `${subject} can't be read: ${why}. Save it as UTF-8.`);
}

function causeOf(damaged: string, label: Label): string {
  if (damaged.includes('\0'))
    return 'it has zero bytes, so it is in UTF-16 without a byte order mark, in UTF-32, or not text';
  const line = lineAt(damaged, damaged.indexOf('\uFFFD'));
  return label === 'utf-8'
    ? `it is not in UTF-8, but in Windows-1252 ("ANSI") or another code page: see line ${line}`
    : `it is not valid UTF-16, so it was cut off or joined with other text: see line ${line}`;
}
