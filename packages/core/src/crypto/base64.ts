import { type BytesCoder, base64, base64urlnopad } from '@scure/base';

/** Base64url (RFC 4648, section 5) without padding. */
export const encodeBase64url = (bytes: Uint8Array): string => base64urlnopad.encode(bytes);

/**
 * Decodes base64url without padding. Returns null if it is malformed. Unused bits at the end must be 0. So the same
 * bytes have only one encoding, and a valid signature can't be written in another way.
 */
export const decodeBase64url = (text: string): Uint8Array<ArrayBuffer> | null => decode(base64urlnopad, text);

/** Base64 (RFC 4648, section 4) with padding, as in PEM. */
export const encodeBase64 = (bytes: Uint8Array): string => base64.encode(bytes);

/** Decodes base64 with padding. Returns null if it is malformed. As strict as {@link decodeBase64url}. */
export const decodeBase64 = (text: string): Uint8Array<ArrayBuffer> | null => decode(base64, text);

const decode = (coder: BytesCoder, text: string): Uint8Array<ArrayBuffer> | null => {
  try {
    return coder.decode(text);
  } catch {
    return null;
  }
};
